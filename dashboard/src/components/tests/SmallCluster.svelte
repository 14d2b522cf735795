<script lang="ts">
  import { useDesk } from '../../state/context';
  import { amountOf, containerOf, hindranceOf, toneOf } from '../../view/node_card';
  import { stateOf } from '../../view/node_state';
  import Square from '../shared/Square.svelte';

  /** Draws the nodes by region, without buttons. A cluster too large for the map has no squares. */
  const desk = useDesk();
  const { snapshot, regions, squares } = $derived(desk.followed);
</script>

<section class={{ old: desk.isOld }} aria-label="The cluster">
  {#each regions as region (region.name)}
    <div class="region">
      <h3>{region.name ? `Region ${region.name}` : 'Nodes'}</h3>
      {#each region.zones as zone (zone.name)}
        {#each zone.nodes as id (id)}
          {const node = $derived(snapshot?.nodes.find((one) => one.node_id === id))}
          {#if node && snapshot}
            {const holding = $derived(desk.fitsMap ? squares?.nodes.get(id) : undefined)}
            {const { word } = $derived(stateOf(node))}
            {const hindrance = $derived(hindranceOf(node, snapshot))}
            <div
              class={['card', toneOf(node, snapshot)]}
              role="group"
              aria-label="n{id}"
              data-testid="row-n{id}"
            >
              <p>
                <b>n{id}</b>
                {#if word === 'Live'}<span class="wide">{zone.name}</span>{/if}
                <span class="say end" data-testid="word">{word}</span>
              </p>
              {#if holding}
                <div class="squares">
                  {#each holding.squares as { fill }, index (index)}<Square {fill} />{/each}
                </div>
                <p>{amountOf(node.ranges ?? holding.replicas, 'replica')}</p>
              {/if}
              <p>
                {amountOf(node.leader_ranges, 'lease')}
                <span class={['t end', { did: hindrance }]}>{hindrance || containerOf(node)}</span>
              </p>
            </div>
          {/if}
        {/each}
      {/each}
    </div>
  {/each}
</section>

<style>
  section,
  .region {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(6.5rem, 1fr));
    gap: 0.375rem 0.625rem;
    align-content: start;
  }
  .old {
    filter: grayscale(1);
  }
  h3 {
    grid-column: 1 / -1;
    font-size: var(--small);
    line-height: 1.5rem;
  }
  .card {
    padding: 0.4375rem 0.625rem;
    border: 1px solid var(--edge);
    border-radius: 0.75rem;
    color: var(--quiet);
    background: var(--card);
    box-shadow: var(--shadow);
    font-size: var(--small);
    line-height: 1.25;
  }
  .card:not(.good) {
    border-color: var(--tone);
    background: var(--soft);
  }
  p {
    display: flex;
    flex-wrap: wrap;
    column-gap: 0.3em;
  }
  b {
    color: var(--ink);
  }
  .squares {
    --square: clamp(0.375rem, 0.85vh, 0.5rem);
    display: flex;
    flex-wrap: wrap;
    gap: 0.125rem;
    align-content: start;
    min-height: calc(4 * var(--square) + 0.375rem);
    margin-block: 0.3125rem;
  }
  @media (max-width: 700px) {
    .card {
      padding-inline: 0.375rem;
      font-size: var(--tiny);
    }
    .squares {
      --square: 0.3125rem;
    }
  }
</style>
