<script lang="ts">
  import { useDesk } from '../../state/context';
  import { stopwatch } from '../../view/format';

  /** Shows the progress of a maintenance, with one line for each node. */
  const desk = useDesk();
  const maintenance = $derived(desk.scene?.maintenance);
</script>

{#if maintenance}
  <ol class="lines" aria-label="Restarts">
    {#each maintenance.nodes as { node_id: id, began_at_ms: began, stage, text } (id)}
      <li class={{ over: stage === 'restarted' && maintenance.ended_at_ms === null }}>
        <span>{began === null ? '' : stopwatch(began - maintenance.started_at_ms)}</span>
        <span
          class={{ 't risk': stage === 'down' || stage === 'catching_up', quiet: began === null }}
        >
          <b>n{id}</b>
          {text}
        </span>
      </li>
    {/each}
  </ol>
{/if}

<style>
  /* Nobody scrolls a wall display, so hide the nodes that are done. */
  :global(.wall) .over {
    display: none;
  }
</style>
