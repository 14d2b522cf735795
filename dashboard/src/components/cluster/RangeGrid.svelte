<script lang="ts">
  import { untrack } from 'svelte';
  import { useDesk } from '../../state/context';
  import type { Range } from '../../stream/types';
  import { count, list, plural } from '../../view/format';
  import { countsOf, gridOf, labelsOf, rowsOf, type Row } from '../../view/grid';
  import { stateOf } from '../../view/node_state';
  import { tablesIn } from '../../view/tables';
  import { paintGrid, placeColumns, type RowBox } from './grid_paint';
  import { NextFrame } from '../shared/next_frame';
  import Term from '../shared/Term.svelte';

  /** Rows show the cause, columns the effect: which node holds which range. */
  const desk = useDesk();
  const kColumnPx = 5;
  const kNarrowPx = 3.5;
  /** Of the nodes in one row. */
  const kDotsMax = 12;

  let section = $state.raw<HTMLElement>();
  let canvas = $state.raw<HTMLCanvasElement>();
  let width = $state.raw(0);
  let height = $state.raw(0);
  let pointed = $state.raw('');

  const scene = $derived(desk.scene);
  const members = $derived(
    scene?.snapshot.nodes
      .map((one) => `${one.node_id} ${one.locality} ${one.liveness.state === 'decommissioned'}`)
      .join() ?? '',
  );
  const rows = $derived.by(() => {
    void members;
    return untrack(() => (scene ? rowsOf(scene.snapshot.nodes) : []));
  });
  /** What the grid shows of the nodes. Snapshots come more often than this changes. */
  const standing = $derived(
    scene?.snapshot.nodes
      .map((one) => {
        const { gone, unsure } = stateOf(one);
        const counts = scene.ranges ? '' : `${one.ranges} ${one.leader_ranges}`;
        return `${gone} ${unsure} ${counts}`;
      })
      .join(),
  );
  const ranges = $derived(scene?.ranges ?? null);
  const grid = $derived.by(() => {
    const room = Math.floor(width / (width < 500 ? kNarrowPx : kColumnPx)) || 1;
    void standing;
    const [all, marked, own] = [ranges, desk.marked, rows];
    return untrack(() => scene && gridOf(scene.snapshot, all, own, room, marked));
  });
  const columns = $derived(grid ? placeColumns(grid, width) : []);
  const total = $derived(scene?.snapshot.ranges_total ?? null);
  const many = $derived((grid?.per ?? 1) > 1);

  const labels = $derived(scene ? labelsOf(rows, scene.snapshot) : []);

  function boxesOf(): RowBox[] {
    const top = canvas?.getBoundingClientRect().top ?? 0;
    return [...(section?.querySelectorAll('.row') ?? [])].map((row) => {
      const box = row.getBoundingClientRect();
      return { top: box.top - top, height: box.height };
    });
  }

  const frame = new NextFrame();
  $effect(() => {
    const [target, root] = [canvas, section];
    if (!target || !root || width < 20 || height < 20) return;
    void [rows, desk.view.wall];
    const mark = desk.monitors ? 'risk' : 'did';
    const size = { width, height, narrow: width < 500 };
    const picture = { columns, mark, palette: desk.preferences.palette, ...size } as const;
    frame.ask(() => {
      const { fontSize, fontFamily } = getComputedStyle(root);
      const font = `${fontSize} ${fontFamily}`;
      paintGrid(target, { ...picture, rows: boxesOf(), font, em: parseFloat(fontSize) });
    });
  });
  $effect(() => () => frame.cancel());

  function point(event: PointerEvent): void {
    const box = columns.find((one) => event.offsetX < one.left + one.width);
    const range = scene?.ranges?.ranges.find((one) => one.id === box?.column.id);
    if (!box) pointed = '';
    else if (range) {
      const names = range.replicas.map((id) => `n${id}${roleOf(id, range)}`);
      const state = range.state === 'healthy' ? '' : `, ${kStates[range.state]}`;
      const tables = list(tablesIn(scene?.ranges ?? null, range), 3);
      pointed = `r${range.id} of ${tables}${state}: ${list(names, 9)}`;
    } else pointed = `${box.table}: ${plural(Math.round(box.column.size), 'range')} in a column`;
  }
  function roleOf(id: number, { leaseholder, voters }: Range): string {
    if (id === leaseholder) return ' (leaseholder)';
    return voters?.includes(id) === false ? ' (non-voter)' : '';
  }
  const kStates = {
    unavailable: 'without quorum',
    underreplicated: 'a replica is missing',
    moving: 'a replica is moving',
  };

  const isOpen = (row: Row) =>
    desk.view.panel === 'node' && desk.view.nodes.join() === row.nodes.join();
  const tables = $derived(scene ? countsOf(scene.snapshot, scene.ranges) : []);
  const anyDown = $derived(labels.some((label) => label.nodes.some((node) => node.gone)));
  const anyNonVoter = $derived(
    columns.some((box) => box.column.cells.some((one) => one.nonVoters)),
  );
  const isCut = $derived(scene?.snapshot.judgement?.partitioned);
</script>

<section
  class={['grid', { tall: rows.length > 7, watching: desk.monitors, old: desk.isOld }]}
  aria-labelledby="grid-title"
  bind:this={section}
>
  <div class="head">
    <h2 id="grid-title">
      {#if total === null}Nodes and ranges{:else}<Term
          term="range"
          text="{count(total)} ranges"
        />{/if}
      {#if scene}on {plural(scene.snapshot.cluster.nodes_expected, 'node')}{/if}
    </h2>
    {#if pointed}
      <p class="pointed">{pointed}</p>
    {:else if many}
      <p class="key">
        <i class="bad"></i>
        <span
          >without quorum<span class="more"
            >: at least one of about {plural(Math.round(grid?.per ?? 1), 'range')} in a column</span
          ></span
        >
      </p>
    {:else}
      <p class="key">
        <i class="lead"></i><Term term="leaseholder" text="leaseholder" end />
        <i class="replica"></i><Term term="replica" text="replica" end />
        {#if anyNonVoter}<i class="replica short"></i><Term
            term="nonvoter"
            text="non-voter"
            end
          />{/if}
        {#if anyDown}<i class="gone"></i><span>on a node that is {isCut ? 'isolated' : 'down'}</span
          >{/if}
        {#if desk.marked.size > 0}<i class="would"></i><span>could lose quorum</span>{/if}
      </p>
    {/if}
  </div>
  <div class="body">
    <div class="rows">
      {#each rows as row, index (row.key)}
        {const label = $derived(labels[index])}
        <button
          type="button"
          class={['row', { split: index > 0 && row.region !== rows[index - 1]?.region }]}
          aria-pressed={isOpen(row)}
          data-testid="row-{row.key}"
          onclick={() => (isOpen(row) ? desk.open('story') : desk.open('node', row.nodes))}
        >
          <b class={{ 'did t': label?.ours }}>{row.name}</b>
          {#if row.nodes.length > 1 && row.nodes.length <= kDotsMax}
            <span class="dots" aria-hidden="true">
              {#each label?.nodes ?? [] as node (node.id)}<i class={{ gone: node.gone }}></i>{/each}
            </span>
            <span class="sr-only">{label?.word}</span>
          {:else}
            <span class={['state', { 'did t': label?.ours }]}
              ><span aria-hidden="true">{label?.sign}</span>
              <span data-testid="word">{label?.word}</span></span
            >
            <span class="place"
              >{row.nodes.length === 1
                ? row.place
                : label?.sign
                  ? ''
                  : `${row.nodes.length} nodes`}</span
            >
          {/if}
        </button>
      {/each}
    </div>
    <div class="canvas" bind:clientWidth={width} bind:clientHeight={height}>
      <canvas
        bind:this={canvas}
        aria-hidden="true"
        onpointermove={point}
        onpointerdown={point}
        onpointerleave={({ pointerType }) => pointerType !== 'touch' && (pointed = '')}
      ></canvas>
    </div>
  </div>
  <div class="sr-only">
    <table>
      <caption>Ranges by table</caption>
      <thead>
        <tr><th>Table</th><th>Ranges</th><th>Under-replicated</th><th>Without quorum</th></tr>
      </thead>
      <tbody>
        {#each tables as [name, counts] (name)}
          <tr>
            <th scope="row">{name}</th>
            {#each counts as text, index (index)}<td>{text}</td>{/each}
          </tr>
        {/each}
      </tbody>
    </table>
  </div>
</section>

<style>
  .grid {
    position: relative;
    display: flex;
    flex-direction: column;
    flex: 1;
    min-height: 0;
    padding-bottom: 0.5rem;
    font-size: var(--small);
  }
  @media (max-width: 1100px) {
    .grid {
      flex: none;
      height: 16rem;
    }
    .tall {
      height: 21rem;
    }
  }
  .head {
    display: flex;
    justify-content: space-between;
    gap: 1em;
    align-items: center;
    min-height: 2.3em;
    padding-right: var(--switch);
    white-space: nowrap;
  }
  h2 {
    color: var(--ink);
    font-weight: 700;
  }
  .key {
    display: flex;
    align-items: center;
    gap: 0.4em;
    color: var(--quiet);
  }
  .pointed {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .key i {
    width: 0.62em;
    height: 0.9em;
    margin-left: 0.6em;
    border: 1.5px solid transparent;
  }
  .key .lead {
    background: var(--lead);
  }
  .key .replica {
    background: var(--edge);
  }
  .key .short {
    height: 0.3em;
  }
  .key .gone {
    border-color: var(--quiet);
  }
  .key .would {
    background: var(--did);
  }
  .watching .key .would {
    background: var(--risk);
  }
  .key .bad {
    background: var(--hurt);
  }
  .body {
    flex: 1;
    display: grid;
    grid-template-columns: 12rem minmax(0, 1fr);
    min-height: 0;
  }
  .rows {
    display: flex;
    flex-direction: column;
    min-height: 0;
    padding: 0.9em 0.4em 1.7em 0;
  }
  .row {
    flex: 1;
    display: flex;
    align-items: center;
    gap: 0.7em;
    min-height: 0;
    justify-content: flex-start;
    height: auto;
    padding: 0 0.3em;
    background: none;
    overflow: hidden;
    border: 2px solid transparent;
    border-radius: 0.3em;
    font-size: inherit;
    font-weight: 400;
    line-height: 1;
  }
  .row:hover,
  .row[aria-pressed='true'] {
    background: var(--rail);
  }
  .row[aria-pressed='true'] {
    border-color: var(--ink);
  }
  .split {
    margin-top: 0.45em;
  }
  .state:not(.did) {
    color: var(--quiet);
  }
  .place {
    min-width: 0;
    margin-left: auto;
    overflow: hidden;
    color: var(--quiet);
    text-overflow: ellipsis;
  }
  .old canvas {
    opacity: 0.5;
  }
  .dots {
    display: flex;
    gap: 0.22em;
    overflow: hidden;
  }
  .dots i {
    flex: none;
    width: 0.6em;
    height: 0.6em;
    border-radius: 2px;
    background: var(--lead);
  }
  .dots .gone {
    border: 2px solid var(--did);
    background: none;
  }
  .canvas {
    position: relative;
    min-width: 0;
  }
  canvas {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
  }
  @media (max-width: 900px) {
    .head {
      flex-wrap: wrap;
      gap: 0 1em;
    }
    .key,
    .pointed {
      min-width: 0;
      overflow: hidden;
    }
    .body {
      grid-template-columns: 4rem minmax(0, 1fr);
    }
    .place,
    .dots,
    .more,
    .key > :nth-child(n + 5) {
      display: none;
    }
    .state [data-testid] {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }
</style>
