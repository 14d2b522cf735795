<script lang="ts">
  import { useDesk } from '../../state/context';
  import { watchOverview } from '../../state/questions';
  import { hasCut } from '../../view/node_state';
  import { capital, stop } from '../../view/words';
  import { later } from '../later.svelte';
  import MaintenanceNodes from './MaintenanceNodes.svelte';
  import Mesh from './Mesh.svelte';
  import NodeTable from './NodeTable.svelte';
  import Reservations from './Reservations.svelte';
  import TableList from './TableList.svelte';

  /** The tab Operate: the nodes, how they could restart, what they survive, and who reaches whom. */
  const desk = useDesk();
  const scene = $derived(desk.scene);
  const watch = watchOverview(desk);
  const overview = $derived(watch.value?.ok ? watch.value.value : null);
  const problem = $derived(watch.value?.ok === false ? watch.value.sentence : '');
  $effect(() => watch.poll());
</script>

<div class="sheet">
  {#if scene}
    {const isCut = $derived(scene.snapshot.nodes.some(hasCut))}
    {#if desk.followed.hasTableNews}<TableList {scene} />{/if}
    <NodeTable snapshot={scene.snapshot} now={scene.now} {overview} />
    {#if isCut}<section><Mesh snapshot={scene.snapshot} /></section>{/if}
    {#if !scene.past}
      {const { nodes, cluster } = $derived(scene.snapshot)}
      <div class="pair advice">
        {#if overview && later.parts}
          {const lacksNodes = $derived(
            cluster.nodes_up < cluster.nodes_expected || overview.restart_plan.left_out.length > 0,
          )}
          <section><later.parts.RestartPlan plan={overview.restart_plan} {nodes} /></section>
          <section><later.parts.SurvivalTable survival={overview.survival} {lacksNodes} /></section>
        {:else}
          <p class="quiet small">
            The restart plan and the survival table {desk.isOld || problem
              ? 'are not available right now.'
              : 'are being computed.'}
            {stop(capital(problem))}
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
      {#if !isCut}
        <details
          ontoggle={({ currentTarget }) => currentTarget.scrollIntoView({ block: 'nearest' })}
        >
          <summary class="quiet small">Latency between the nodes</summary>
          <Mesh snapshot={scene.snapshot} />
        </details>
      {/if}
    </div>
  {/if}
</div>

<style>
  .sheet {
    --list-height: 14vh;
    mask: linear-gradient(#000 calc(100% - 1rem), #0000); /* A cut line fades, as more follows. */
    gap: clamp(0.75rem, 1.8vh, 2rem);
  }
  .advice {
    flex: none;
    min-height: 7rem;
  }
</style>
