<script lang="ts">
  import type { FaultKind } from '../../api/chaos_api';
  import { useDesk } from '../../state/context';
  import { entryOf } from '../../view/catalogue';
  import { duration } from '../../view/format';
  import { placeName } from '../../view/locality';
  import { disagreementOf, factsOf, nextOf } from '../../view/node_facts';
  import { hasCut, openFaultsOf, stateOf } from '../../view/node_state';
  import { faultName } from '../../view/words';
  import Answer from './Answer.svelte';
  import Mesh from '../operate/Mesh.svelte';
  import NodeSwitch from '../shared/NodeSwitch.svelte';
  import Term from '../shared/Term.svelte';

  /** The five things about a node that are easily confused; or the nodes of a zone. */
  const desk = useDesk();
  const kQuick: FaultKind[] = ['kill', 'restart', 'pause', 'net.isolate'];

  const scene = $derived(desk.scene);
  const snapshot = $derived(scene?.snapshot ?? null);
  const nodes = $derived(
    snapshot?.nodes.filter((node) => desk.view.nodes.includes(node.node_id)) ?? [],
  );
  const node = $derived(nodes.length === 1 ? nodes[0] : undefined);
  const now = $derived(scene?.now ?? 0);
  const facts = $derived(node && snapshot ? factsOf(node, snapshot, now) : []);
  const odd = $derived(node ? disagreementOf(node, facts, now) : null);
  const next = $derived(node ? nextOf(node, now) : '');
  const faults = $derived(node && snapshot ? openFaultsOf(node, snapshot.faults) : []);

  const quick = $derived(kQuick.filter((kind) => desk.chaosd.supports(kind)));
  const begin = (fault: FaultKind = 'kill') => desk.show({ panel: 'break', fault });
</script>

{#if node && snapshot}
  <h2>n{node.node_id}<span class="quiet"> {placeName(node.locality) || node.address}</span></h2>
  <table data-testid="facts">
    <tbody>
      {#each facts as fact (fact.name)}
        <tr>
          <th scope="row"
            >{#if fact.term}<Term term={fact.term} text={fact.name} />{:else}{fact.name}{/if}</th
          >
          <td>
            <b>{fact.value}</b>
            {#if fact.odd}<b class="t risk" title="This source disagrees with the others">≠</b>{/if}
            <small>{fact.source}</small>
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
  {#if odd}
    <Answer title="The sources have disagreed for {duration(odd.sinceMs)}" tone="risk">{odd.text}</Answer>
  {:else if next && node.liveness.state !== 'live'}
    <p>{next}</p>
  {/if}
  {#if node.liveness.disagreement}<p class="t risk">{node.liveness.disagreement}.</p>{/if}
  {#if hasCut(node)}<Mesh {snapshot} />{/if}
  {#if desk.controls}
    {#each faults as fault (fault.id)}
      <button class="go" type="button" onclick={() => desk.controls?.undo(fault)}
        >End “{faultName(fault)}” now</button
      >
    {/each}
    <NodeSwitch id={node.node_id} onlyStart />
    {#if desk.whyNoFaults === null}
      <div class="chips" role="group" aria-label="Faults for n{node.node_id}">
        {#each quick as kind (kind)}
          <button class="chip" type="button" onclick={() => begin(kind)}
            >{entryOf(kind).name}…</button
          >
        {/each}
        <button class="chip" type="button" onclick={() => begin()}>More…</button>
      </div>
    {/if}
  {/if}
{:else if snapshot && nodes.length > 1}
  <h2>{nodes.length} nodes</h2>
  <ul class="lines">
    {#each nodes as one (one.node_id)}
      {const state = $derived(stateOf(one))}
      <li>
        <span>n{one.node_id}</span>
        <button class="chip" type="button" onclick={() => desk.open('node', [one.node_id])}
          >{state.sign} {state.word}<span class="sr-only">: open n{one.node_id}</span></button
        >
      </li>
    {/each}
  </ul>
{:else}
  <p>There is no current data about this node.</p>
{/if}

<style>
  h2 {
    font-size: var(--title);
  }
  h2 span {
    margin-left: 0.6em;
    font-size: var(--small);
    font-weight: 400;
  }
  table {
    width: 100%;
    border-collapse: collapse;
    font-size: var(--small);
    line-height: 1.3;
  }
  th,
  td {
    padding: 0.38em 0;
    border-top: 1px solid var(--line);
    text-align: left;
    vertical-align: top;
  }
  th {
    padding-right: 0.8em;
    color: var(--quiet);
    font-weight: 400;
  }
  small {
    display: block;
    color: var(--quiet);
    font-size: var(--tiny);
  }
  .go {
    height: auto;
    min-height: 2rem;
    white-space: normal;
  }
</style>
