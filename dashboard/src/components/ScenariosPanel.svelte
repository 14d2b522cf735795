<script lang="ts">
  import { useDesk } from '../state/context';
  import { shortNamesOf, sizeOf } from '../view/expectations';
  import { plural } from '../view/format';
  import { inOrder, kScenarios, whyNotHere, type Scenario } from '../view/scenarios';

  /** The scenarios that ship with Faultline, and those that chaosd knows. */
  const desk = useDesk();
  const { faults } = desk;
  let saved = $state.raw<Scenario[]>([]);

  async function load(): Promise<void> {
    const known = await faults.api.experiments();
    if (!known.ok) return;
    const records = await Promise.all(
      known.value.experiments.slice(-10).map((one) => faults.api.experiment(one.id)),
    );
    const shipped = new Set(kScenarios.map((one) => one.order.name));
    const byName = new Map<string, Scenario>();
    for (const record of records) {
      const order = record.ok ? record.value.definition : null;
      if (order && !shipped.has(order.name))
        byName.set(order.name, { title: order.name, teaches: order.hypothesis ?? '', order });
    }
    saved = [...byName.values()];
  }
  $effect(() => void load());

  const impossible = $derived(
    kScenarios.filter((one) => whyNotHere(one, faults.capabilities) !== null),
  );
  const busy = $derived(desk.whyNoFaults !== null || faults.busy || faults.isRunning);
</script>

{#snippet cards(all: Scenario[])}
  <ul>
    {#each inOrder(all, faults.capabilities) as one (one.title)}
      {@const why = whyNotHere(one, faults.capabilities)}
      <li>
        <b>{one.title}</b>
        {#if why === null}
          <button
            class="chip"
            type="button"
            aria-disabled={busy}
            aria-label="Run {one.title}"
            onclick={() => !busy && faults.run(one.order, () => desk.openTab('cluster'))}
            >Run</button
          >
        {/if}
        {#if one.teaches}<p class="small">{one.teaches}</p>{/if}
        <p class="quiet small">
          {why === null
            ? [sizeOf(one.order.steps), ...shortNamesOf(one.order.expect)].join(' · ')
            : `Not possible here: ${why}`}
        </p>
      </li>
    {/each}
  </ul>
{/snippet}

<h2 class="cap">Scenarios</h2>
{@render cards(kScenarios.filter((one) => !impossible.includes(one)))}
{#if saved.length > 0}
  <h2 class="cap">Run before</h2>
  <p class="quiet small">
    The web UI repeats their faults and expectations. A workload or checks run only with “faultline
    run”.
  </p>
  {@render cards(saved)}
{/if}
{#if impossible.length > 0}
  <details>
    <summary class="small quiet">Not possible here: {plural(impossible.length, 'scenario')}</summary
    >
    {@render cards(impossible)}
  </details>
{/if}

<style>
  li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 0.2em 0.6em;
    align-items: center;
    padding: 0.6em 0;
    border-top: 1px solid var(--line);
    line-height: 1.3;
  }
  p {
    grid-column: 1 / -1;
  }
</style>
