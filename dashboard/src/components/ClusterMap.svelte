<script lang="ts">
  import { useDesk } from '../state/context';
  import { count } from '../view/format';
  import { butOf, captionOf, cracksOf, pointOf } from '../view/map';
  import type { Place } from '../view/places';
  import { withSharedRange } from '../view/shared_range';
  import { capital, stop } from '../view/words';
  import { hopsOf } from '../view/write';
  import MapCount from './MapCount.svelte';
  import MapMenu from './MapMenu.svelte';
  import MapNode from './MapNode.svelte';
  import MapWires from './MapWires.svelte';
  import TableStrip from './TableStrip.svelte';

  /** Draws the cluster: tables, captions, clients, nodes, one write's path and count, a summary. */
  const desk = useDesk();
  const { followed } = desk;
  const kLegend = [
    'A client sends a write to any node, its gateway.',
    'The gateway passes it on to the leaseholder ★.',
    'The leaseholder sends a copy to the other replicas.',
  ];

  let stage = $state.raw<HTMLElement>();
  let width = $state.raw(innerWidth);
  let height = $state.raw(0);
  let menu = $state.raw<{ place: Place; anchor: HTMLElement } | null>(null);

  const { snapshot, ranges, regions, order, table, range, writes } = $derived(followed);
  const em = $derived.by(() => {
    void [width, desk.view.wall, order.length];
    return (stage && parseFloat(getComputedStyle(stage).fontSize)) || 13;
  });
  const each = $derived((width / em - 2 - 2.4 * regions.length) / order.length);
  const shape = $derived(width < 40 * em || each < 3.4 ? 'turned' : each < 9.6 ? 'dense' : 'wide');

  const place = (nodes: number[]) => order.findIndex((id) => nodes.includes(id));
  const sides = $derived(
    [...(snapshot?.judgement?.partition?.sides ?? [])].sort(
      (a, b) => place(a.nodes) - place(b.nodes),
    ),
  );
  const plot = $derived.by(() => {
    const cracks = cracksOf(order, sides);
    const beyond = cracks.length === 1 ? sides.flatMap((side) => side.nodes) : [];
    const entries = writes.flatMap(({ gateway: node, outcome }) =>
      node === null ? [] : { node, hurt: outcome === 'waits' },
    );
    return { cracks, entries, hops: writes.flatMap((write) => hopsOf(write, beyond)) };
  });
  const captions = $derived(
    sides.map((side, index) => {
      const write = writes.find((one) => one.side === side);
      const isFirst = index === 0 || writes[0]?.outcome === 'unsure';
      const caption = captionOf(side, table?.short ?? '', write?.outcome, isFirst);
      return { side, but: write && snapshot && butOf(write, snapshot, ranges), ...caption };
    }),
  );
  const layout = $derived([width, height, em, order, captions.map(({ text }) => text)].join());
  const point = $derived(snapshot && pointOf(snapshot, writes));
  const entry = $derived(ranges?.tables.find(({ name }) => name === table?.name));
  const size = $derived(entry ? withSharedRange(entry).ranges : 0);
  const whyNoPath = $derived(
    table
      ? `With ${count(ranges?.total ?? null)} ranges, the replicas of single ranges are not listed.`
      : stop(capital(ranges?.reason || 'where the ranges are is not known yet')),
  );

  const note = $derived.by(() => {
    if (desk.isOld) return 'As of the last data';
    const isProbe = snapshot?.judgement?.clients.source === 'probe';
    if (isProbe && writes.some((write) => butOf(write, snapshot, ranges)))
      return 'The failures are of the last second, and in a test table.';
    return `Explained, not traced.${isProbe ? ' The clients write to a test table.' : ''}`;
  });

  const hasMenus = $derived(!desk.isPast && !desk.watchOnly && !desk.offline);
  function press(chosen: Place, { currentTarget }: MouseEvent): void {
    if (!hasMenus) return desk.open('node', chosen.nodes);
    // The menu and the break panel would each plan a fault, so close the panel.
    if (desk.view.panel === 'break') desk.open('story');
    const anchor = currentTarget as HTMLElement;
    menu = menu?.anchor === anchor ? null : { place: chosen, anchor };
  }
  $effect(() => {
    if (!hasMenus || desk.view.panel === 'break') menu = null;
  });
  const expanded = (name: string) => (hasMenus ? menu?.place.name === name : null);
</script>

<section
  class={[
    'map',
    'card',
    shape,
    { split: sides.length > 0, old: desk.isOld, many: order.length > 9 },
  ]}
  aria-label="Map of the cluster"
  data-testid="map"
>
  <TableStrip width={width / em} />
  <div class="stage" bind:this={stage} bind:clientWidth={width} bind:clientHeight={height}>
    <div class="captions">
      {#each captions as { side, but, text, tone } (side.name)}
        <h2 class={tone} style:flex={side.nodes.length} title={side.sentence} data-testid="side">
          {text}
          {#if but}<span class="but">{but}</span>{/if}
        </h2>
      {:else}
        {#if range && table}
          <h2>
            One write to {table.short}{#if size > 1}<span class="quiet"
                >, the worst off of its {count(size)} ranges</span
              >{/if}
          </h2>
          <p class="quiet note">{note}</p>
        {:else}
          <p class="quiet">{whyNoPath}</p>
        {/if}
      {/each}
    </div>
    <div class="regions" id="nodes" tabindex="-1">
      {#each regions as region (region.name)}
        {@const name = `region ${region.name}`}
        <div class="region" style:flex-grow={region.nodes.length}>
          {#if region.name}
            <button
              type="button"
              aria-haspopup={hasMenus ? 'dialog' : undefined}
              aria-expanded={expanded(name)}
              onclick={(event) => press({ name, nodes: region.nodes }, event)}
              >{capital(name)}{#if hasMenus}<span aria-hidden="true">&nbsp;▾</span>{/if}</button
            >
          {/if}
          <div class="zones">
            {#each region.zones as zone (zone.name)}
              <div class="zone" style:flex-grow={zone.nodes.length}>
                <p class="quiet">{zone.name}</p>
                <div class="posts">
                  {#each zone.nodes as id (id)}
                    {@const node = snapshot?.nodes.find((one) => one.node_id === id)}
                    {#if node && snapshot}
                      <MapNode
                        {node}
                        {snapshot}
                        {shape}
                        expanded={expanded(`n${id}`)}
                        onclick={(event) => press({ name: `n${id}`, nodes: [id] }, event)}
                      />
                    {/if}
                  {/each}
                </div>
              </div>
            {/each}
          </div>
        </div>
      {/each}
    </div>
    <div class="counts">
      {#each writes as write, index (index)}
        <div style:flex-grow={write.reach.length || 1}>
          <MapCount {write} isApart={plot.cracks.length > 1} />
        </div>
      {/each}
    </div>
    {#if stage}
      <MapWires {plot} {stage} turned={shape === 'turned'} {layout} />
    {/if}
  </div>
  <div class={['point', { spare: desk.scene?.maintenance }]} data-testid="point">
    {#if point}
      <p><b>{point.title}</b> {stop(point.text)}</p>
      {#if point.proof.length > 0}
        <p class="proof"><b>{point.proof[0]}</b> <span class="quiet">{point.proof[1]}</span></p>
      {/if}
    {:else if range}
      {#each kLegend as text, index (index)}
        <div><b class="numeral">{index + 1}</b>{text}</div>
      {/each}
    {/if}
  </div>
  {#if menu}
    {#key menu}
      <MapMenu place={menu.place} anchor={menu.anchor} close={() => (menu = null)} />
    {/key}
  {/if}
</section>

<style>
  .map {
    position: relative;
    flex: 1;
    display: flex;
    flex-direction: column;
    font-size: var(--small);
  }
  .stage {
    position: relative;
    flex: 1;
    display: flex;
    flex-direction: column;
    padding: 0 var(--pad) 0.5em;
  }
  .old .stage {
    filter: grayscale(1);
  }
  .captions {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 1em;
    min-height: 2.2em;
  }
  h2 {
    font-size: var(--text);
    font-weight: 700;
  }
  h2:not(.hurt, .risk) {
    color: var(--ink);
  }
  h2 span {
    font-weight: 400;
  }
  .map:not(.turned) :is(h2, .note) {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .but {
    display: block;
    contain: inline-size;
    font-size: var(--small);
    white-space: normal;
  }
  .note {
    flex-shrink: 99;
  }
  .split h2 {
    min-width: fit-content;
    text-align: center;
  }
  .regions,
  .zones,
  .posts,
  .counts {
    display: flex;
    gap: 0.3em;
  }
  /* The margin leaves room for the path of the write. */
  .regions {
    gap: 3em;
    margin-bottom: 5.2em;
    outline: 0;
  }
  /* The line about the maintenance needs this space. */
  .point.spare {
    display: none;
  }
  .dense .regions {
    gap: 1.2em;
  }
  .region,
  .zone {
    flex-basis: 0;
    min-width: 0;
    padding: 0.1em 0.3em 0.3em;
    border-radius: 0.7em;
    background: var(--region);
  }
  .zone {
    background: var(--zone);
  }
  .zone > p,
  button {
    max-width: 100%;
    min-height: 1.25em;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  button {
    display: block;
    min-height: 24px;
    padding: 0 0.3em;
    border: 0;
    font-size: 1em;
  }
  .counts {
    gap: 1em;
    min-height: 3.25em;
    margin-top: auto;
  }
  .counts > div {
    flex-basis: 0;
    display: flex;
    justify-content: center;
    min-width: min(24em, 45%);
  }
  .point {
    display: flex;
    align-items: center;
    gap: 1.2em;
    min-height: 3.5em;
    padding: 0.2em var(--pad);
    border-top: 1px solid var(--line);
  }
  .point > p {
    font-size: var(--text);
  }
  .point > div {
    flex: 1;
    display: flex;
    align-items: center;
    gap: 0.5em;
  }
  .proof {
    flex: none;
    display: grid;
    margin-left: auto;
    padding-left: 1em;
    border-left: 1px solid var(--line);
  }
  .proof span {
    font-size: var(--small);
  }
  :global(.wall) .point > p {
    font-size: var(--small);
  }
  :global(.wall) .many .stage {
    --small: 1em;
    --text: 1.15em;
    font-size: 0.7em;
  }
  :global(.wall) .regions {
    margin-bottom: 4.1em;
  }
  :global(.wall) .wide .regions {
    gap: 2em;
  }

  /* On a narrow map each node has a row, the path is on the right, and the cut runs across. */
  .turned :is(.regions, .zones, .posts, .point) {
    flex-direction: column;
    align-items: stretch;
  }
  .turned .stage {
    gap: 0.5em;
    padding: 0.5em;
  }
  .turned .regions {
    order: 2;
    gap: 2.4em;
    margin: 0;
  }
  .turned :is(.region, .zone) {
    position: relative;
    flex-basis: auto;
    padding: 0.3em;
  }
  .turned .region {
    padding-right: 3.6em;
  }
  .turned .zone > p {
    position: absolute;
    max-width: 6.5em;
  }
  .turned :is(.captions, .counts) {
    display: contents;
  }
  .turned :is(h2, .counts > div) {
    flex: none !important;
    display: block;
    text-align: left;
  }
  .turned .counts > div,
  .turned h2 + h2 {
    order: 3;
  }
  .turned.split .counts > :first-child {
    order: 1;
  }
  .turned .point {
    gap: 0.5em;
    padding-block: 0.6em;
  }
  .turned .proof {
    margin: 0;
    padding: 0;
    border: 0;
  }
</style>
