<script lang="ts">
  import { useDesk } from '../state/context';
  import type { Snapshot } from '../stream/types';
  import { shortNamesOf, sizeOf } from '../view/expectations';
  import { placeName } from '../view/locality';
  import { stepName } from '../view/run';
  import { movedTo, placesFor, type Scenario } from '../view/scenarios';
  import { capital } from '../view/words';

  /** Shows a scenario before it runs: its steps, its expectations, and the place that it breaks. */
  const { scenario, snapshot }: { scenario: Scenario; snapshot: Snapshot } = $props();
  const desk = useDesk();
  const { faults, tests } = desk;
  let picked = $state.raw('');

  const places = $derived(placesFor(scenario.order, snapshot.nodes));
  const place = $derived(places.includes(picked) ? picked : places[0]);
  const order = $derived(movedTo(scenario.order, place));
  const why = $derived(desk.whyNotHere(scenario));
  const busy = $derived(desk.whyNoFaults !== null || faults.busy || faults.isRunning);
</script>

<div class="row">
  <h2>{scenario.title}</h2>
  <span class="quiet small wide">{sizeOf(order.steps)}</span>
  {#if why === null && !desk.watchOnly}
    <button
      class="go end"
      type="button"
      aria-disabled={busy}
      aria-label="Run {scenario.title}"
      onclick={() => !busy && faults.run(order, () => (tests.chosen = null))}>Run</button
    >
  {/if}
</div>
<p class="quiet">
  {scenario.teaches}
  {#if why !== null}<b>Not possible here: {why}.</b>
  {:else if desk.watchOnly}<b>This page only watches, so it runs no scenario.</b>
  {:else if tests.saved.includes(scenario)}
    The web UI repeats its faults and expectations. A workload or checks run only with “faultline
    run”.
  {/if}
</p>
{#if places.length > 0}
  <div class="chips" role="group" aria-label="Where">
    {#each places as one (one)}
      <button class="chip" type="button" aria-pressed={one === place} onclick={() => (picked = one)}
        >{placeName(one)}</button
      >
    {/each}
  </div>
{/if}
<div class="pair">
  <div>
    <h3 class="cap">Steps</h3>
    <ol>
      {#each order.steps as step, index (index)}<li>
          {index + 1}. {stepName(step, snapshot)}
        </li>{/each}
    </ol>
  </div>
  <div>
    <h3 class="cap">Expectations</h3>
    <ul>
      {#each shortNamesOf(order.expect) as name, index (index)}<li>{capital(name)}</li>{/each}
    </ul>
  </div>
</div>

<style>
  h2 {
    font-size: var(--title);
  }
  p,
  .chips {
    margin-block: 0.375rem 0.75rem;
  }
  li {
    padding: 0.375rem 0;
    border-top: 1px solid var(--line);
  }
</style>
