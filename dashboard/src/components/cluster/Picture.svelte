<script lang="ts">
  import { useDesk } from '../../state/context';
  import ClusterMap from './ClusterMap.svelte';
  import FollowRow from './FollowRow.svelte';
  import RangeGrid from './RangeGrid.svelte';

  /** Shows the map or the grid of ranges. The switch between them keeps its place and focus. */
  const desk = useDesk();
</script>

<div class={['picture', { switched: desk.fitsMap, mapped: desk.showsMap }]}>
  {#if desk.fitsMap && !desk.teaches}
    <div class="tools">
      {#if desk.showsMap}<FollowRow />{/if}
      <div class="switch" role="group" aria-label="View">
        {#each ['Map', 'Ranges'] as name (name)}
          <button
            type="button"
            aria-pressed={desk.showsMap === (name === 'Map')}
            onclick={() => desk.show({ grid: name !== 'Map' })}
          >
            {name}
          </button>
        {/each}
      </div>
    </div>
  {/if}
  {#if desk.showsMap}<ClusterMap />{:else}<RangeGrid />{/if}
</div>

<style>
  .picture {
    --switch: 0em;
    --tools: 1.75rem;
    grid-area: picture;
    position: relative;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    padding: clamp(0.75rem, 2vh, 1.375rem) var(--pad) 0;
    font-size: var(--small);
  }
  .tools {
    flex: none;
    display: flex;
    align-items: center;
    gap: 0.75rem;
    height: var(--tools);
  }
  .switch {
    z-index: 1;
    display: flex;
    margin-left: auto;
    padding: 0.125rem;
    border-radius: 0.5rem;
    background: var(--line);
  }
  button {
    height: 1.5rem;
    padding: 0 0.625rem;
    border: 0;
    border-radius: 0.375rem;
    color: var(--quiet);
    background: none;
  }
  [aria-pressed='true'] {
    color: var(--ink);
    background: var(--card);
  }
  @media (forced-colors: active) {
    .switch {
      background: none;
    }
    [aria-pressed='true'] {
      border: 1px solid;
    }
  }
  /* The heading of the grid shares the row of the switch. */
  @media (min-width: 701px) {
    .switched:not(.mapped) {
      --switch: 11em;
    }
    .switched:not(.mapped) .tools {
      margin-bottom: calc(-1 * var(--tools));
    }
  }
  /* A phone shows the nodes first. */
  @media (max-width: 700px) {
    .picture {
      padding-block: 0 0.875rem;
    }
    .tools {
      order: 1;
      flex-wrap: wrap;
      gap: 0.625rem;
      height: auto;
      margin-top: 0.875rem;
    }
  }
</style>
