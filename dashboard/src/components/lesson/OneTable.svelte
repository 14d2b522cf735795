<script lang="ts">
  import Icon from '../shared/Icon.svelte';

  /** Points from one table to the cards that hold its replicas. `middles` are those cards' places. */
  const { middles, em }: { middles: number[]; em: number } = $props();
  const x = $derived(middles[Math.floor(middles.length / 2)] ?? 0);
  const arrowTo = (to: number) => {
    const r = Math.sign(to - x) * em;
    return `M${x} ${4 * em}H${to - r}q${r} 0 ${r} ${-em}V${em / 2}m${-em / 3} ${em / 2}L${to} ${em / 2}l${em / 3} ${em / 2}`;
  };
</script>

<svg class="arrows" aria-hidden="true">
  <path d="M{x} {4 * em}v{2 * em}{middles.map(arrowTo).join('')}" />
</svg>
<p style:left="{x}px"><Icon name="table" /><b>One table</b></p>

<style>
  .arrows {
    position: absolute;
    overflow: visible;
    pointer-events: none;
    fill: none;
    stroke: var(--lead);
    stroke-width: 1.5;
  }
  p {
    position: absolute;
    top: 6em;
    display: grid;
    justify-items: center;
    gap: 0.5em;
    white-space: nowrap;
    translate: -50%;
  }
  b {
    font-size: var(--title);
  }
  p :global(.i) {
    width: 3.25rem;
    height: 3.25rem;
    padding: 0.6875rem;
    border-radius: 22%;
    color: var(--page);
    background: var(--ink);
    stroke-width: 1;
  }
</style>
