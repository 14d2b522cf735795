<script lang="ts">
  /** Draws the small picture of a chapter: three replicas, and what happens to them. */
  const { index }: { index: number } = $props();
  const kLines = ['M6 14h42', '', 'M37 1l-5 9 5 8-5 9', 'M48 11v6M45 14h6'];
</script>

<svg viewBox="0 0 54 28" class="chapter-{index}" aria-hidden="true">
  {#each [6, index === 2 ? 21 : 27, 48] as cx (cx)}<circle {cx} cy="14" r="5.3" />{/each}
  <path d={kLines[index]} />
</svg>

<style>
  svg {
    flex: none;
    width: 3.375rem;
    fill: currentColor;
    stroke: currentColor;
    stroke-width: 1.5;
  }
  .chapter-1 circle + circle,
  .chapter-2 path {
    fill: none;
    stroke: var(--did);
  }
  .chapter-3 circle:last-of-type {
    color: var(--new);
  }
  .chapter-3 path {
    stroke: var(--page);
  }
</style>
