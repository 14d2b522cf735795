<script lang="ts">
  import type { Disc } from '../../view/trip';

  /** Draws a replica of the counter with its value over the squares of a card, and the node's role. */
  const { disc }: { disc: Disc } = $props();
  const { label, value, isOld, was } = $derived(disc);
</script>

<span class={['hold', { old: isOld, bare: !value }]} data-testid="disc">
  {#if value}
    <b style:--digits={Math.max(2, value.length)}>
      <span data-testid="value">{value}</span>
      {#key value}{#if was}<i style:animation-delay="{was.untilS}s" aria-hidden="true">
            {was.value}
          </i>{/if}{/key}
    </b>
  {/if}
  <span class="role">{label}</span>
</span>

<style>
  .hold {
    --size: min(5.5em, var(--squares-height) - 1.6em, var(--card-width) - 1em);
    position: absolute;
    inset: 0 calc(-1 * var(--card-padding));
    display: grid;
    grid-template: 1fr auto / minmax(0, 1fr);
    place-items: center;
    color: var(--ink);
    font-weight: 500;
  }
  .role {
    grid-row: 2;
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  b {
    position: relative;
    width: var(--size);
    height: var(--size);
    border-radius: 50%;
    color: var(--page);
    background: var(--ink);
    container-type: size;
  }
  b > * {
    position: absolute;
    inset: 0;
    display: grid;
    place-items: center;
    border-radius: 50%;
    font-size: calc(84cqw / var(--digits));
    font-style: normal;
  }
  .old {
    color: var(--risk);
  }
  .old b,
  i {
    color: inherit;
    background: var(--card);
  }
  .old b > span,
  i {
    border: 2px dashed;
  }
  i {
    inset: -1px;
    color: var(--ink);
    visibility: hidden;
  }
  @media (prefers-reduced-motion: no-preference) {
    i {
      animation: was 1ms backwards;
    }
  }
  @keyframes was {
    from {
      visibility: visible;
    }
  }
</style>
