<script lang="ts">
  import { reportUrl } from '../api/exporter_api';
  import { useDesk } from '../state/context';
  import { lookOf } from '../view/expectations';
  import { plural, since } from '../view/format';
  import { isRunning } from '../view/run';
  import { inOrder, kScenarios, placesFor, type Scenario } from '../view/scenarios';

  /** Lists the scenarios, each with its last result and report. A title chooses the scenario. */
  const desk = useDesk();
  const { tests, cluster } = desk;
  const all = $derived(inOrder([...kScenarios, ...tests.saved], desk.whyNotHere));
  const impossible = $derived(all.filter((one) => desk.whyNotHere(one) !== null));
  const nodes = $derived(cluster.snapshot?.nodes ?? []);
  const running = $derived(cluster.snapshot?.experiments?.find(isRunning));
</script>

{#snippet rows(scenarios: Scenario[])}
  <ul>
    {#each scenarios as one (one.title)}
      {@const report = tests.lastReportOf(one)}
      {@const look = report && lookOf(report)}
      <li class={{ chosen: desk.scenario === one }}>
        <button
          class="bare"
          type="button"
          aria-pressed={desk.scenario === one}
          onclick={() => (tests.chosen = one.order.name)}>{one.title}</button
        >
        <p class="quiet small">
          {#if running?.name === one.order.name}
            <span class="say did">Running, step {running.step} of {running.steps_total}</span>
          {:else if report}
            {#if look}<span class={['say', look.tone]}>{look.sign} {look.word}</span>{/if}
            {since(report.started_at_ms, cluster.serverNow)}
            {#if report.result_note}<br />{report.result_note}{/if}
            <!-- A pass for one zone or region says nothing about the others. -->
            {#if report.headline && placesFor(one.order, nodes).length > 1}
              <br />{report.headline}.
            {/if}
          {:else if tests.reports}No report yet{/if}
        </p>
        {#if report}
          <a
            class="quiet small"
            href=".{reportUrl(report.id, 'html')}"
            target="_blank"
            rel="noopener"
            aria-label="Report of {one.title}">Report</a
          >
        {/if}
      </li>
    {/each}
  </ul>
{/snippet}

<h2 class="cap">Scenarios</h2>
{@render rows(all.filter((one) => !impossible.includes(one)))}
{#if impossible.length > 0}
  <details>
    <summary class="small quiet">Not possible here: {plural(impossible.length, 'scenario')}</summary
    >
    {@render rows(impossible)}
  </details>
{/if}

<style>
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    align-items: center;
    margin-inline: -0.75rem;
    padding: 0.375rem 0.75rem;
    border: 1px solid transparent;
    border-radius: 0.625rem;
  }
  .chosen {
    border-color: var(--edge);
    background: var(--card);
    box-shadow: var(--shadow);
  }
  button.bare {
    justify-content: start;
    height: auto;
    min-height: 1.5rem;
    color: var(--ink);
    font-size: inherit;
    font-weight: 500;
    text-align: left;
    white-space: normal;
  }
  p {
    grid-column: 1;
  }
  a {
    grid-area: 1 / 2 / 3;
    padding: 0.25rem 0 0.25rem 0.5rem;
  }
</style>
