<script lang="ts">
  import { deathsOf } from '../../view/forecast';
  import { timeOfDay } from '../../view/format';
  import type { Scene } from '../../view/scene';
  import { clockTicksOf, ticksOf, type Span } from '../../view/span';
  import { rowTop, textWidth, type AxisScale } from './axis_scale';

  /** The times under the axis, and the lines of the present moment and of each node's death. */
  interface Props {
    scene: Scene;
    span: Span;
    scale: AxisScale;
    nowName: string;
    hovered: number | null;
    /** The ticks are times of day, and not times since the first fault. */
    byClock: boolean;
  }
  const { scene, span, scale, nowName, hovered, byClock }: Props = $props();
  const { x, width, floor, em } = $derived(scale);

  const now = $derived(x(scene.now));
  const deaths = $derived(deathsOf(scene).filter((at) => at > span.from && at < span.to));
  /** Each label is left out if one before it in this list has taken its place. */
  const labels = $derived.by(() => {
    const dead = width < em * 36 ? 'dead' : 'declared dead';
    const ticks = byClock
      ? clockTicksOf(span, width / (em * 8))
      : ticksOf(span, scene, width / (em * 6));
    const wanted = [
      ...deaths.map((at) => ({
        at,
        name: byClock ? `dead at ${timeOfDay(at)}` : dead,
        kind: 'dead',
      })),
      { at: scene.now, name: nowName, kind: 'present' },
      ...ticks.map((tick) => ({ ...tick, kind: 'tick' })),
    ];
    const placed: { key: string; name: string; kind: string; left: number; half: number }[] = [];
    for (const { at, name, kind } of wanted) {
      const half = textWidth(name, em) / 2;
      const left = Math.max(half - em, Math.min(x(at), width - half + em / 2));
      const isInside = kind === 'tick' ? left === x(at) : x(at) >= 0 && x(at) <= width;
      if (isInside && placed.every((one) => Math.abs(one.left - left) >= one.half + half))
        placed.push({
          key: kind + (kind === 'dead' || (byClock && kind === 'tick') ? at : name),
          name,
          kind,
          left,
          half,
        });
    }
    return placed;
  });
</script>

{#each deaths as at (at)}
  {const top = $derived(rowTop(1, em))}
  <i class="death" style:left="{x(at)}px" style:top="{top}px" style:height="{floor - top}px"></i>
{/each}
<i class="now" style:left="{now}px" style:height="{floor + 3}px"></i>
{#each labels as { key, name, kind, left } (key)}
  <p class={kind} style:left="{left}px" data-testid="axis-{kind}">{name}</p>
{/each}
{#if hovered !== null}
  <p class="hovered" style:left="{x(hovered)}px">{timeOfDay(hovered)}</p>
{/if}

<style>
  i,
  p {
    position: absolute;
  }
  .now {
    top: 0;
    border-left: 1px solid var(--ink);
  }
  .death {
    border-left: 1px dashed var(--lead);
  }
  p {
    bottom: 0;
    translate: -50%;
    white-space: nowrap;
  }
  .tick {
    color: var(--quiet);
  }
  .dead {
    font-weight: 500;
  }
  .present {
    font-weight: 600;
  }
  .hovered {
    padding: 0 0.4em;
    border-radius: 0.3em;
    color: var(--page);
    background: var(--ink);
  }
</style>
