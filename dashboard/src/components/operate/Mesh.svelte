<script lang="ts">
  import type { Snapshot } from '../../stream/types';
  import { hasCut } from '../../view/node_state';

  /** Who reaches whom. In large clusters only the nodes with a lost connection. */
  const { snapshot }: { snapshot: Snapshot } = $props();
  const kNodesMax = 12;

  const nodes = $derived.by(() => {
    const { nodes: all } = snapshot;
    if (all.length <= kNodesMax) return all;
    return all.filter(hasCut).slice(0, kNodesMax);
  });
  const kSign = { connected: '✓', cut: '✕', down: '–', unknown: '?' };
  const kWord = {
    connected: 'reaches',
    cut: 'cannot reach',
    down: 'has lost contact with',
    unknown: 'may reach',
  };
</script>

<h2 class="cap">Latency between nodes in ms, as last reported</h2>
{#if nodes.length === 0}<p class="quiet small">No node reports a link failure.</p>{/if}
<table class="num" data-testid="mesh" hidden={nodes.length === 0}>
  <thead>
    <tr>
      <td></td>
      {#each nodes as { node_id: id } (id)}<th scope="col">n{id}</th>{/each}
    </tr>
  </thead>
  <tbody>
    {#each nodes as from (from.node_id)}
      <tr>
        <th scope="row">n{from.node_id}</th>
        {#each nodes as to (to.node_id)}
          {const link = $derived(from.connectivity.peers.find((peer) => peer.node_id === to.node_id))}
          {#if from === to}<td class="self"></td>
          {:else}
            <td
              class={link?.state}
              title="n{from.node_id} {kWord[link?.state ?? 'unknown']} n{to.node_id}"
            >
              {link?.state === 'connected' && link.latency_ms !== null
                ? link.latency_ms.toFixed(link.latency_ms < 10 ? 1 : 0)
                : kSign[link?.state ?? 'unknown']}
            </td>
          {/if}
        {/each}
      </tr>
    {/each}
  </tbody>
</table>

<style>
  table {
    width: 100%;
    border-spacing: 0.2em;
    font-size: var(--small);
    text-align: center;
    table-layout: fixed;
  }
  th {
    color: var(--quiet);
    font-weight: 600;
  }
  td {
    height: 1.5em;
    border-radius: 0.25em;
    color: var(--quiet);
    background: color-mix(in srgb, var(--line) 45%, var(--page));
  }
  .cut {
    color: var(--card);
    background: var(--did);
    font-weight: 700;
  }
  .self,
  thead td {
    background: none;
  }
</style>
