<script lang="ts">
  import type { Peak } from '../view/lanes';
  import type { PlacedLane } from './axis_plot';
  import { heightOf, textWidth, type AxisScale } from './axis_scale';

  /** Writes each lane's peak beside its curve, and marks the lane's value at one moment. */
  interface Props {
    lanes: PlacedLane[];
    scale: AxisScale;
    now: number;
    /** The time under the pointer. The values are of that time, or else of now. */
    hovered: number | null;
    values: (number | null)[];
  }
  const { lanes, scale, now, hovered, values }: Props = $props();
  const { x, width, em } = $derived(scale);

  /** Returns the first place with room: inside the peak, after it, right of now, or before it. */
  function placeOf(lane: PlacedLane, peak: Peak): { left: number; top: number } {
    const [from, to, size] = [x(peak.from), x(peak.to), textWidth(peak.text, em)];
    const y = heightOf(lane, peak.value);
    if (peak.isCalm) return { left: -em * 0.6, top: Math.max(lane.top - em * 0.6, y - em * 1.35) };
    const flat = x(peak.plateau.from);
    if (x(peak.plateau.to) - flat > size && lane.base - y > em * 1.7)
      return { left: flat, top: y + em * 0.3 };
    const top = Math.min(y, lane.base - em * 1.45);
    const edge = x(now) >= to ? x(now) : width;
    if (to + size <= edge) return { left: to, top };
    if (edge + size <= width) return { left: edge, top };
    return { left: from >= size ? from - size : Math.max(0, Math.min(to, width - size)), top };
  }
</script>

{#each lanes as lane, index (lane.column)}
  {@const value = values[index] ?? null}
  {@const tone = lane.tone === 'none' ? 'plain' : lane.tone}
  {#if lane.peak}
    {@const { left, top } = placeOf(lane, lane.peak)}
    <p class={['t peak', lane.peak.tone ?? tone]} style:left="{left}px" style:top="{top}px">
      <span class="sr-only">{lane.name}:</span>
      <span data-testid="peak-{lane.column}">{lane.peak.text}</span>
    </p>
  {/if}
  {#if value !== null}
    {@const at = x(hovered ?? now)}
    <i
      class={value === 0 && lane.tone !== 'none' ? 'good' : tone}
      style:left="{at}px"
      style:top="{heightOf(lane, value)}px"
    ></i>
    {#if hovered !== null}
      <b class={{ before: at > width / 2 }} style:left="{at}px" style:top="{lane.base - em * 1.5}px"
        >{lane.format(value)}</b
      >
    {/if}
  {/if}
{/each}

<style>
  p,
  i,
  b {
    position: absolute;
    line-height: 1.2;
    white-space: nowrap;
  }
  .peak {
    margin-left: 0.45em;
    padding-inline: 0.15em;
    /* Lines that cross the text end just before its letters. */
    text-shadow:
      1px 0 1px var(--page),
      -1px 0 1px var(--page),
      0 0 2px var(--page);
  }
  i {
    width: 0.6em;
    height: 0.6em;
    border: 1px solid var(--page);
    border-radius: 50%;
    background: var(--tone);
    translate: calc(0.5px - 50%) -50%;
  }
  b {
    z-index: 1;
    padding: 0.05em 0.4em;
    border-radius: 0.3em;
    color: var(--page);
    background: var(--ink);
    font-weight: 500;
    translate: 0.5em;
  }
  .before {
    translate: calc(-100% - 0.5em);
  }
</style>
