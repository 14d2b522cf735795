<script lang="ts">
  import { useDesk } from '../state/context';
  import { OverviewWatch } from '../state/overview_watch.svelte';
  import { capital, stop } from '../view/words';
  import MaintenanceNodes from './MaintenanceNodes.svelte';
  import Mesh from './Mesh.svelte';
  import NodeTable from './NodeTable.svelte';
  import Reservations from './Reservations.svelte';
  import RestartPlan from './RestartPlan.svelte';
  import SurvivalTable from './SurvivalTable.svelte';

  /** The tab Operate: the nodes, how they could restart, what they survive, and who reaches whom. */
  const desk = useDesk();
  const scene = $derived(desk.scene);
  const watch = new OverviewWatch(desk);
  const { overview } = $derived(watch);
</script>

<div class="sheet">
  {#if scene}
    <NodeTable snapshot={scene.snapshot} now={scene.now} {overview} />
    {#if !scene.past}
      {@const { nodes, cluster } = scene.snapshot}
      <div class="pair advice">
        {#if overview}
          {@const lacksNodes = cluster.nodes_up < cluster.nodes_expected}
          <section><RestartPlan plan={overview.restart_plan} {nodes} /></section>
          <section><SurvivalTable survival={overview.survival} {lacksNodes} /></section>
        {:else}
          <p class="quiet small">
            The restart plan and the survival table {desk.isOld || watch.problem
              ? 'are not known now.'
              : 'are being computed.'}
            {stop(capital(watch.problem))}
          </p>
        {/if}
      </div>
    {/if}
    <div class="pair">
      <section>
        <h2 class="cap">Maintenance</h2>
        <MaintenanceNodes /><Reservations />
        {#if !scene.maintenance && !scene.snapshot.reservations?.length}
          <p class="quiet small">
            No node is reserved. To reserve one before you stop it, run
            <code>faultline can-i stop NODE --reserve=10m</code>.
          </p>
        {/if}
      </section>
      <section><Mesh snapshot={scene.snapshot} /></section>
    </div>
  {/if}
</div>

<style>
  .sheet {
    gap: clamp(0.75rem, 1.8vh, 2rem);
  }
  .advice {
    flex: none;
    min-height: 7rem;
  }
</style>
