<script lang="ts">
  import { useDesk } from '../state/context';
  import type { Node, Snapshot } from '../stream/types';
  import { clientsAt, roleOf } from '../view/map';
  import { stateOf, versionsDiffer } from '../view/node_state';
  import Drum from './Drum.svelte';

  /** Draws a node on the map, with its clients and its role in the write that the map follows. */
  interface Props {
    node: Node;
    snapshot: Snapshot;
    /** `dense` is too narrow for whole words. `turned` puts each node in its own row. */
    shape: 'wide' | 'dense' | 'turned';
    /** Whether the node's menu is open; null if the node has no menu. */
    expanded: boolean | null;
    onclick: (event: MouseEvent) => void;
  }
  const { node, snapshot, shape, expanded, onclick }: Props = $props();
  const { followed } = useDesk();

  const id = $derived(node.node_id);
  const status = $derived(stateOf(node));
  const clients = $derived(clientsAt(node, snapshot, followed.writes));
  const role = $derived(roleOf(id, followed.range, followed.writes));
  const kShortWords: Record<string, string> = { 'Catching up': 'Behind', Restarted: 'Done' };
  const word = $derived((shape === 'dense' && kShortWords[status.word]) || status.word);
  const isOff = $derived(status.gone && status.code !== 'cut_off');
</script>

<div class={['post', shape]}>
  <p class={['clients', clients.state]} data-clients={id} data-testid="clients-n{id}">
    <span class="who">
      <svg viewBox="0 0 30 20" aria-hidden="true">
        <circle cx="15" cy="5" r="4" /><circle cx="5" cy="8" r="2.8" />
        <circle cx="25" cy="8" r="2.8" />
        <path d="M8 19v-2a7 7 0 0 1 14 0v2zM0 19v-2a5 5 0 0 1 7-4v6zM30 19v-2a5 5 0 0 0-7-4v6z" />
      </svg>
      <span class={{ 'sr-only': shape === 'dense' }}
        >clients<span class="sr-only"> of n{id}</span>{#if clients.latency}<span class="ms"
            >, {clients.latency}</span
          >{/if}</span
      >
    </span>
    <span class="outcome">{shape === 'dense' ? clients.short : clients.text}</span>
  </p>
  <button
    type="button"
    id="node-{id}"
    class={{
      ours: status.ours,
      off: isOff,
      unsure: status.unsure,
      behind: status.stage === 'catching_up',
    }}
    data-node={id}
    data-testid="row-n{id}"
    aria-haspopup={expanded === null ? undefined : 'dialog'}
    aria-expanded={expanded}
    {onclick}
  >
    <span class="plate" title="{status.word}: {status.meaning}">
      <b>n{id}</b>
      <span
        >{#if shape !== 'dense'}<span aria-hidden="true">{status.sign}</span>{/if}
        <span data-testid="word">{word}</span></span
      >
      {#if expanded !== null && shape === 'wide'}<i aria-hidden="true">▾</i>{/if}
    </span>
    {#if versionsDiffer(snapshot)}
      <span class="version quiet" title={node.version}
        >{(shape === 'dense' ? node.version.split('-')[0] : node.version) || '–'}</span
      >
    {/if}
    <span class="holds" data-testid="role">
      {#if role.drum}
        <Drum kind={role.drum} name={shape === 'wide' ? (followed.table?.short ?? '') : ''} />
      {/if}
      {#if shape === 'dense'}
        {#if role.drum}<span>{role.drum === 'lease' ? 'leads' : 'copy'}</span>{/if}
      {:else}
        <span class="role"
          ><b>{role.drum === 'lease' && shape === 'wide' ? '★ ' : ''}{role.name}</b>
          <span class="quiet">{role.gloss}</span></span
        >
      {/if}
    </span>
  </button>
</div>

<style>
  .post {
    flex: 1 1 0;
    display: flex;
    flex-direction: column;
    align-items: center;
    gap: 1.6em;
    min-width: 0;
    white-space: nowrap;
  }
  .clients {
    position: relative;
    display: grid;
    justify-items: center;
    align-content: start;
    gap: 0.1em;
  }
  .who {
    display: flex;
    align-items: center;
    gap: 0.35em;
    height: 1.35em;
    color: var(--quiet);
  }
  svg {
    width: 2em;
    height: 1.33em;
    fill: var(--lead);
  }
  .outcome {
    padding: 0 0.35em;
    border-radius: 0.35em;
  }
  .hurt {
    --tone: var(--hurt);
  }
  .did {
    --tone: var(--did);
  }
  :is(.hurt, .did) svg {
    fill: var(--tone);
  }
  :is(.hurt, .did) .outcome {
    color: var(--card);
    background: var(--tone);
    font-weight: 700;
  }
  .away {
    color: var(--quiet);
  }
  .away svg {
    fill: var(--faint);
  }
  button {
    display: flex;
    flex-direction: column;
    width: 100%;
    max-width: 13em;
    padding: 0;
    overflow: hidden;
    border: 0.12em solid var(--lead);
    background: var(--card);
    font: 400 1em/1.2 var(--sans);
  }
  button:hover,
  button[aria-expanded='true'] {
    box-shadow: 0 0 0 0.12em var(--ink);
  }
  .unsure,
  .off:not(.ours) {
    border-style: dashed;
  }
  .plate {
    display: flex;
    align-items: baseline;
    gap: 0.45em;
    width: 100%;
    padding: 0.2em 0.5em;
    border-bottom: 1px solid var(--line);
  }
  .plate b {
    font-size: var(--text);
  }
  i {
    margin-left: auto;
    font-style: normal;
  }
  .version {
    width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .behind .plate {
    background: var(--risk-soft);
  }
  .ours {
    border-color: var(--did);
  }
  .ours .plate {
    color: var(--card);
    background: var(--did);
    font-weight: 700;
  }
  .ours.off {
    background: var(--did-soft);
  }
  .holds {
    display: flex;
    flex-direction: column;
    align-items: center;
    justify-content: flex-end;
    gap: 0.1em;
    width: 100%;
    height: 5.4em;
    padding-bottom: 0.25em;
  }
  .role > * {
    display: block;
  }
  .dense .plate {
    flex-direction: column;
    align-items: center;
    gap: 0;
    padding-inline: 0;
    font-weight: 400;
  }
  .dense .holds {
    justify-content: center;
    height: 4em;
  }
  .dense .outcome {
    padding: 0 0.15em;
  }
  .turned {
    flex: none;
    flex-direction: row;
  }
  .turned .clients {
    flex: 0 0 max(5.8em, 38%);
    margin-top: 1.3em;
    text-align: center;
    white-space: normal;
  }
  .turned button {
    max-width: none;
  }
  .turned .holds {
    flex-direction: row;
    justify-content: flex-start;
    gap: 0.4em;
    height: 3em;
    padding: 0 0.4em;
    text-align: left;
  }
  .turned .ms,
  :global(.wall) .ms {
    display: none;
  }
  /* The latency is the only thing that keeps changing on a quiet cluster. */
  @media (prefers-reduced-motion: reduce) {
    .ms {
      display: none;
    }
  }
</style>
