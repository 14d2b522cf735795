<script lang="ts">
  import { useDesk } from '../../state/context';
  import type { Controls } from '../../state/controls.svelte';
  import { repeat } from '../../state/watch.svelte';
  import { draftOf, type ScenarioDraft } from '../../state/scenario_draft';
  import { seriesOf } from '../../view/by_hand';
  import { timeOfDay } from '../../view/format';
  import { download } from '../../view/scenario_file';
  import type { Scene } from '../../view/scene';
  import { capital, stop } from '../../view/words';
  import ScenarioCard from './ScenarioCard.svelte';

  /** Shows the chosen faults that were made by hand as a scenario, and downloads it when asked. */
  const { scene, controls }: { scene: Scene; controls: Controls } = $props();
  const desk = useDesk();
  const { tests } = desk;
  const kAgainMs = 5_000;
  let isOutdated = $state.raw(false);
  let draft = $state.raw<ScenarioDraft | string | null>(null);

  const { reports: chosen } = $derived(desk.view);
  const series = $derived.by(() => {
    const latest = seriesOf(tests.reports ?? []);
    return (tests.reports ?? [])
      .filter((one) => latest.includes(one) || chosen?.includes(one.id))
      .reverse();
  });
  const ids = $derived(chosen ?? series.slice(-1).map(({ id }) => id));

  // The draft is written anew until it is complete.
  $effect(() => {
    void chosen;
    return repeat(async (signal) => {
      await tests.loadReports();
      if (signal.aborted) return null;
      const next = tests.problem ?? (await draftOf(desk, controls.api, ids, scene.snapshot));
      if (signal.aborted) return null;
      draft = next;
      isOutdated = false;
      if (typeof next === 'string' || !next.isComplete) return kAgainMs;
      if (tests.wantsFile) download(next.scenario);
      tests.wantsFile = false;
      return null;
    });
  });
  $effect(() => () => (tests.wantsFile = false));

  function toggle(id: string): void {
    desk.show({
      reports: series.map((one) => one.id).filter((one) => (one === id) !== ids.includes(one)),
    });
    isOutdated = true;
  }
</script>

{#if series.length > 1}
  <div role="group" aria-labelledby="included">
    <h2 id="included">Incidents to include</h2>
    {#each series as { id, title, started_at_ms: at } (id)}
      <label class="row small">
        <input type="checkbox" checked={ids.includes(id)} onchange={() => toggle(id)} /><span
          class="quiet num"
        >
          {timeOfDay(at)}
        </span>{title}
      </label>
    {/each}
  </div>
{/if}
{#if draft === null}
  <p class="quiet" role="status">Generating the scenario and checking its plan…</p>
{:else if typeof draft === 'string'}
  <p role="alert">There is no scenario to run or save. {stop(capital(draft))}</p>
{:else}
  <ScenarioCard scenario={draft.scenario} {scene}>
    {#if isOutdated}<p class="t did" role="status">Updating the scenario…</p>
    {:else if !draft.isComplete}
      <p class="t did" role="status">
        Expectations are added{tests.wantsFile ? ', and the file is downloaded,' : ''} when the faults
        have ended and the cluster has healed.
      </p>
    {/if}
    {#each draft.warnings as warning (warning)}<p class="t risk">{warning}</p>{/each}
  </ScenarioCard>
{/if}

<style>
  label {
    min-height: 1.625rem;
  }
</style>
