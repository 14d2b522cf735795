<script lang="ts">
  import type { Overview } from '../../api/exporter_api';
  import { useDesk } from '../../state/context';
  import type { Node, Snapshot } from '../../stream/types';
  import { count, duration, kUnknown, plural, since } from '../../view/format';
  import { hasCut, membersOf, stateOf, versionsDiffer } from '../../view/node_state';
  import {
    awaitsRemoval,
    isCounted,
    kAnswerLooks,
    kFewNodes,
    listedNodes,
    zoneOf,
  } from '../../view/operate';
  import type { Colour } from '../../view/words';
  import Icon from '../shared/Icon.svelte';
  import NodeSwitch from '../shared/NodeSwitch.svelte';

  /** Lists the nodes. A name opens the node's details, and its answer asks anew whether it can stop. */
  interface Props {
    snapshot: Snapshot;
    now: number;
    overview: Overview | null;
  }
  const { snapshot, now, overview }: Props = $props();
  const desk = useDesk();
  let filter = $state.raw('');
  let isWhole = $state.raw(false);

  const members = $derived(membersOf(snapshot.nodes));
  const listed = $derived(listedNodes(members, filter));
  const answers = $derived(new Map(overview?.nodes.map((one) => [one.node_id, one])));
  const age = $derived(
    overview && overview.evidence_age_ms !== null
      ? duration(now - overview.at_ms + overview.evidence_age_ms)
      : '',
  );

  function colourOf(node: Node): Colour {
    const { code, gone, ours, unsure } = stateOf(node);
    if (desk.isOld || awaitsRemoval(node)) return 'plain';
    if (gone) return ours ? 'did' : 'hurt';
    if (unsure) return 'plain';
    return code === 'live' && !hasCut(node) ? 'good' : 'risk';
  }
  const hasVersions = $derived(versionsDiffer(snapshot));
</script>

<div>
  {#if members.length > kFewNodes}
    <div class="row small">
      <input
        type="text"
        aria-label="Filter the nodes"
        placeholder="Filter: n3, eu-b, down…"
        bind:value={filter}
      />
      <span class="quiet" role="status">
        {isWhole ? listed.length : Math.min(listed.length, kFewNodes)} of {members.length} nodes
      </span>
      {#if listed.length > kFewNodes}
        <button
          class="bare end"
          type="button"
          aria-expanded={isWhole}
          onclick={() => (isWhole = !isWhole)}
        >
          {isWhole ? 'Show less' : 'Show all'}
        </button>
      {/if}
    </div>
  {/if}
  <table aria-label="Nodes" class={{ many: members.length > 6 }}>
    <thead>
      <tr>
        <th scope="col">Node</th>
        <th scope="col">Zone</th>
        <th scope="col" class="wide">Address</th>
        {#if hasVersions}<th scope="col" class="wide">Version</th>{/if}
        <th scope="col" class="status">Status</th>
        <th scope="col" class="number wide">Replicas</th>
        <th scope="col" class="number wide">Leases</th>
        <th scope="col" class="status">Can stop? <span class="wide">(one at a time)</span></th>
      </tr>
    </thead>
    <tbody>
      {#each isWhole ? listed : listed.slice(0, kFewNodes) as node (node.node_id)}
        {const id = $derived(node.node_id)}
        {const { sign, word, gone, gone_since_ms: went } = $derived(stateOf(node))}
        {const changed = $derived(word === 'Live' ? node.started_at_ms : gone && went)}
        {const colour = $derived(colourOf(node))}
        {const said = $derived(answers.get(id))}
        <tr class={[colour, { gone, chosen: desk.view.nodes.includes(id) }]}>
          <th scope="row">
            <button
              class="bare name"
              type="button"
              aria-label="Details of n{id}"
              data-testid="row-n{id}"
              onclick={() => desk.open('node', [id])}
            >
              n{id}
            </button>
          </th>
          <td>{zoneOf(node) || kUnknown}</td>
          <td class="wide quiet address" title={node.address}><code>{node.address}</code></td>
          {#if hasVersions}<td class="wide quiet version" title={node.version}>
              {node.version || kUnknown}
            </td>{/if}
          <td>
            <span class="say">
              {#if sign}<span aria-hidden="true">{sign}</span>{:else}<i class="dot"></i>{/if}
              {word}
            </span>
            {#if !gone && hasCut(node)}<span class="quiet">with a failed link</span>
            {:else if changed}
              <span class="quiet wide">
                {gone ? '· unavailable ' : ''}since {since(changed, now)}
              </span>
            {/if}
          </td>
          <td class="number num wide">{count(node.ranges)}</td>
          <td class="number num wide">{count(node.leader_ranges)}</td>
          <td>
            {#if !desk.isPast && !gone}
              {const look = $derived(said && kAnswerLooks[said.answer])}
              {const need = $derived(
                said?.ranges ? `(needed by ${plural(said.ranges, 'range')})` : '',
              )}
              <button
                class="bare answer"
                type="button"
                aria-label="Can I stop n{id}? {look?.word ?? 'Ask'} {need}"
                title={said?.reason}
                onclick={() => desk.open('ask', [id])}
              >
                <span class={['say', look?.tone ?? 'plain']}>
                  {#if look}<Icon name={look.icon} />{look.word}{:else}Ask{/if}
                </span>
                {#if need}<span class="wide">{need}</span>{/if}
              </button>
            {:else}
              <NodeSwitch {id} onlyStart />
              {#if !isCounted(node)}<span class="quiet small">Not counted</span>{/if}
            {/if}
          </td>
        </tr>
      {/each}
    </tbody>
  </table>
  <p class="quiet small age" data-testid="evidence-age">
    {#if age}Checked up to {age} ago. Click an answer to refresh it.{/if}
  </p>
</div>

<style>
  table {
    width: calc(100% + 1.5rem);
    margin: 0 -0.75rem;
    border-collapse: collapse;
    white-space: nowrap;
  }
  th,
  td {
    padding: 0 0.75rem;
    text-align: left;
  }
  thead th {
    height: 2rem;
    color: var(--quiet);
    font-size: var(--small);
    font-weight: 400;
  }
  /* Long names give way, and the answers stay in view if the table must scroll all the same. */
  .address,
  .version {
    max-width: 8.5rem;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .address {
    max-width: max(9.5rem, 100vw - 72rem);
  }
  tr > :last-child {
    position: sticky;
    right: calc(-1 * var(--pad));
    background: inherit;
  }
  :where(tr) {
    background: var(--page);
  }
  .status {
    width: 22%;
  }
  tbody tr {
    height: clamp(2.125rem, 4.2vh, 3rem);
    border-top: 1px solid var(--line);
  }
  .many tbody tr {
    height: 1.75rem;
  }
  .age {
    min-height: 1.4em;
    text-align: right;
  }
  button.answer {
    font-size: inherit;
  }
  button.answer:hover {
    text-decoration: underline var(--lead);
  }
  .gone {
    background: var(--soft);
  }
  .gone th {
    box-shadow: inset 3px 0 var(--tone);
  }
  .number {
    text-align: right;
  }
  button.name {
    justify-content: start;
    min-width: 1.5rem;
    color: var(--ink);
    font-size: inherit;
    font-weight: 600;
    text-decoration: underline var(--lead);
    text-underline-offset: 0.2em;
  }
  .dot {
    background: currentColor;
  }
  .chosen {
    background: color-mix(in srgb, var(--line) 45%, var(--page));
  }
  .chosen th {
    box-shadow: inset 3px 0 var(--ink);
  }
  @media (max-width: 700px) {
    th + *,
    td + td {
      padding-left: 0;
    }
  }
</style>
