<script lang="ts">
  import { useDesk } from '../state/context';
  import type { Node, Snapshot } from '../stream/types';
  import { count, kUnknown, since } from '../view/format';
  import { tiersOf } from '../view/grid';
  import { membersOf, stateOf } from '../view/node_state';
  import type { Colour } from '../view/words';

  /** Lists the nodes. A name opens the node's details, and a button asks whether it can stop. */
  const { snapshot, now }: { snapshot: Snapshot; now: number } = $props();
  const desk = useDesk();

  function colourOf(node: Node): Colour {
    const { code, gone, ours, unsure } = stateOf(node);
    if (desk.isOld) return 'plain';
    if (gone) return ours ? 'did' : 'hurt';
    if (unsure) return 'plain';
    return code === 'live' ? 'good' : 'risk';
  }
</script>

<table aria-label="Nodes">
  <thead>
    <tr>
      <th scope="col">Node</th>
      <th scope="col">Zone</th>
      <th scope="col" class="wide">Address</th>
      <th scope="col" class="wide">Version</th>
      <th scope="col" class="status">Status</th>
      <th scope="col" class="number wide">Replicas</th>
      <th scope="col" class="number wide">Leases</th>
      <td></td>
    </tr>
  </thead>
  <tbody>
    {#each membersOf(snapshot.nodes) as node (node.node_id)}
      {@const id = node.node_id}
      {@const { sign, word, gone } = stateOf(node)}
      {@const changed = gone ? node.liveness.since_ms : node.started_at_ms}
      <tr class={{ chosen: desk.view.nodes.includes(id) }}>
        <th scope="row">
          <button
            class="bare name"
            type="button"
            aria-label="Details of n{id}"
            data-testid="row-n{id}"
            onclick={() => desk.open('node', [id])}>n{id}</button
          >
        </th>
        <td>{tiersOf(node.locality).slice(0, 2).join('-') || kUnknown}</td>
        <td class="wide quiet"><code>{node.address}</code></td>
        <td class="wide quiet">{node.version || kUnknown}</td>
        <td>
          <span class={['say', colourOf(node)]}>
            {#if sign}<span aria-hidden="true">{sign}</span>{:else}<i class="dot"></i>{/if}
            {word}
          </span>
          {#if changed && !(gone && node.is_live)}
            <span class="quiet wide">since {since(changed, now)}</span>
          {/if}
        </td>
        <td class="number num wide">{count(node.ranges)}</td>
        <td class="number num wide">{count(node.leader_ranges)}</td>
        <td class="number">
          {#if !desk.isPast && !gone}
            <button class="chip" type="button" onclick={() => desk.open('ask', [id])}
              >Can I stop n{id}?</button
            >
          {/if}
        </td>
      </tr>
    {/each}
  </tbody>
</table>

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
  .status {
    width: 24%;
  }
  tbody tr {
    height: clamp(2.125rem, 4.2vh, 3rem);
    border-top: 1px solid var(--line);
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
