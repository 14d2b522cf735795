<script lang="ts">
  import { useDesk } from '../../state/context';
  import { countdown, nodeNames } from '../../view/format';

  const desk = useDesk();
  const scene = $derived(desk.scene);
  const reservations = $derived(scene?.snapshot.reservations ?? []);
</script>

{#if scene && reservations.length > 0}
  <ul aria-label="Reservations">
    {#each reservations as { id, nodes, holder, until_ms, unsafe }, index (index)}
      <li>
        {#if nodes.length === 0}
          <b>A stored reservation cannot be read</b>
        {:else}
          <b>{nodeNames(nodes)} {nodes.length === 1 ? 'is' : 'are'} reserved</b> by
          <bdi>{holder}</bdi>
        {/if}
        {#if unsafe}<p role="alert"><b>Not safe to stop any more:</b> {unsafe}.</p>{/if}
        <small class="quiet">{countdown(Math.max(0, until_ms - scene.now))} left · {id}</small>
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    padding: 0 0 0 0.6em;
    border-left: 2px dashed var(--lead);
    font-size: var(--small);
    overflow-wrap: anywhere;
  }
  p b {
    color: var(--hurt);
  }
  small {
    display: block;
  }
</style>
