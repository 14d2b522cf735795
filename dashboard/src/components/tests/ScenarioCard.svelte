<script lang="ts">
  import type { Snippet } from 'svelte';
  import { useDesk } from '../../state/context';
  import { whyNotOn } from '../../state/scenario_choice';
  import { sizeOf } from '../../view/expectations';
  import { stopwatch } from '../../view/format';
  import { placeName } from '../../view/locality';
  import { isRunning } from '../../view/run';
  import { download, fileNameOf, yamlOf } from '../../view/scenario_file';
  import {
    checkRow,
    expectedRows,
    movedSummary,
    plannedRows,
    runningRows,
  } from '../../view/scenario_rows';
  import { isSameTest, movedTo, placesFor, type Scenario } from '../../view/scenarios';
  import { isBeingJudged, type Scene } from '../../view/scene';
  import { capital, stop } from '../../view/words';
  import Icon from '../shared/Icon.svelte';
  import Verdict from './Verdict.svelte';
  import CodeBox from './CodeBox.svelte';
  import EarlierRuns from './EarlierRuns.svelte';
  import Rows from './Rows.svelte';
  import SmallCluster from './SmallCluster.svelte';

  /** Shows one scenario in words and as a file. While it runs, the cluster replaces the file. */
  const { scenario, scene, children }: { scenario: Scenario; scene: Scene; children?: Snippet } =
    $props();
  const desk = useDesk();
  const { tests } = desk;
  const { controls } = $derived(desk);
  let picked = $state.raw('');

  const places = $derived(placesFor(scenario.order, scene.snapshot.nodes));
  const place = $derived(places.includes(picked) ? picked : places[0]);
  const order = $derived(movedTo(scenario.order, place));
  const isMoved = $derived(!isSameTest(order, scenario.order));
  const file = $derived({ ...scenario, order });
  /** chaosd may have forgotten the scenario of an old run. */
  const isKnown = $derived(order.steps.length > 0);
  const why = $derived(whyNotOn(desk, scenario));
  const run = $derived(desk.testRun);
  const experiment = $derived(run?.experiment);
  const runId = $derived(experiment && `${experiment.id}.${experiment.run}`);
  const incident = $derived(scene.incident?.id === runId ? scene.incident : null);
  const goesOn = $derived(experiment && (isRunning(experiment) || incident?.closed_at_ms === null));
  const checks = $derived(incident?.expectations.map(checkRow) ?? expectedRows(order));
  const met = $derived(checks.filter(({ state }) => state === 'met').length);
</script>

<div class="row head">
  <div>
    <h2>{scenario.title}</h2>
    {#if goesOn}
      <span class="say did small num">
        <Icon name="busy" />{experiment && isRunning(experiment)
          ? `Running for ${stopwatch(scene.now - (experiment.started_at_ms ?? scene.now))}`
          : 'Waiting until healed'}
      </span>
    {/if}
    <p class="quiet">
      {#if experiment?.reason}
        {#if !isRunning(experiment)}{experiment.name} was {experiment.state}.{/if}
        {stop(capital(experiment.reason))}
      {:else if isKnown}{(isMoved ? movedSummary(order, scene.snapshot) : scenario.summary) ||
          stop(capital(sizeOf(order.steps)))}{/if}
      {#if !goesOn}
        {#if why !== null}<b>Not possible here: {why}.</b>
        {:else if desk.watchOnly}<b>This web UI is watch-only, so it cannot run scenarios.</b>
        {:else if !controls}<b>Go back to live to run it.</b>
        {:else if isBeingJudged(scene.incident)}<b>It can run when the last run has its result.</b>
        {:else if tests.saved.includes(scenario)}This is the scenario as chaosd received it, without
          its accepted risks, workload or checks.{/if}
      {/if}
    </p>
  </div>
  {#if controls && experiment && isRunning(experiment)}
    <button class="end" type="button" onclick={() => controls.endRun(experiment.id)}>
      End the run
    </button>
  {:else if controls && why === null && isKnown && !goesOn}
    <button
      class="go end"
      type="button"
      aria-disabled={desk.cannotRun}
      aria-label="Run {scenario.title}"
      onclick={() => desk.run(order)}
    >
      Run
    </button>
  {/if}
</div>
{@render children?.()}
{#if places.length > 0 && !goesOn}
  <div class="chips" role="group" aria-label="Where">
    {#each places as one (one)}
      <button
        class="chip"
        type="button"
        aria-pressed={one === place}
        onclick={() => (picked = one)}
      >
        {placeName(one)}
      </button>
    {/each}
  </div>
{/if}
<div class="pair">
  {#if run && goesOn}
    <div>
      <Rows id="steps" title="Steps" rows={runningRows(order, run, scene.now)} />
      {#if checks.length > 0}<Rows
          id="checks"
          title="Expectations: {met} of {checks.length} met so far"
          rows={checks}
        />{/if}
    </div>
    <SmallCluster />
  {:else}
    <div>
      {#if incident}<Verdict {incident} name={scenario.title} />{/if}
      {#if isKnown}<Rows
          id="steps"
          title="What it does"
          rows={plannedRows(order, scene.snapshot)}
        />{/if}
      {#if !incident && checks.length > 0}<Rows
          id="checks"
          title="What it expects"
          rows={checks}
        />{/if}
      {#if tests.reports}<EarlierRuns
          reports={tests.reportsOf(scenario).filter(({ id }) => id !== runId)}
          now={scene.now}
        />
      {:else}<p class="quiet small">{tests.problem}</p>{/if}
      {#if scenario.teaches}<div>
          <h3 class="cap">What it shows</h3>
          <p class="small">{scenario.teaches}</p>
        </div>{/if}
    </div>
    {#if isKnown}
      <div>
        <CodeBox title={fileNameOf(file)} text={yamlOf(file)}>
          <button class="bare" type="button" onclick={() => download(file)}>
            <Icon name="save" />Download
          </button>
        </CodeBox>
        <CodeBox
          title="Run it in CI"
          text="faultline run {(!isMoved && scenario.shippedAs) ||
            fileNameOf(file)} --junit results.xml"
        />
      </div>
    {/if}
  {/if}
</div>

<style>
  h2 {
    display: inline;
    margin-right: 0.5rem;
    font-size: var(--title);
    overflow-wrap: anywhere;
  }
  .say {
    padding: 0.125rem 0.5rem;
    border-radius: 1rem;
    background: var(--soft);
  }
  .head button {
    flex: none;
    width: 7rem;
    height: 2.25rem;
  }
  .pair {
    --row: clamp(0.375rem, 1vh, 0.5625rem);
  }
  .pair > div {
    display: flex;
    flex-direction: column;
    gap: calc(2 * var(--row));
  }
</style>
