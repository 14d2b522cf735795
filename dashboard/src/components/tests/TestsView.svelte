<script lang="ts">
  import { useDesk } from '../../state/context';
  import { shownScenario } from '../../state/scenario_choice';
  import ByHand from './ByHand.svelte';
  import ReportsPanel from './ReportsPanel.svelte';
  import ScenarioCard from './ScenarioCard.svelte';

  /** The tab Tests: one scenario with its runs, the faults made by hand, or all reports. */
  const desk = useDesk();
  const { tests } = desk;
  const { scene } = $derived(desk);
  const scenario = $derived(shownScenario(desk));
  const runId = $derived(scene?.run?.experiment.id);
  let top = $state.raw<HTMLElement>();

  // A report begins and ends with an incident.
  const incident = $derived(desk.cluster.snapshot?.judgement?.incident);
  const progress = $derived(`${incident?.id} ${incident?.title} ${incident?.closed_at_ms}`);
  $effect(() => {
    void progress;
    void tests.loadReports();
  });
  $effect(() => {
    void runId;
    if (!desk.monitors) void tests.loadSaved();
  });
  // A run that was watched stays on the page with its result.
  $effect(() => {
    if (desk.testRun && desk.view.scenario !== null) desk.show({ scenario: null });
  });
  // In one column, the list of scenarios is far below what it opens.
  const subject = $derived(scenario?.title ?? desk.view.pane);
  $effect(() => {
    void subject;
    top?.scrollTo(0, 0);
    if (scrollY > 0) top?.scrollIntoView();
  });
</script>

<!-- It scrolls, so the keyboard must reach it. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="sheet" role="region" aria-label="Tests" tabindex="0" bind:this={top}>
  {#if desk.view.pane === 'reports'}<ReportsPanel />
  {:else if scene && scenario}<ScenarioCard {scenario} {scene} />
  {:else if scene && desk.controls}<ByHand {scene} controls={desk.controls} />{/if}
</div>

<style>
  .sheet {
    gap: clamp(0.375rem, 3vh - 1rem, 0.875rem);
    padding-bottom: 0.5rem;
    outline-color: var(--lead);
    outline-offset: -2px;
  }
</style>
