<script lang="ts">
  import { useDesk } from '../state/context';
  import MaintenanceNodes from './MaintenanceNodes.svelte';
  import Mesh from './Mesh.svelte';
  import NodeTable from './NodeTable.svelte';
  import Reservations from './Reservations.svelte';

  /** The tab Operate: the nodes, who is restarting them, and who reaches whom. */
  const desk = useDesk();
  const scene = $derived(desk.scene);
</script>

<div class="sheet">
  {#if scene}
    <NodeTable snapshot={scene.snapshot} now={scene.now} />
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
