<script lang="ts">
  import { useDesk } from '../../state/context';
  import type { Node, Snapshot } from '../../stream/types';
  import { count } from '../../view/format';
  import type { Layout } from '../../view/map_layout';
  import { amountOf, containerOf, hindranceOf, toneOf } from '../../view/node_card';
  import { stateOf, versionsDiffer } from '../../view/node_state';
  import { later } from '../later.svelte';
  import Icon from '../shared/Icon.svelte';
  import NodeSwitch from '../shared/NodeSwitch.svelte';
  import Square from '../shared/Square.svelte';

  /** Draws the card of a node: its state, a square for each replica, its counts and its button. */
  interface Props {
    node: Node;
    snapshot: Snapshot;
    zone: string;
    layout: Layout;
    /** Whether the node's menu is open; null if the node has no menu. */
    expanded: boolean | null;
    /** Whether it is the target of a fault; null while no target is being chosen. */
    picked: boolean | null;
    onclick: (event: MouseEvent) => void;
  }
  const { node, snapshot, zone, layout, expanded, picked, onclick }: Props = $props();
  const desk = useDesk();
  const { followed } = desk;
  const kShortWords: Record<string, string> = {
    'Catching up': 'Behind',
    Restarted: 'Done',
    Unresponsive: 'No reply',
  };

  const id = $derived(node.node_id);
  const tone = $derived(toneOf(node, snapshot));
  const holding = $derived(followed.squares?.nodes.get(id));
  const status = $derived(stateOf(node));
  const replicas = $derived(node.ranges ?? holding?.replicas ?? null);
  const container = $derived(containerOf(node));
  const hindrance = $derived(hindranceOf(node, snapshot));
  const { isDense } = $derived(layout);
  const isLive = $derived(status.word === 'Live');
  // "Unresponsive" does not fit beside the name even on a wide card.
  const isShort = $derived(isDense || status.code === 'silent');
  const isOff = $derived(tone !== 'good' && (status.gone || status.unsure));
  const version = $derived(versionsDiffer(snapshot) ? node.version.split('-')[0] : '');
  /** While the lesson draws the counter, the other replicas fade and show nothing. */
  const trip = $derived(desk.lesson?.trip);
  const disc = $derived(trip?.discs.get(id));
  const does = $derived(
    picked !== null
      ? 'choose as the target'
      : expanded === null
        ? 'details'
        : 'other faults and details',
  );
  /** What stands beside the number of replicas: the most urgent of these. */
  const extra = $derived.by((): [text: string, tone: string] | null => {
    if (holding?.stuck) return [`✕ ${count(holding.stuck)}`, 'hurt'];
    if (hindrance) return [hindrance, 'did'];
    if (holding?.rebuilt && !trip) return [`${count(holding.rebuilt)} new`, 'good'];
    return version ? [version, 'plain'] : null;
  });
</script>

{#snippet word()}
  <span data-testid="word">{(isShort && kShortWords[status.word]) || status.word}</span>
{/snippet}
{#snippet remark()}
  {#if extra}<b class={['extra t', extra[1]]}>{extra[0]}</b>{/if}
{/snippet}

<div
  role="group"
  aria-label="n{id}"
  class={[
    'card',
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
>
  <button
    type="button"
    class="more"
    id="node-{id}"
    aria-label="n{id}, {status.word}: {does}"
    aria-pressed={picked}
    aria-haspopup={expanded === null ? undefined : 'dialog'}
    aria-expanded={expanded}
    {onclick}
  >
    {#if expanded !== null && !isDense}<Icon name="more" />{/if}
  </button>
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
  <span class={['squares', { faded: trip }]} data-testid="squares">
    {#each holding?.squares.filter(({ fill }) => !trip || fill !== 'new') ?? [] as square, index (index)}
      <Square {...trip ? { fill: 'copy' } : square} />
    {/each}
    {#if disc && later.parts}<later.parts.Disc {disc} />{/if}
  </span>
  <span class="sum">
    <span class="line">
      <span class="amount" data-testid="replicas">
        {isDense || (extra && (layout.isWrapped || extra[0].length > 5))
          ? `${count(replicas)} repl.`
          : amountOf(replicas, 'replica')}
      </span>
      {#if !isDense}{@render remark()}{/if}
    </span>
    <span class="line">
      <span class="amount" data-testid="leases">{amountOf(node.leader_ranges, 'lease')}</span>
      {#if isDense}<b class={['t', { 'sr-only': isLive }]}>{@render word()}</b>{/if}
      {#if container}<code class="extra t" data-testid="container">{container}</code>
      {:else if isDense}{@render remark()}{/if}
    </span>
  </span>
  <NodeSwitch {id} />
</div>

<style>
  .card {
    position: relative;
    display: flex;
    flex-direction: column;
    gap: 0.45em;
    /* The border is part of the padding that the layout has planned. */
    padding: 0.7em calc(var(--card-padding) - 1px);
    border: 1px solid var(--edge);
    border-radius: 0.9em;
    color: var(--quiet);
    background: var(--card);
    box-shadow: var(--shadow);
    white-space: nowrap;
  }
  /* A click anywhere on the card opens its menu, except on Stop or Start. */
  .more {
    position: absolute;
    inset: -1px;
    z-index: 1;
    align-items: end;
    justify-content: end;
    height: auto;
    padding: 1em var(--card-padding);
    border-color: transparent;
    border-radius: inherit;
    color: inherit;
    background: none;
  }
  .more:hover {
    border-color: var(--lead);
  }
  .card > :global(.switch) {
    z-index: 1;
    align-self: start;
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
  .more[aria-pressed='true'] {
    border-color: var(--did);
    box-shadow:
      0 0 0 1.5px var(--did),
      0 0 0 5px var(--did-bar);
  }
  .top,
  .line {
    display: flex;
    align-items: center;
    gap: 0.4em;
    height: 1.35em;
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
  .faded > :global(i) {
    opacity: 0.25;
  }
  .squares {
    position: relative;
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
  code {
    font-size: 0.9em;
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
    height: 5.2em;
    overflow: hidden;
    font-size: var(--tiny);
    line-height: 1.3;
  }
  .dense .line {
    display: grid;
    gap: 0;
    height: auto;
  }
  .dense > :global(button.switch) {
    width: 100%;
    padding: 0;
    font-size: var(--tiny);
  }
  .dense .line > * {
    max-width: 100%;
    margin-left: 0;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .dense.hindered .extra {
    white-space: normal;
  }
  /* A phone needs the room for the counter's clients. */
  .wrapped .faded:not(:has(:global(b))) {
    height: 1.2em;
  }
  .wrapped .faded > :global(i) {
    display: none;
  }
  .wrapped {
    --switch-height: 2rem;
    gap: 0.3em;
    padding-block: 0.45em;
    border-radius: 0.8em;
    font-size: var(--tiny);
  }
</style>
