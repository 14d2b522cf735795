<script lang="ts">
  import type { Peak } from '../../view/lanes';
  import type { Drawing, PlacedLane } from './axis_plot';
  import { heightOf, textWidth, type AxisScale } from './axis_scale';

  /** Writes each lane's peak beside its curve, and marks the lane's value at one moment. */
  interface Props {
    lanes: PlacedLane[];
    scale: AxisScale;
    now: number;
    /** The time under the pointer. The values are of that time, or else of now. */
    hovered: number | null;
    values: (number | null)[];
    table: Drawing['table'] | undefined;
  }
  interface Place {
    left: number;
    top: number;
  }
  const { lanes, scale, now, hovered, values, table }: Props = $props();
  const { x, width, em } = $derived(scale);

  /** Returns whether the curve of a lane stays out of a text of `size` pixels at this place. */
  function isClear(lane: PlacedLane, { left, top }: Place, size: number): boolean {
    const [times = [], ...curves] = table ?? [];
    const curve = curves[lanes.indexOf(lane)] ?? [];
    const heights = times.flatMap((at, row) => {
      const value = curve[row] ?? null;
      const isBeside = x(at) <= left + size - em / 2 && x(times[row + 1] ?? at) >= left + em / 2;
      return value !== null && isBeside ? heightOf(lane, value) : [];
    });
    return heights.every((y) => y < top) || heights.every((y) => y > top + em * 1.2);
  }

  /** Returns the first clear place: inside the peak, after it, right of now, or before it. */
  function placeOf(lane: PlacedLane, peak: Peak): Place {
    const [from, to, size] = [x(peak.from), x(peak.to), textWidth(peak.text, em)];
    const y = heightOf(lane, peak.value);
    const highest = lane.top - em * 0.5;
    const top = Math.min(y, lane.base - em * 1.45);
    const flat = x(peak.plateau.from);
    const places = [to, x(now), from - size].flatMap((left) => [
      { left, top },
      { left, top: highest },
    ]);
    if (peak.isCalm) places.unshift({ left: -em * 0.6, top: Math.max(highest, y - em * 1.35) });
    else if (x(peak.plateau.to) - flat > size && lane.base - y > em * 1.7)
      places.unshift({ left: flat, top: y + em * 0.3 });
    const fitting = places.filter(
      ({ left }) => left > -em && left + size <= (left < x(now) ? Math.min(x(now), width) : width),
    );
    return (
      fitting.find((place) => isClear(lane, place, size)) ??
      fitting[0] ?? { left: Math.max(0, Math.min(to, width - size)), top }
    );
  }
</script>

{#each lanes as lane, index (lane.column)}
  {const value = $derived(values[index] ?? null)}
  {const tone = $derived(lane.tone === 'none' ? 'plain' : lane.tone)}
  {#if lane.peak}
    {const { left, top } = $derived(placeOf(lane, lane.peak))}
    <p class={['t peak', lane.peak.tone ?? tone]} style:left="{left}px" style:top="{top}px">
      <span class="sr-only">{lane.name}:</span>
      <span data-testid="peak-{lane.column}">{lane.peak.text}</span>
    </p>
  {/if}
  {#if value !== null}
    {const at = $derived(x(hovered ?? now))}
    <i
      class={value === 0 && lane.tone !== 'none' ? 'good' : tone}
      style:left="{at}px"
      style:top="{heightOf(lane, value)}px"
    ></i>
    {#if hovered !== null}
      <b
        class={{ before: at > width / 2 }}
        style:left="{at}px"
        style:top="{lane.base - em * 1.5}px"
      >
        {lane.format(value)}
      </b>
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
    /* A line that cannot be avoided passes behind the text. */
    border-radius: 0.25em;
    background: var(--page);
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
