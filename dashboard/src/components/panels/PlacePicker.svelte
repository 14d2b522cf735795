<script lang="ts">
  import type { Node } from '../../stream/types';
  import { parseNodes, placesOf, toggled, type Place } from '../../view/places';

  /** Chooses nodes one by one, by zone and by region. */
  interface Props {
    nodes: Node[];
    chosen: number[];
    change: (chosen: number[]) => void;
  }
  const { nodes, chosen, change }: Props = $props();
  const kChipsMax = 20;

  const places = $derived(placesOf(nodes));
  const isChosen = (place: Place) => place.nodes.every((id) => chosen.includes(id));
</script>

{#snippet group(name: string, all: Place[])}
  {#if all.length > 0}
    <h3>{name}</h3>
    <div class="chips" role="group" aria-label={name}>
      {#each all as place (place.name)}
        <button
          class="chip"
          type="button"
          aria-pressed={isChosen(place)}
          onclick={() => change(toggled(chosen, place))}>{place.name}</button
        >
      {/each}
    </div>
  {/if}
{/snippet}

{#if places.nodes.length <= kChipsMax}
  {@render group('Nodes', places.nodes)}
{:else}
  <h3><label for="nodes">Nodes</label></h3>
  <input
    id="nodes"
    type="text"
    placeholder="n3, n12"
    value={chosen.map((id) => `n${id}`).join(', ')}
    onchange={(event) => change(parseNodes(event.currentTarget.value, nodes))}
  />
{/if}
{@render group('Zones', places.zones)}
{@render group('Regions', places.regions)}
