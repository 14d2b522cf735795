<script lang="ts">
  import { useDesk } from '../state/context';
  import { barsOf } from '../view/bars';
  import { timeOfDay } from '../view/format';
  import { expectedOf, lanesOf, tableOf } from '../view/lanes';
  import { restartBarsOf } from '../view/maintenance';
  import { isActive } from '../view/scene';
  import { momentOf, spanOf, ticksOf } from '../view/span';
  import { AxisPlot, type AxisListener, type Drawing, type PlacedLane } from './axis_plot';
  import { rowTop, textWidth } from './axis_scale';
  import AxisChecks from './AxisChecks.svelte';
  import FaultBars from './FaultBars.svelte';
  import { NextFrame } from './next_frame';
  import RestartBars from './RestartBars.svelte';
  import Term from './Term.svelte';

  const desk = useDesk();
  let section = $state.raw<HTMLElement>();
  let element = $state.raw<HTMLElement>();
  let whole = $state.raw(innerWidth);
  let width = $state.raw(0);
  let height = $state.raw(0);
  /** The time under the pointer. */
  let hovered = $state.raw<number | null>(null);
  let hasAll = $state.raw(false);

  const scene = $derived(desk.chartScene);
  const span = $derived(scene && (desk.view.span ?? spanOf(scene)));
  /** The size of the text in pixels: it depends on the screen in wall mode. */
  const em = $derived.by(() => {
    void [width, height, desk.view.wall];
    return section ? parseFloat(getComputedStyle(section).fontSize) : 13;
  });
  /** The names stand above their lanes. */
  const narrow = $derived(whole < em * 46);
  const pxPerMs = $derived(span ? width / (span.to - span.from) : 0);
  const x = (at: number) => (span ? Math.round((at - span.from) * pxPerMs) : 0);

  /** The bars of a maintenance name the nodes, so the names of its faults get no more rows. */
  const room = (name: string) => (scene?.maintenance ? 0 : textWidth(name, em) / pxPerMs);
  const bars = $derived(!scene || !span || !pxPerMs ? [] : barsOf(scene, span, room));
  const faultRows = $derived(Math.max(0, ...bars.map((bar) => bar.row + 1)));
  const restarts = $derived(scene && span ? restartBarsOf(scene, span, faultRows) : []);
  const rows = $derived(Math.max(faultRows, ...restarts.map((bar) => bar.row + 1)));
  const floor = $derived(Math.max(10, height - em * 1.9));
  const scale = $derived({ x, width, floor, em });
  const nodeId = $derived(desk.view.panel === 'node' ? (desk.view.nodes[0] ?? null) : null);
  $effect(() => {
    if (nodeId !== null && !desk.offline) void desk.recorded.loadNodes();
  });

  const lanes = $derived.by((): PlacedLane[] => {
    if (!scene || !span) return [];
    const all = lanesOf(scene, span, nodeId, hasAll);
    const start = rowTop(Math.max(1, rows), em) - em * 0.3;
    const share = (floor - start) / all.length;
    let bottom = start;
    return all.map((lane) => {
      const top = bottom + em * (narrow ? 1.5 : 0.75);
      bottom += share;
      return { ...lane, top, base: bottom - 2 };
    });
  });

  /** Of the same moment as the five numbers, unless the pointer is on the axis. */
  const values = $derived.by(() => {
    const { history, now = 0 } = desk.scene ?? {};
    return lanes.map(
      ({ column }) => history?.column(column)[history.rowAt(hovered ?? now)] ?? null,
    );
  });

  const expected = $derived(scene && !scene.past ? expectedOf(scene) : []);

  const drawing = $derived.by((): Drawing | null => {
    if (!scene || !span || width < 20 || lanes.length === 0) return null;
    const { now } = scene;
    const table = tableOf(scene, span, lanes);
    const { palette } = desk.preferences;
    return { lanes, table, span, now, expected, palette, width, height: floor };
  });

  const listener: AxisListener = {
    zoom: (part) => desk.show({ span: part }),
    pick: (at) => {
      if (scene && (scene.past || at < scene.now)) desk.moveTo(at);
    },
    hover: (at) => (hovered = scene && at !== null && (scene.past || at < scene.now) ? at : null),
  };

  // Svelte draws the texts, uPlot the curves. A node has other lanes than the cluster.
  let plot: AxisPlot | null = null;
  const frame = new NextFrame();
  $effect(() => {
    const [target, next] = [element, drawing];
    if (target && next) frame.ask(() => draw(target, next));
  });
  $effect(() => () => {
    frame.cancel();
    plot?.destroy();
  });

  function draw(target: HTMLElement, next: Drawing): void {
    if (plot?.lanes === next.lanes.length) return plot.draw(next);
    plot?.destroy();
    plot = new AxisPlot(target, next, listener);
  }

  const ticks = $derived.by(() => {
    if (!scene || !span) return [];
    const now = x(scene.now);
    const apart = (at: number) => Math.abs(x(at) - now) > em * (narrow ? 3.4 : 4.4);
    const inside = (at: number) => x(at) > em * 1.6 && x(at) < width - em * 1.8;
    const all = ticksOf(span, scene, width / (em * (narrow ? 4.5 : 7)));
    return all.filter(({ at }) => inside(at) && apart(at));
  });
  const nowName = $derived.by(() => {
    if (!scene) return '';
    if (!scene.past) return desk.cluster.stale ? 'last data' : 'now';
    return momentOf(scene);
  });
</script>

<section
  class={['time', { tight: narrow }]}
  aria-labelledby="time-title"
  style:--lanes={hasAll && nodeId === null ? 5 : 3}
  style:--rows={restarts.length > 0 ? rows - 1 : 0}
  bind:this={section}
  bind:clientWidth={whole}
>
  <h2 id="time-title" class="sr-only">Faults and their effects on one time axis</h2>
  <div class="names">
    <div class="first">
      <b class={faultRows > 0 ? 'did' : 'quiet'}>{scene?.maintenance ? 'Restarts' : 'Faults'}</b>
      {#if nodeId !== null}
        <span class="quiet">Only n{nodeId}</span>
      {:else}
        <button class="chip" type="button" aria-expanded={hasAll} onclick={() => (hasAll = !hasAll)}
          >{hasAll ? 'Fewer' : 'More'}<span class={{ 'sr-only': narrow }}>&nbsp;lanes</span></button
        >
      {/if}
    </div>
    {#each lanes as lane, index (lane.column)}
      {@const value = values[index] ?? null}
      <div class="lane" style:top="{narrow ? lane.top - em * 1.5 : lane.base - em * 1.35}px">
        <Term term={lane.term} text={lane.name} />
        <b class={value ? lane.tone : ''} data-testid="lane-{lane.column}">{lane.format(value)}</b>
      </div>
      <div
        class="scale"
        aria-hidden="true"
        style:top="{lane.top - em * 0.45}px"
        style:height="{lane.base - lane.top + em * 0.6}px"
      >
        <span>{lane.format(lane.max)}</span><span>0</span>
      </div>
    {/each}
  </div>
  <div class="plot" bind:clientWidth={width} bind:clientHeight={height}>
    {#if scene && span}
      <i class="later" style:left="{x(scene.now)}px" style:height="{floor}px"></i>
    {/if}
    <div bind:this={element} data-testid="axis"></div>
    {#if scene && span}
      <div class="over">
        <FaultBars {bars} now={scene.now} {scale} />
        {#if restarts.length > 0}<RestartBars bars={restarts} {scale} />{/if}
        {#if scene.incident && (scene.past || isActive(scene))}
          <AxisChecks checks={scene.incident.expectations} {lanes} {scale} />
        {/if}
        <i class="now" style:left="{x(scene.now)}px" style:height="{floor}px"></i>
        <p class="tick" style:left="{Math.min(x(scene.now), width - em * 2.2)}px">
          <b>{nowName}</b>
        </p>
        {#each ticks as tick (tick.at)}
          <p class="tick" style:left="{x(tick.at)}px">{tick.name}</p>
        {/each}
        {#if hovered !== null}
          <p class="tick hovered" style:left="{x(hovered)}px">{timeOfDay(hovered)}</p>
        {/if}
      </div>
    {/if}
  </div>
  {#if desk.view.span}
    <button class="chip all" type="button" onclick={() => desk.show({ span: null })}
      >Show all</button
    >
  {/if}
</section>

<style>
  .time {
    position: relative;
    flex: 1;
    display: grid;
    grid-template-columns: var(--names) minmax(0, 1fr);
    min-height: calc(4.2em + var(--lanes) * 2.5em + var(--rows) * 1.75em);
    font-size: var(--small);
  }
  .names {
    position: relative;
    font-weight: 700;
  }
  .names > * {
    position: absolute;
    right: 4.2em;
    left: var(--pad);
    display: flex;
    justify-content: space-between;
    gap: 0.5em;
    white-space: nowrap;
  }
  .first {
    top: 0.3em;
    align-items: center;
    min-height: 24px;
  }
  .first .chip {
    min-height: 24px;
    padding-block: 0;
  }
  .names > .scale {
    right: 0.4em;
    left: auto;
    flex-direction: column;
    align-items: end;
    gap: 0;
    color: var(--quiet);
    font-weight: 400;
    line-height: 1;
  }
  .plot {
    position: relative;
    min-width: 0;
    contain: strict;
    border-radius: 0 0.6rem 0.6rem 0;
  }
  .plot :global(.u-over) {
    cursor: crosshair;
  }
  .plot :global(.u-select) {
    background: var(--did);
    opacity: 0.18;
  }
  .plot :global(.u-cursor-x) {
    border-color: var(--quiet);
  }
  .later {
    position: absolute;
    top: 0;
    right: 0;
    background: var(--page);
    opacity: 0.8;
  }
  .over {
    position: absolute;
    inset: 0;
    pointer-events: none;
  }
  .now,
  .tick {
    position: absolute;
  }
  .now {
    top: 0;
    width: 3px;
    margin-left: -1.5px;
    background: var(--ink);
  }
  .tick {
    bottom: 0.35em;
    color: var(--quiet);
    translate: -50%;
    white-space: nowrap;
  }
  .tick b {
    color: var(--ink);
  }
  .hovered {
    padding: 0 0.4em;
    border-radius: 0.3em;
    color: var(--card);
    background: var(--ink);
  }
  .all {
    position: absolute;
    top: 0.4rem;
    right: 0.5rem;
    background: var(--card);
  }
  .tight {
    grid-template-columns: 4.6em minmax(0, 1fr);
    min-height: calc(4.6em + var(--lanes) * 4em + var(--rows) * 1.75em);
  }
  .tight .lane {
    right: auto;
    left: 100%;
    z-index: 2;
    padding-right: 0.3em;
    background: var(--card);
  }
  .tight .first {
    right: auto;
    left: 0.3em;
  }
  .tight .first b,
  :global(.wall) .first .chip {
    display: none;
  }
</style>
