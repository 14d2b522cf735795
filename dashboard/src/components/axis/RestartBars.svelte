<script lang="ts">
  import type { RestartBar } from '../../view/maintenance';
  import { rowTop, textWidth, type AxisScale } from './axis_scale';

  /** Draws a bar for each restart: dark while the node is down, light while it catches up. */
  const { bars, scale }: { bars: RestartBar[]; scale: AxisScale } = $props();
  const { x, em } = $derived(scale);

  function fitting(width: number, ...texts: string[]): string {
    return texts.find((text) => textWidth(text, em) - em <= width) ?? '';
  }
</script>

<!-- Hidden from screen readers, because the list of nodes says the same in words. -->
<div aria-hidden="true" data-testid="restarts">
  {#each bars as { name, from, back, to, row } (name)}
    {const down = $derived(x(back) - x(from))}
    {const behind = $derived(x(to) - x(back))}
    {const first = $derived(fitting(down, `${name} down`, name))}
    <p style:top="{rowTop(row, em)}px" style:left="{x(from)}px">
      <b style:width="{down}px">{first}</b>
      <span style:width="{behind}px">
        {first ? fitting(behind, 'catching up') : fitting(behind, `${name} catching up`, name)}
      </span>
    </p>
  {/each}
</div>

<style>
  p {
    position: absolute;
    display: flex;
    height: 1.65em;
    line-height: 1.65;
    text-align: center;
    white-space: nowrap;
  }
  b {
    color: var(--card);
    background: var(--ink);
  }
  span {
    background: var(--risk-soft);
    box-shadow: inset 0 0 0 1px var(--risk);
  }
</style>
