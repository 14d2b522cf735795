<script lang="ts">
  import { useDesk } from '../state/context';
  import type { Node, Snapshot } from '../stream/types';
  import { count } from '../view/format';
  import type { Layout } from '../view/map_layout';
  import { cardStateOf, hindranceOf, sumOf, toneOf } from '../view/node_card';
  import { versionsDiffer } from '../view/node_state';
  import Icon from './Icon.svelte';
  import Square from './Square.svelte';

  /** Draws the card of a node: its state, and a square for each of its replicas. */
  interface Props {
    node: Node;
    snapshot: Snapshot;
    zone: string;
    layout: Layout;
    /** Whether the node's menu is open; null if the node has no menu. */
    expanded: boolean | null;
    onclick: (event: MouseEvent) => void;
  }
  const { node, snapshot, zone, layout, expanded, onclick }: Props = $props();
  const { followed } = useDesk();
  const kShortWords: Record<string, string> = { 'Catching up': 'Behind', Restarted: 'Done' };

  const id = $derived(node.node_id);
  const tone = $derived(toneOf(node, snapshot));
  const holding = $derived(followed.squares?.nodes.get(id));
  const status = $derived(cardStateOf(node, holding));
  const sum = $derived(holding && sumOf(holding));
  const hindrance = $derived(hindranceOf(node, snapshot));
  const { isDense } = $derived(layout);
  const isLive = $derived(status.word === 'Live');
  const isOff = $derived(tone !== 'good' && (status.gone || status.unsure));
  const version = $derived(versionsDiffer(snapshot) ? node.version.split('-')[0] : '');
  /** What stands beside the number of replicas: the most urgent of these. */
  const extra = $derived.by((): [text: string, tone: string] | null => {
    if (holding?.stuck) return [`${count(holding.stuck)} wait`, 'hurt'];
    if (hindrance) return [hindrance, 'did'];
    if (holding?.rebuilt) return [`+${count(holding.rebuilt)}`, 'good'];
    return version ? [version, 'plain'] : null;
  });
</script>

{#snippet word()}
  <span data-testid="word">{(isDense && kShortWords[status.word]) || status.word}</span>
{/snippet}

<button
  type="button"
  id="node-{id}"
  class={[
    tone,
    {
      dense: isDense,
      wrapped: layout.isWrapped,
      off: isOff,
      hindered: hindrance,
      unsure: status.unsure && tone !== 'did',
      empty: holding?.replicas === 0,
    },
  ]}
  title="n{id}{zone && ` in ${zone}`}. {status.word}: {status.meaning}."
  data-node={id}
  data-testid="row-n{id}"
  aria-haspopup={expanded === null ? undefined : 'dialog'}
  aria-expanded={expanded}
  {onclick}
>
  <span class="top">
    <b>n{id}</b>
    {#if !isDense}<span class={['zone', { spare: !isLive }]}>{zone}</span>{/if}
    <span class="say end">
      {#if isOff}<Icon
          name={status.unsure ? 'unsure' : status.code === 'paused' ? 'pause' : 'no'}
        />
      {:else if tone === 'good'}<i class="dot"></i>{/if}
      {#if !isDense}{@render word()}{/if}
    </span>
  </span>
  <span class="squares" data-testid="squares">
    {#each holding?.squares ?? [] as square, index (index)}
      <Square {...square} />
    {/each}
  </span>
  <span class="sum">
    {#if isDense}<b class={['t', { 'sr-only': isLive }]}>{@render word()}</b>{/if}
    <span
      class={['amount', { t: isOff, 'sr-only': isDense && isLive && hindrance }]}
      data-testid="replicas"
      >{isDense || (extra && extra[0].length > 4) ? sum?.short : sum?.text}</span
    >
    {#if extra && (isLive || !isDense)}<b class={['extra t', extra[1]]}>{extra[0]}</b>{/if}
  </span>
</button>

<style>
  button {
    flex-direction: column;
    align-items: stretch;
    gap: 0.65em;
    width: 100%;
    height: auto;
    /* The border is part of the padding that the layout has planned. */
    padding: 0.75em calc(var(--card-padding) - 1px);
    border-radius: 0.9em;
    color: var(--quiet);
    box-shadow: var(--shadow);
    font-size: 1em;
    font-weight: 400;
    text-align: left;
  }
  .hindered {
    border-color: var(--did);
  }
  .off {
    --copy: color-mix(in srgb, var(--tone) 28%, var(--card));
    border-color: var(--tone);
    background: var(--soft);
    box-shadow: none;
  }
  .empty {
    background: none;
  }
  .unsure {
    border-style: dashed;
  }
  [aria-expanded='true'] {
    border-color: var(--ink);
    box-shadow: 0 0 0 1px var(--ink);
  }
  .top,
  .sum {
    display: flex;
    align-items: center;
    gap: 0.4em;
    height: 1.45em;
  }
  .top > b {
    color: var(--ink);
    font-size: 1.15em;
  }
  .off .top > b {
    color: var(--tone);
  }
  .zone,
  .amount,
  .extra {
    min-width: 0;
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* In a narrow card, a state other than Live needs the room of the zone. */
  .top {
    container-type: inline-size;
  }
  @container (max-width: 9.8em) {
    .spare {
      display: none;
    }
  }
  .say {
    gap: 0.3em;
  }
  .say :global(.i) {
    width: 0.92em;
    height: 0.92em;
    stroke-width: 2.2;
  }
  .squares {
    display: grid;
    grid-template-columns: repeat(var(--columns), var(--stride));
    grid-auto-rows: var(--pitch);
    justify-content: center;
    height: var(--squares-height);
    margin-right: calc(var(--square) - var(--stride));
  }
  .extra {
    flex: none;
    margin-left: auto;
  }
  .extra.plain {
    font-weight: 400;
  }
  .dense {
    gap: 0.5em;
    border-radius: 0.75em;
  }
  .dense .top {
    gap: 0;
  }
  .dense .sum {
    flex-direction: column;
    align-items: flex-start;
    gap: 0;
    height: 2.8em;
  }
  .dense .sum > b {
    max-width: 100%;
    margin-left: 0;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .dense.hindered .extra {
    white-space: normal;
  }
  .wrapped {
    gap: 0.3em;
    padding-block: 0.45em;
    border-radius: 0.8em;
    font-size: var(--tiny);
  }
</style>
