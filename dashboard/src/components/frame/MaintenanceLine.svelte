<script lang="ts">
  import { useDesk } from '../../state/context';

  /** Shows who restarts nodes, how far the maintenance has come, and what it waits for. */
  const desk = useDesk();
  const maintenance = $derived(desk.scene?.snapshot.judgement?.maintenance);
  const isShown = $derived(maintenance?.is_main_story || maintenance?.ended_at_ms === null);
</script>

{#if maintenance && isShown && !desk.isOld}
  <p data-testid="maintenance"><b><bdi>{maintenance.title}</bdi>.</b> {maintenance.text}</p>
{/if}

<style>
  p {
    padding: 0.25rem var(--pad);
    border-top: 1px solid var(--line);
    font-size: var(--small);
    overflow-wrap: anywhere;
  }
</style>
