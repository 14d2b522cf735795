<script lang="ts">
  import { useDesk } from '../state/context';
  import ExperimentSteps from './ExperimentSteps.svelte';
  import ReportsPanel from './ReportsPanel.svelte';
  import ScenarioCard from './ScenarioCard.svelte';

  /** The tab Tests: the run or the chosen scenario, and the reports of what has happened. */
  const desk = useDesk();
  const { tests } = desk;
  const { scene, scenario } = $derived(desk);
  let top = $state.raw<HTMLElement>();

  // A report begins and ends with an incident.
  const incident = $derived(desk.cluster.snapshot?.judgement?.incident);
  const progress = $derived(`${incident?.id} ${incident?.title} ${incident?.closed_at_ms}`);
  $effect(() => {
    void progress;
    void tests.loadReports();
  });
  $effect(() => {
    if (!desk.watchOnly) void tests.loadSaved();
  });
  $effect(() => {
    if (tests.chosen !== null) top?.scrollIntoView({ block: 'nearest' });
  });
</script>

<!-- It scrolls, so the keyboard must reach it. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="sheet" role="region" aria-label="Tests" tabindex="0">
  {#if scene && scenario}
    <section bind:this={top}><ScenarioCard {scenario} snapshot={scene.snapshot} /></section>
  {:else if scene?.run}
    <section class="pair"><ExperimentSteps run={scene.run} {scene} /></section>
  {/if}
  <section><ReportsPanel /></section>
</div>

<style>
  .sheet {
    outline-color: var(--lead);
    outline-offset: -2px;
  }
</style>
