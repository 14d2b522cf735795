<script lang="ts">
  import { useDesk } from '../../state/context';
  import { hasCut } from '../../view/node_state';
  import { isRunning } from '../../view/run';
  import { isActive } from '../../view/scene';
  import ExperimentSteps from '../tests/ExperimentSteps.svelte';
  import { later } from '../later.svelte';
  import MaintenanceNodes from '../operate/MaintenanceNodes.svelte';
  import Mesh from '../operate/Mesh.svelte';
  import Reservations from '../operate/Reservations.svelte';
  import Story from './Story.svelte';
  import TableList from '../operate/TableList.svelte';

  /** The sections of the side column while no panel is open. */
  const desk = useDesk();
  const scene = $derived(desk.scene);
  const { hasTableNews } = $derived(desk.followed);
  const tab = $derived(desk.view.tab);
  /** The map draws a cut only if it forms sides. */
  const hasUndrawnCut = $derived(
    scene?.snapshot.nodes.some(hasCut) && !(desk.showsMap && scene.snapshot.judgement?.partition),
  );
  const isCalm = $derived(
    scene !== null &&
      !scene.past &&
      !isActive(scene) &&
      !(scene.run && isRunning(scene.run.experiment)) &&
      scene.maintenance?.ended_at_ms !== null,
  );
</script>

{#if scene && tab === 'tests' && !desk.offline}
  <section>
    {#if later.parts}<later.parts.ScenarioList />{/if}
  </section>
{:else if scene}
  {#if tab !== 'operate' && hasTableNews}<TableList {scene} />{/if}
  {#if desk.action && later.parts}
    <later.parts.NextAction action={desk.action} {scene}><Story {scene} /></later.parts.NextAction>
  {/if}
  {#if tab !== 'operate' && (scene.maintenance || scene.snapshot.reservations?.length)}
    <section>
      <h2 class="cap">Maintenance</h2>
      <MaintenanceNodes /><Reservations />
    </section>
  {/if}
  {#if scene.run && (tab !== 'operate' || isRunning(scene.run.experiment))}<section>
      <ExperimentSteps run={scene.run} {scene} />
    </section>{/if}
  {#if tab !== 'operate' && hasUndrawnCut}<section><Mesh snapshot={scene.snapshot} /></section>{/if}
  {#if !desk.action}<Story {scene} />{/if}
  {#if tab === 'cluster' && isCalm && later.parts}<later.parts.Suggestions />{/if}
  {#if !hasTableNews}<TableList {scene} />{/if}
{/if}
