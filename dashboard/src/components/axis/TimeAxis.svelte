<script lang="ts">
  import { useDesk } from '../../state/context';
  import { alertLanesOf } from '../../view/alerts';
  import { barsOf } from '../../view/bars';
  import { forecastOf } from '../../view/forecast';
  import { lanesOf, tableOf } from '../../view/lanes';
  import { restartBarsOf } from '../../view/maintenance';
  import { isActive } from '../../view/scene';
  import { momentOf, spanOf } from '../../view/span';
  import { absencesOf, outagesOf } from '../../view/trouble_bars';
  import { AxisPlot, type AxisListener, type Drawing, type PlacedLane } from './axis_plot';
  import { rowTop, textWidth } from './axis_scale';
  import AlertLanes from './AlertLanes.svelte';
  import AxisChecks from './AxisChecks.svelte';
  import AxisTicks from './AxisTicks.svelte';
  import FaultBars from './FaultBars.svelte';
  import Icon from '../shared/Icon.svelte';
  import LaneNotes from './LaneNotes.svelte';
  import { NextFrame } from '../shared/next_frame';
  import RestartBars from './RestartBars.svelte';
  import Term from '../shared/Term.svelte';

  /** The axis grows for this many rows of bars. More rows take their room from the lanes. */
  const kRowsMax = 3;

  const desk = useDesk();
  let element = $state.raw<HTMLElement>();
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
    return element ? parseFloat(getComputedStyle(element).fontSize) : 12;
  });
  const pxPerMs = $derived(span ? width / (span.to - span.from) : 0);
  const x = (at: number) => (span ? Math.round((at - span.from) * pxPerMs) : 0);

  /** The bars of a maintenance name the nodes, so the names of its faults get no more rows. */
  const room = (name: string) => (scene?.maintenance ? 0 : textWidth(name, em) / pxPerMs);
  const operates = $derived(desk.view.tab === 'operate');
  const troubles = $derived(scene && span ? [...absencesOf(scene, span), ...(operates ? outagesOf(scene) : [])] : []);
  const bars = $derived(!scene || !span || !pxPerMs ? [] : barsOf(scene, span, room, troubles));
  const faultRows = $derived(Math.max(0, ...bars.map((bar) => bar.row + 1)));
  const restarts = $derived(scene && span ? restartBarsOf(scene, span, faultRows) : []);
  const rows = $derived(Math.max(faultRows, ...restarts.map((bar) => bar.row + 1)));
  const floor = $derived(Math.max(10, Math.round(height - em * 1.7)));
  const scale = $derived({ x, width, floor, em });
  const alerts = $derived(scene && span ? alertLanesOf(scene, span) : []);
  const nodeId = $derived(desk.view.panel === 'node' ? (desk.view.nodes[0] ?? null) : null);
  $effect(() => {
    if (nodeId !== null && !desk.offline && desk.recorded.history) void desk.recorded.loadNodes();
  });

  /** A rebuilding and the expectations of a run need the lane of under-replicated ranges. */
  const isHealing = $derived(
    desk.teaches ? desk.lesson?.showsRebuild : scene?.run || scene?.snapshot.judgement?.rebuild?.stays_down,
  );

  const lanes = $derived.by((): PlacedLane[] => {
    if (!scene || !span) return [];
    const all = lanesOf(scene, span, nodeId, hasAll ? 'all' : isHealing ? 'missing' : 'none');
    let bottom = rowTop(Math.max(1, rows), em);
    const unit = (floor - bottom) / all.reduce((sum, lane) => sum + lane.share, 0);
    return all.map((lane) => {
      const top = bottom + em * 0.5;
      bottom += unit * lane.share;
      return { ...lane, top, base: Math.round(bottom) - 2 };
    });
  });

  /** Of the same moment as the four numbers, unless the pointer is on the axis. */
  const values = $derived.by(() => {
    const { history, now = 0 } = desk.scene ?? {};
    return lanes.map(
      ({ column }) => history?.column(column)[history.rowAt(hovered ?? now)] ?? null,
    );
  });

  const drawing = $derived.by((): Drawing | null => {
    if (!scene || !span || width < 20 || lanes.length === 0) return null;
    const forecasts = lanes.map(({ column }) => forecastOf(scene, column, span.to));
    const table = tableOf(scene, span, lanes);
    const { palette } = desk.preferences;
    return { lanes, table, span, forecasts, palette, width, height: floor };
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

  const nowName = $derived.by(() => {
    if (!scene) return '';
    if (!scene.past) return desk.cluster.stale ? 'last data' : 'now';
    return momentOf(scene);
  });
</script>

<section
  aria-labelledby="time-title"
  style:--more-lanes={hasAll && nodeId === null ? 4 : 0}
  style:--axis={desk.showsClients || desk.teaches ? '0rem' : undefined}
  style:--least={desk.showsClients ? '7rem' : isHealing ? '10rem' : '8.75rem'}
  style:--more-rows={Math.min(kRowsMax, Math.max(1, rows)) - 1}
>
  <h2 id="time-title" class="sr-only">Faults and their effects on one time axis</h2>
  <div class="names">
    <span class="first">{scene?.maintenance ? 'Restarts' : operates || troubles.length > 0 ? 'Events' : 'Faults'}</span>
    {#each lanes as lane (lane.column)}
      <span class="lane" style:top="{lane.base}px"><Term term={lane.term} text={lane.name} /></span>
    {/each}
    {#if nodeId !== null}
      <b class="last">Only n{nodeId}</b>
    {:else}
      <button
        class="bare last"
        type="button"
        aria-expanded={hasAll}
        onclick={() => (hasAll = !hasAll)}
        >{hasAll ? 'Fewer' : 'More'} lanes<Icon name="down" /></button
      >
    {/if}
  </div>
  <div class="plot" bind:clientWidth={width} bind:clientHeight={height}>
    {#if scene && span}
      <i class="later" style:left="{Math.max(0, x(scene.now))}px" style:height="{floor}px"></i>
    {/if}
    <div bind:this={element} data-testid="axis"></div>
    {#if scene && span}
      <div class="over">
        <AxisTicks {scene} {span} {scale} {nowName} {hovered} byClock={operates} />
        {#if rows === 0}<p class="none quiet">None in this period</p>{/if}
        <FaultBars {bars} now={scene.now} {scale} />
        {#if restarts.length > 0}<RestartBars bars={restarts} {scale} />{/if}
        <LaneNotes {lanes} {scale} now={scene.now} {hovered} {values} table={drawing?.table} />
        <!-- Tests lists the expectations itself, and on a narrow axis they would cover the curves. -->
        {#if scene.incident && desk.view.tab !== 'tests' && width > em * 40 && (scene.past || isActive(scene))}
          <AxisChecks checks={scene.incident.expectations} {lanes} {scale} />
        {/if}
      </div>
    {/if}
  </div>
  {#if desk.view.span}
    <button class="chip all" type="button" onclick={() => desk.show({ span: null })}
      >Zoom out</button
    >
  {/if}
</section>
{#if scene && alerts.length > 0}
  <AlertLanes lanes={alerts} most={desk.view.tab === 'tests' ? 8 : 3} {scene} {scale} />
{/if}

<style>
  section {
    position: relative;
    display: grid;
    grid-template-columns: var(--names) minmax(0, 1fr);
    /* A second row of bars only adds what the main lanes cannot spare. */
    height: calc(
      max(var(--axis), var(--least) + var(--more-rows) * 1.4rem) + var(--more-lanes) * 1.75rem - 1px
    );
    padding: 0.75rem var(--pad) 0.375rem;
  }
  .names {
    position: relative;
    color: var(--quiet);
    font-size: var(--small);
  }
  .names > * {
    position: absolute;
    left: 0;
    white-space: nowrap;
  }
  .lane {
    margin-top: -1.45em; /* The last name must leave room to touch the button below it. */
  }
  .names .last {
    bottom: -0.375rem;
    gap: 0.125rem;
    font-size: var(--tiny);
    line-height: 1.5rem;
  }
  [aria-expanded='true'] :global(.i) {
    rotate: 180deg;
  }
  .plot {
    position: relative;
    min-width: 0;
    contain: strict;
    font-size: var(--tiny);
  }
  .plot :global(.uplot) {
    font: inherit;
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
    background: var(--rail);
  }
  .over {
    position: absolute;
    inset: 0;
    pointer-events: none;
  }
  .none {
    line-height: 1.6;
  }
  .all {
    position: absolute;
    top: 0.5rem;
    right: var(--pad);
  }
  :global(.wall) button.last {
    display: none;
  }
  @media (max-width: 1100px) {
    section {
      --axis: 14.5rem;
    }
  }
  @media (max-width: 700px) {
    .names {
      font-size: var(--tiny);
    }
  }
</style>
