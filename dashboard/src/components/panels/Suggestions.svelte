<script lang="ts">
  import { useDesk } from '../../state/context';
  import type { FaultKind } from '../../api/chaos_api';
  import { lengthOf } from '../../view/expectations';
  import { duration } from '../../view/format';
  import { scenariosOf, whyNotOn } from '../../state/scenario_choice';

  /** Where to begin, for a reader who has never broken anything. Each opens its plan first. */
  const desk = useDesk();
  const kTries: { kind: FaultKind; name: string; then: string }[] = [
    { kind: 'kill', name: 'Kill a node', then: 'its leases move' },
    { kind: 'net.isolate', name: 'Isolate a node', then: 'it keeps running' },
    { kind: 'pause', name: 'Pause a node', then: 'it looks alive' },
  ];
  const possible = $derived(kTries.filter(({ kind }) => desk.chaosd.supports(kind)));

  const kScenariosMax = 4;
  const scenarios = $derived(
    scenariosOf(desk)
      .filter((one) => whyNotOn(desk, one) === null)
      .slice(0, kScenariosMax),
  );

  function begin(kind: FaultKind): void {
    const up = desk.scene?.snapshot.nodes.filter((node) => !node.status?.gone) ?? [];
    const node = up[1] ?? up[0];
    desk.show({ panel: 'break', fault: kind, nodes: node ? [node.node_id] : [] });
  }
</script>

{#if desk.controls && !desk.showsLesson && desk.whyNoFaults === null && possible.length > 0}
  <section>
    <h2 class="cap">Things to try</h2>
    {#if desk.hasLesson}
      <button type="button" onclick={() => desk.openLesson()}>Take the lesson</button>
    {/if}
    {#each possible as one (one.kind)}
      <button type="button" onclick={() => begin(one.kind)}
        >{one.name}<span class="quiet">{one.then}</span></button
      >
    {/each}
    {#if scenarios.length > 0}
      <h2 class="cap">Or run a scenario</h2>
      {#each scenarios as one (one.title)}
        <button type="button" onclick={() => desk.show({ tab: 'tests', scenario: one.order.name })}
          >{one.title}<span class="quiet">{duration(lengthOf(one.order.steps) * 1_000)}</span
          ></button
        >
      {/each}
    {/if}
  </section>
{/if}

<style>
  button {
    justify-content: space-between;
    gap: 1em;
  }
  span {
    overflow: hidden;
    font-weight: 400;
    text-overflow: ellipsis;
  }
</style>
