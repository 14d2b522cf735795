<script lang="ts">
  import { useDesk } from '../../state/context';
  import { scenariosOf, shownScenario, whyNotOn } from '../../state/scenario_choice';
  import { lookOf } from '../../view/expectations';
  import { plural, since } from '../../view/format';
  import { isRunning } from '../../view/run';
  import { placesFor, type Scenario } from '../../view/scenarios';

  /** Lists the scenarios, each with its last result. A title chooses the scenario. */
  const desk = useDesk();
  const { tests, cluster } = desk;
  const all = $derived(scenariosOf(desk));
  const shown = $derived(shownScenario(desk)?.title);
  const impossible = $derived(all.filter((one) => whyNotOn(desk, one) !== null));
  const nodes = $derived(cluster.snapshot?.nodes ?? []);
  const running = $derived(cluster.snapshot?.experiments?.find(isRunning));
</script>

{#snippet rows(scenarios: Scenario[])}
  <ul>
    {#each scenarios as one (one.title)}
      {const [report] = $derived(tests.reportsOf(one))}
      {const look = $derived(report && lookOf(report))}
      <li class={{ chosen: shown === one.title }}>
        <button
          class="bare"
          type="button"
          data-testid="scenario-choice"
          aria-pressed={shown === one.title}
          onclick={() => desk.show({ pane: 'scenario', scenario: one.order.name })}
        >
          {one.title}
        </button>
        <p class="quiet small">
          {#if running?.name === one.order.name}
            <span class="say did">Running</span>
          {:else if report?.state === 'running'}<span class="say did">Waiting until healed</span>
          {:else if report}
            {#if look}<span class={['say', look.tone]}>{look.sign} {look.word}</span>{/if}
            {since(report.started_at_ms, cluster.serverNow)}
            {#if report.result_note}<br />{report.result_note}{/if}
            <!-- A pass for one zone or region says nothing about the others. -->
            {#if report.headline && placesFor(one.order, nodes).length > 1}
              <br />{report.headline}.
            {/if}
          {/if}
        </p>
      </li>
    {/each}
  </ul>
{/snippet}

<div class="cap">
  <h2>Scenarios</h2>
  <button
    class="bare"
    type="button"
    aria-pressed={desk.view.pane === 'reports'}
    onclick={() => desk.show({ pane: desk.view.pane === 'reports' ? 'scenario' : 'reports' })}
  >
    All reports
  </button>
</div>
{#if desk.controls && tests.reports?.some((one) => !one.experiment && !one.unplanned)}
  <button
    type="button"
    aria-pressed={desk.view.pane === 'manual'}
    onclick={() => desk.show({ pane: 'manual', reports: null })}
  >
    Manual faults
  </button>
{/if}
{@render rows(all.filter((one) => !impossible.includes(one)))}
{#if impossible.length > 0}
  <details>
    <summary class="small quiet">
      Not possible here: {plural(impossible.length, 'scenario')}
    </summary>
    {@render rows(impossible)}
  </details>
{/if}

<style>
  li {
    position: relative;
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
  li button.bare {
    justify-content: start;
    height: auto;
    min-height: 1.5rem;
    color: var(--ink);
    font-size: inherit;
    font-weight: 500;
    text-align: left;
    white-space: normal;
  }
  /* The whole row chooses its scenario. */
  li button::after {
    content: '';
    position: absolute;
    inset: 0;
  }
</style>
