<script lang="ts">
  import { namePlaces, type Bar } from '../../view/bars';
  import { countdown } from '../../view/format';
  import { rowTop, textWidth, type AxisScale } from './axis_scale';

  /** The faults on the time axis. They hang from above, and their start lines cross every effect. */
  const { bars, now, scale }: { bars: Bar[]; now: number; scale: AxisScale } = $props();
  const { x, width, floor, em } = $derived(scale);

  const shown = $derived.by(() => {
    const boxes = bars.map((bar) => {
      const [left, end] = [Math.max(-2, x(bar.from)), Math.min(width, x(bar.to))];
      return { bar, row: bar.row, left, end, name: textWidth(bar.name, em) };
    });
    const places = namePlaces(boxes, x(now), width);
    return boxes.map(({ bar, row, left, end, name }, index) => {
      const until = { over: end, trouble: end, open: Math.min(end, x(now)), planned: left }[bar.state];
      const done = bar.state === 'planned' ? 0 : Math.max(2, until - left);
      const rest = Math.max(0, end - left - done);
      const box = { bar, name: bar.name, top: rowTop(row, em), left, done, rest };
      if (bar.state !== 'open') return { ...box, place: places[index], planned: '' };
      // Right of now, there is room in what is planned.
      const place = name <= until - left ? 'inside' : 'none';
      const time = countdown(bar.to - now);
      const ends = bar.to > now ? [`ends in ${time}`, time] : [];
      const texts =
        place === 'inside' ? ends : [...ends.map((text) => `${bar.name}, ${text}`), bar.name];
      const next = boxes.slice(index + 1).find((one) => one.row === row)?.left ?? width;
      const fitting = (all: string[]) => all.find((text) => textWidth(text, em) <= next - until);
      const planned = fitting(texts) ?? '';
      const hasRoom =
        place === 'inside' || planned !== '' || textWidth(bar.word, em) > until - left;
      return hasRoom
        ? { ...box, place, planned }
        : { ...box, name: bar.word, place: 'inside', planned: fitting(ends) ?? '' };
    });
  });
</script>

{#each shown as { bar, top } (bar.key)}
  {#if bar.state !== 'planned' && x(bar.from) >= 0}
    <i class={['start', bar.state]} style:left="{x(bar.from)}px" style:top="{top}px" style:height="{floor - top}px"
    ></i>
  {/if}
{/each}
<ul aria-label="Faults and events" data-testid="bars">
  {#each shown as { bar, name, top, left, done, rest, place, planned } (bar.key)}
    <li class={bar.state} style:top="{top}px" style:left="{left}px">
      {#if bar.bounds}
        {const first = $derived(x(bar.bounds.from))}
        <i class="rest" style:left="{first - left}px" style:width="{x(bar.bounds.to) - first}px"></i>
      {/if}
      {#if done > 0}<i class="done" style:width="{done}px"></i>{/if}
      {#if rest > 1}<i class="rest" style:left="{done}px" style:width="{rest}px"></i>{/if}
      <b
        class={place === 'none' ? 'sr-only' : place}
        style:left={place === 'after' ? `${done + rest}px` : '0'}>{name}</b
      >
      {#if planned}<span style:left="{done}px">{planned}</span>{/if}
    </li>
  {/each}
</ul>

<style>
  i,
  li,
  li > * {
    position: absolute;
  }
  .trouble {
    --did: var(--hurt);
    --did-bar: var(--hurt);
  }
  .trouble .inside {
    color: var(--page);
    background: var(--hurt);
  }
  .start {
    border-left: 1px solid var(--did);
  }
  li {
    height: 1.65em;
    color: var(--did);
    line-height: 1.65;
    white-space: nowrap;
  }
  li i {
    height: 100%;
    border-radius: 0.33em;
  }
  li .done {
    left: 0;
    border-left: 0.25em solid;
    border-radius: 0 0.33em 0.33em 0;
    background: var(--did-bar);
  }
  .rest {
    border: 1px dashed color-mix(in srgb, var(--did) 70%, transparent);
  }
  b,
  span {
    padding: 0 0.4em 0 0.8em;
  }
  .planned b {
    font-weight: 400;
  }
  /* The lines of other bars end behind it. */
  .after,
  .before {
    padding-left: 0.4em;
    background: var(--page);
  }
  .before {
    translate: -100%;
  }
</style>
