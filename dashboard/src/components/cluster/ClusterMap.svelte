<script lang="ts">
  import { useDesk } from '../../state/context';
  import { clientsAt, cracksOf } from '../../view/map';
  import { layoutOf } from '../../view/map_layout';
  import { toggled, type Place } from '../../view/places';
  import { rebuildBarOf } from '../../view/rebuild_bar';
  import { crackOf } from '../../view/wires';
  import { capital } from '../../view/words';
  import { later } from '../later.svelte';
  import MapClients from './MapClients.svelte';
  import MapNode from './MapNode.svelte';
  import MapPath from './MapPath.svelte';
  import RebuildBar from './RebuildBar.svelte';

  /** Draws the nodes by region with their clients, and under them a write's path or the bar. */
  const desk = useDesk();
  /** Stands for the room until the browser has measured it. */
  const kFirstRoom = { width: 900, height: 400, em: 13 };
  const kLessonShare = 0.56;

  let stage = $state.raw<HTMLElement>();
  let width = $state.raw(0);
  let height = $state.raw(0);
  let windowHeight = $state.raw(0);
  let footHeight = $state.raw(0);
  let menu = $state.raw<{ place: Place; anchor: HTMLElement } | null>(null);

  const { snapshot, regions, order, squares, writes } = $derived(desk.followed);
  const room = $derived(
    stage && width > 0
      ? { width, height, em: parseFloat(getComputedStyle(stage).fontSize) }
      : kFirstRoom,
  );
  const { teaches, lesson } = $derived(desk);
  const sizes = $derived(regions.map(({ nodes }) => nodes.length));
  const trip = $derived(lesson?.trip);
  const cut = $derived(desk.showsClients ? desk.lesson?.clients.cut : null);
  const clients = $derived(trip?.clients ?? cut?.clients);
  const layout = $derived.by(() => {
    const { most, room: places } = squares ?? { room: 1, most: 0 };
    // In the lesson the cards keep their size, whatever a chapter shows under them.
    if (teaches)
      return layoutOf(
        sizes,
        { most, room: places },
        { ...room, height: kLessonShare * windowHeight },
      );
    // The clients take the room that the cards keep for copies to come.
    if (cut) return layoutOf(sizes, { most, room: most }, { ...room, footHeight });
    return layoutOf(sizes, { most, room: places }, room);
  });
  const { isWrapped, isDense } = $derived(layout);

  const cracks = $derived(cracksOf(order, snapshot?.judgement?.partition?.sides ?? []));
  const middle = (id: number) => layout.middles[order.indexOf(id)] ?? 0;
  const cuts = $derived(
    cracks.flatMap(([a, b]) => (middle(a) === middle(b) ? [] : (middle(a) + middle(b)) / 2)),
  );

  const bar = $derived.by(() => {
    const isWanted = teaches ? lesson?.showsRebuild : snapshot?.judgement?.rebuild?.stays_down;
    return isWanted && desk.scene ? rebuildBarOf(desk.scene.snapshot, desk.scene.now) : null;
  });

  const hasMenus = $derived(desk.controls !== null);
  /** While "Break…" is open, a click on the map chooses its target. */
  const targets = $derived(desk.view.panel === 'break' ? desk.view.nodes : null);
  function press(chosen: Place, { currentTarget, shiftKey }: MouseEvent): void {
    if (!hasMenus) return desk.open('node', chosen.nodes);
    if (targets) return desk.show({ nodes: shiftKey ? toggled(targets, chosen) : chosen.nodes });
    const anchor = currentTarget as HTMLElement;
    menu = menu?.anchor === anchor ? null : { place: chosen, anchor };
  }
  $effect(() => {
    if (!hasMenus || desk.view.panel === 'break') menu = null;
  });
  const expanded = (name: string) => (hasMenus && !targets ? menu?.place.name === name : null);
  const picked = (ids: number[]) => targets && ids.every((id) => targets.includes(id));
</script>

<svelte:window bind:innerHeight={windowHeight} />

<section class={['map', { old: desk.isOld }]} aria-label="Map of the cluster" data-testid="map">
  <div
    class={[
      'stage',
      {
        taught: teaches,
        wrapped: isWrapped,
        columns: layout.hasColumns,
        cramped: layout.isCramped,
      },
    ]}
    style:--card-width="{layout.cardWidth}px"
    style:--card-padding="{layout.cardPadding}px"
    style:--card-gap="{layout.cardGap}px"
    style:--region-gap="{layout.regionGap}px"
    style:--squares-height="{layout.squaresHeight}px"
    style:--foot-height="{layout.footHeight}px"
    style:--pitch="{layout.pitch}px"
    style:--stride="{layout.stride}px"
    style:--square="{layout.square}px"
    style:--columns={layout.columns}
    style:--across={layout.across}
    bind:this={stage}
    bind:offsetWidth={width}
    bind:offsetHeight={height}
  >
    <div class="regions">
      {#each regions as region (region.name)}
        {const name = $derived(`region ${region.name}`)}
        <div class="region">
          {#if region.name}
            <h2>
              <button
                type="button"
                class={targets ? 'chip' : 'bare'}
                aria-pressed={picked(region.nodes)}
                aria-haspopup={hasMenus && !targets ? 'dialog' : undefined}
                aria-expanded={expanded(name)}
                onclick={(event) => press({ name, nodes: region.nodes }, event)}
              >
                {capital(name)}
              </button>
            </h2>
          {/if}
          <div class="nodes">
            {#each region.zones as zone (zone.name)}
              {#each zone.nodes as id (id)}
                {const node = $derived(snapshot?.nodes.find((one) => one.node_id === id))}
                {#if node && snapshot}
                  <div class="column">
                    {#if !isWrapped && !teaches}<MapClients
                        {id}
                        clients={clientsAt(node, snapshot)}
                        isShort={isDense}
                      />{/if}
                    <MapNode
                      {node}
                      {snapshot}
                      zone={teaches ? '' : zone.name}
                      picked={picked([id])}
                      {layout}
                      expanded={expanded(`n${id}`)}
                      onclick={(event) => press({ name: `n${id}`, nodes: [id] }, event)}
                    />
                  </div>
                {/if}
              {/each}
            {/each}
          </div>
        </div>
      {/each}
      {#if cuts.length > 0}
        <!-- The line of a single cut goes on between the paths of its two sides. -->
        <svg
          class={{ long: cuts.length === 1 && !bar && !cut && !isWrapped }}
          role="img"
          aria-label="Network partition"
          data-testid="cut"
        >
          {#each cuts as x, index (index)}
            {const swing = $derived(Math.min(room.em / 2, layout.cardGap * 0.7))}
            <svg viewBox="0 0 1 100" width="1" height="100%" preserveAspectRatio="none">
              <path d={crackOf(x, swing, 0, 100)} />
            </svg>
          {/each}
        </svg>
      {/if}
    </div>
    <div class={['foot', { grown: clients }]} bind:offsetHeight={footHeight}>
      {#if clients && lesson && later.parts}
        {#if trip && layout.middles.length > 0}<later.parts.TripWires
            {lesson}
            {trip}
            {layout}
            em={room.em}
            {cuts}
          />{/if}
        <later.parts.CounterClients {lesson} {clients} />
      {:else if bar}<RebuildBar {bar} />
      {:else if teaches && !lesson?.hasBegun}
        {#if writes[0] && !isWrapped && later.parts}<later.parts.OneTable
            middles={writes[0].voters.map(middle)}
            em={room.em}
          />{/if}
      {:else}<MapPath {layout} em={room.em} cuts={isWrapped ? [] : cuts} />{/if}
    </div>
  </div>
  {#if menu && later.parts && desk.controls}
    {#key menu}
      <later.parts.MapMenu
        controls={desk.controls}
        place={menu.place}
        anchor={menu.anchor}
        close={() => (menu = null)}
      />
    {/key}
  {/if}
</section>

<style>
  .map {
    position: relative;
    flex: 1;
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  /* The layout is computed from the size of the stage, which so must not follow its content. */
  .stage {
    flex: 1;
    display: flex;
    flex-direction: column;
    justify-content: center;
    contain: size;
  }
  @media (max-width: 1100px) {
    .stage {
      min-height: 34em;
    }
  }
  .old .stage {
    filter: grayscale(1);
  }
  .regions {
    position: relative;
    display: flex;
    justify-content: center;
    align-items: flex-end;
    gap: var(--region-gap);
  }
  h2 {
    display: flex;
    align-items: center;
    gap: 0.75em;
    margin-bottom: -0.15em;
    contain: inline-size;
    font-size: 1em;
  }
  h2::after {
    content: '';
    flex: 1;
    border-top: 1px solid var(--edge);
  }
  h2 > .bare {
    display: block;
    overflow: hidden;
    color: var(--ink);
    font-weight: 600;
    text-overflow: ellipsis;
  }
  h2 > .bare:hover {
    text-decoration: underline;
  }
  .nodes {
    display: grid;
    grid-auto-flow: column;
    grid-auto-columns: var(--card-width);
    gap: var(--card-gap);
  }
  .column {
    display: flex;
    flex-direction: column;
  }
  svg {
    overflow: visible;
  }
  .regions > svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: calc(100% + 0.5em);
    pointer-events: none;
  }
  .regions > .long {
    height: calc(100% + var(--foot-height) - 2.6em);
  }
  path {
    fill: none;
    stroke: var(--did);
    stroke-width: 0.22em;
    stroke-linecap: round;
    stroke-linejoin: round;
    vector-effect: non-scaling-stroke;
  }
  .foot {
    position: relative;
    flex: none;
    display: grid;
    height: var(--foot-height);
  }
  .grown {
    height: auto;
  }
  .grown:not(:has(:global(svg))) {
    padding-top: 1.25em;
  }
  /* Many clients, a long error or many lanes may leave less room than the map needs. */
  .stage:has(.grown),
  .cramped,
  .taught {
    justify-content: safe center;
    overflow: hidden auto;
    scrollbar-width: thin;
  }
  .taught:not(.wrapped) {
    padding-top: clamp(0rem, 12vh - 5.4rem, 2rem);
  }
  .map > .stage.taught {
    justify-content: flex-start;
  }
  .taught h2 {
    margin-bottom: 0.35em;
  }

  /* On a phone each region has its own rows, and the count or the bar comes first. */
  .stage.wrapped {
    justify-content: flex-start;
    min-height: 0;
    contain: inline-size;
  }
  @media (min-width: 1101px) {
    .stage.wrapped {
      overflow: hidden auto;
    }
  }
  .wrapped .regions {
    flex-direction: column;
    align-items: stretch;
  }
  .wrapped h2 {
    margin-bottom: 0.15em;
  }
  .wrapped .nodes {
    grid-auto-flow: row;
    grid-template-columns: repeat(var(--across), minmax(0, 1fr));
  }
  .columns .regions {
    --across: 1;
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    align-items: start;
    gap: var(--card-gap);
  }
  .wrapped .foot:not(.grown) {
    order: -1;
    height: auto;
    padding-block: 0.875rem 0.5rem;
  }
</style>
