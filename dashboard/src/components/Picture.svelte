<script lang="ts">
  import { useDesk } from '../state/context';
  import ClusterMap from './ClusterMap.svelte';
  import RangeGrid from './RangeGrid.svelte';

  /** Shows the map or the grid of ranges. The switch between them keeps its place and focus. */
  const desk = useDesk();
</script>

<div class={['picture', { switched: desk.fitsMap }]}>
  {#if desk.fitsMap}
    <div class="switch" role="group" aria-label="Picture">
      {#each ['Map', 'Ranges'] as name (name)}
        <button
          type="button"
          aria-pressed={desk.showsMap === (name === 'Map')}
          onclick={() => desk.show({ grid: name !== 'Map' })}>{name}</button
        >
      {/each}
    </div>
  {/if}
  {#if desk.showsMap}<ClusterMap />{:else}<RangeGrid />{/if}
</div>

<style>
  .picture {
    --switch: 0em;
    grid-area: picture;
    position: relative;
    display: flex;
    flex-direction: column;
    min-width: 0;
    font-size: var(--small);
  }
  .switched {
    --switch: 11.2em;
  }
  .switch {
    position: absolute;
    top: 0.6em;
    right: var(--pad);
    z-index: 1;
    display: flex;
  }
  button {
    padding: 0.5em 0.6em;
    border-width: 1px;
    border-radius: 0.5em 0 0 0.5em;
    font-size: 1em;
  }
  button + button {
    border-left: 0;
    border-radius: 0 0.5em 0.5em 0;
  }
  [aria-pressed='true'] {
    border-color: var(--ink);
    color: var(--card);
    background: var(--ink);
  }
</style>
