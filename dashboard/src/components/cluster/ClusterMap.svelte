<script lang="ts">
  import { useDesk } from '../../state/context';
  import { clientsAt, cracksOf } from '../../view/map';
  import { layoutOf } from '../../view/map_layout';
  import type { Place } from '../../view/places';
  import { emptyPlaceOf, rebuildBarOf } from '../../view/rebuild_bar';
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

  let stage = $state.raw<HTMLElement>();
  let width = $state.raw(0);
  let height = $state.raw(0);
  let footHeight = $state.raw(0);
  let menu = $state.raw<{ place: Place; anchor: HTMLElement } | null>(null);

  const { snapshot, regions, order, squares, latencies } = $derived(desk.followed);
  const room = $derived(
    stage && width > 0
      ? { width, height, em: parseFloat(getComputedStyle(stage).fontSize) }
      : kFirstRoom,
  );
  const empty = $derived(snapshot && emptyPlaceOf(snapshot, order.length));
  /** The number of cards in each region. The empty place stands at the end of the last one. */
  const sizes = $derived(
    regions.map(
      ({ nodes }, index) => nodes.length + Number(!!empty && index === regions.length - 1),
    ),
  );
  const cut = $derived(desk.showsClients ? desk.lesson?.clients.cut : null);
  const layout = $derived.by(() => {
    const { most, room: places } = squares ?? { room: 1, most: 0 };
    // The clients take the room that the cards keep for copies to come.
    if (cut) return layoutOf(sizes, { most, room: most }, { ...room, footHeight });
    return layoutOf(sizes, { most, room: places }, room);
  });
  const { isWrapped, isDense } = $derived(layout);
  /** The empty place belongs under the name of a region only if the cluster has no other. */
  const spare = $derived(empty && regions.length > 1 ? layout.cardWidth + layout.cardGap : 0);

  const cracks = $derived(cracksOf(order, snapshot?.judgement?.partition?.sides ?? []));
  const middle = (id: number) => layout.middles[order.indexOf(id)] ?? 0;
  const cuts = $derived(isWrapped ? [] : cracks.map(([a, b]) => (middle(a) + middle(b)) / 2));

  const bar = $derived.by(() => {
    if (desk.hasLesson && desk.lesson?.refillBar) return desk.lesson.refillBar;
    const staysDown = snapshot?.judgement?.rebuild?.stays_down;
    const wanted = (desk.hasLesson && desk.lesson?.picture) || (staysDown ? 'bar' : 'path');
    return wanted === 'bar' && desk.scene
      ? rebuildBarOf(desk.scene.snapshot, desk.scene.now)
      : null;
  });

  const hasMenus = $derived(desk.canAct);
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

<section class={['map', { old: desk.isOld }]} aria-label="Map of the cluster" data-testid="map">
  <div
    class={['stage', { wrapped: isWrapped, columns: layout.hasColumns }]}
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
      {#each regions as region, index (region.name)}
        {@const name = `region ${region.name}`}
        {@const isLast = index === regions.length - 1}
        <div class="region">
          {#if region.name}
            <h2 style:margin-right="{isLast && !isWrapped ? spare : 0}px">
              <button
                type="button"
                class="bare"
                aria-haspopup={hasMenus ? 'dialog' : undefined}
                aria-expanded={expanded(name)}
                onclick={(event) => press({ name, nodes: region.nodes }, event)}
                >{capital(name)}</button
              >
            </h2>
          {/if}
          <div class="nodes">
            {#each region.zones as zone (zone.name)}
              {#each zone.nodes as id (id)}
                {@const node = snapshot?.nodes.find((one) => one.node_id === id)}
                {#if node && snapshot}
                  <div class="column">
                    {#if !isWrapped}<MapClients
                        {id}
                        clients={clientsAt(node, snapshot, latencies.get(id))}
                        isShort={isDense}
                      />{/if}
                    <MapNode
                      {node}
                      {snapshot}
                      zone={zone.name}
                      {layout}
                      expanded={expanded(`n${id}`)}
                      onclick={(event) => press({ name: `n${id}`, nodes: [id] }, event)}
                    />
                  </div>
                {/if}
              {/each}
            {/each}
            {#if empty && isLast && (empty.isNeeded || !isWrapped)}
              <p class={['place', { needed: empty.isNeeded }]} data-testid="empty-place">
                <b>{empty.title}</b>
                <span class={['quiet', { 'sr-only': isDense }]}>{empty.text}</span>
              </p>
            {/if}
          </div>
        </div>
      {/each}
      {#if cuts.length > 0}
        <!-- The line of a single cut goes on between the paths of its two sides. -->
        <svg
          class={{ long: cuts.length === 1 && !bar && !cut }}
          role="img"
          aria-label="The network is cut"
          data-testid="cut"
        >
          {#each cuts as x, index (index)}
            {@const swing = Math.min(room.em / 2, layout.cardGap * 0.7)}
            <svg viewBox="0 0 1 100" width="1" height="100%" preserveAspectRatio="none">
              <path d={crackOf(x, swing, 0, 100)} />
            </svg>
          {/each}
        </svg>
      {/if}
    </div>
    <div class={['foot', { grown: cut }]} bind:offsetHeight={footHeight}>
      {#if cut && desk.lesson && later.parts}
        <later.parts.SideClients
          lesson={desk.lesson}
          {cut}
          cracks={cuts.map((x) => x / room.width)}
        />
      {:else if bar}<RebuildBar {bar} />{:else}<MapPath {layout} em={room.em} {cuts} />{/if}
    </div>
  </div>
  {#if menu && later.parts}
    {#key menu}
      <later.parts.MapMenu place={menu.place} anchor={menu.anchor} close={() => (menu = null)} />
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
  .place {
    display: grid;
    place-content: center;
    gap: 0.25em;
    margin-top: 2.4em;
    padding: var(--card-padding);
    border: 1px dashed var(--line);
    border-radius: 0.9em;
    text-align: center;
    text-wrap: balance;
  }
  .needed {
    border-color: var(--lead);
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
  /* Many clients, or a long error, may need more room than there is. */
  .stage:has(.grown) {
    justify-content: safe center;
    overflow: hidden auto;
    scrollbar-width: thin;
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
    gap: var(--card-gap);
  }
  .wrapped .place {
    margin: 0;
    font-size: var(--tiny);
  }
  .wrapped .foot {
    order: -1;
    height: auto;
    padding-block: 0.875rem 0.5rem;
  }
</style>
