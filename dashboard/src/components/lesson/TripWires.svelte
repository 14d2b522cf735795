<script lang="ts">
  import { useDesk } from '../../state/context';
  import type { Lesson } from '../../state/lesson.svelte';
  import { resultsOf, type CutClient } from '../../view/cut_clients';
  import { count } from '../../view/format';
  import type { Layout } from '../../view/map_layout';
  import { kHopS, type Trip } from '../../view/trip';
  import { crackOf, wiresOf } from '../../view/wires';
  import { hopsOf, type Hop } from '../../view/write';

  /** Draws the way from the counter's clients to its replicas, and lets each write travel on it. */
  interface Props {
    lesson: Lesson;
    trip: Trip;
    layout: Layout;
    em: number;
    /** Where the lines of a partition are. */
    cuts: number[];
  }
  const { lesson, trip, layout, em, cuts }: Props = $props();
  const { followed } = useDesk();
  let width = $state.raw(0);
  let height = $state.raw(0);

  const { clients, write, added, arrivals } = $derived(trip);
  const { results, waiting } = $derived(lesson.clients);
  const middle = (id: number) => layout.middles[followed.order.indexOf(id)] ?? 0;
  const [cut] = $derived(cuts.length === 1 ? cuts : []);
  /** The client of the minority, while its write waits or after that got no answer. */
  const small = $derived(cut === undefined ? undefined : clients.find((one) => !one.isMajority));
  const isSending = $derived(small && waiting[small.node] === 'add');
  const isStopped = $derived(
    small && !isSending && resultsOf(results, small, 'add').at(-1)?.outcome === 'no_answer',
  );

  const wires = $derived.by(() => {
    if (!followed.snapshot) return [];
    const hops = hopsOf(write, small?.side ?? [], followed.snapshot);
    const text = isStopped ? 'stopped here' : '';
    if (small && (isSending || isStopped))
      hops.push({ from: small.node, to: null, answer: 'none', text, delay: '' });
    const apart = hops.filter(({ from, to }) => to === null || middle(from) !== middle(to));
    const [top, floor] = [em / 2, height - 1.6 * em];
    return wiresOf(apart, { middle, cardWidth: layout.cardWidth, top, floor, cut: cut ?? 0, em });
  });
  const isBlocked = ({ from }: Hop) => from === small?.node;
  /** A hop from the gateway to the leaseholder is the second, after that from the client. */
  const startOf = ({ from, to }: Hop) =>
    to === write.leaseholder ? kHopS : (arrivals.get(from) ?? 0);

  /** Returns the line from a client's column up to its node. */
  function lineOf(client: CutClient): string {
    const isLeft = client === clients[0];
    // It stays clear of the hop that leaves the node.
    const goal = client.isMajority ? middle(write.leaseholder ?? client.node) : (cut ?? 0);
    const x = middle(client.node) + (goal < middle(client.node) ? 0.38 : -0.38) * layout.cardWidth;
    const isAbove = isLeft ? x < 0.32 * width : x > 0.68 * width;
    const from = isAbove ? x : (isLeft ? 0.16 : 0.84) * width;
    return `M${from} ${height}v${-em / 2}H${x}V${em / 2}`;
  }
</script>

{#snippet token(d: string, text: string, fromS: number, toS: number)}
  <b
    class="token"
    style:offset-path="path('{d}')"
    style:animation-delay="{fromS}s"
    style:animation-duration="{toS - fromS}s"
  >
    {text}
  </b>
{/snippet}

<div
  class={{ alone: clients.length === 1 }}
  aria-hidden="true"
  data-testid="trip"
  bind:offsetWidth={width}
  bind:offsetHeight={height}
>
  <svg>
    {#if cut !== undefined}<path class="crack" d={crackOf(cut, em / 6, em / 2, height)} />{/if}
    {#each clients as client (client.node)}
      <path class={{ red: client === small && isStopped }} d="{lineOf(client)}m-4 5l4-5 4 5" />
    {/each}
    {#each wires as { d, tip, hop }, index (index)}
      <path
        {d}
        class={{
          dashed: hop.answer !== 'yes' && !isBlocked(hop),
          red: isBlocked(hop) && isStopped,
        }}
      /><path d={tip} />
    {/each}
  </svg>
  {#each wires as { d, hop, label }, index (index)}
    {#if label.text}
      <span class={{ red: isBlocked(hop) }} style:left="{label.x}px" style:top="{label.y}px">
        {label.text}
      </span>
    {/if}
    {#if isBlocked(hop)}
      <b
        class={['stays', { red: isStopped, moves: isSending }]}
        style:offset-path="path('{d}')"
        data-testid="stopped"
      >
        +1
      </b>
    {/if}
  {/each}
  {#key added?.sent_at_ms}
    {#if added}
      {#each clients.filter(({ node }) => node === write.gateway) as client (client.node)}
        {@render token(lineOf(client), '+1', 0, kHopS)}
      {/each}
      {#each wires.filter(({ hop }) => hop.answer !== 'none') as { d, hop } (hop.to)}
        {@render token(
          d,
          hop.to === write.leaseholder ? '+1' : count(added.value),
          startOf(hop),
          arrivals.get(hop.to ?? 0) ?? 0,
        )}
      {/each}
    {/if}
  {/key}
</div>

<style>
  div {
    position: relative;
    pointer-events: none;
    height: clamp(4.5rem, 20vh - 4.25rem, 8rem);
  }
  .alone {
    height: clamp(6rem, 19vh, 10rem);
  }
  svg {
    position: absolute;
    width: 100%;
    height: 100%;
    overflow: visible;
    fill: none;
    stroke: var(--lead);
    stroke-width: 1.5;
    stroke-linejoin: round;
  }
  .dashed {
    stroke-dasharray: 0.25em 0.25em;
  }
  .crack {
    stroke: var(--did);
    stroke-width: 0.22em;
  }
  span {
    position: absolute;
    padding: 0 0.45em;
    color: var(--quiet);
    background: var(--page);
    line-height: 1.1;
    white-space: nowrap;
    translate: -50% -55%;
  }
  .red {
    color: var(--hurt);
    stroke: var(--hurt);
  }
  b {
    position: absolute;
    top: 0;
    left: 0;
    min-width: 2.2em;
    border-radius: 1.1em;
    color: var(--page);
    background: var(--ink);
    line-height: 2.2;
    text-align: center;
    offset-distance: 100%;
    offset-rotate: 0deg;
  }
  .stays {
    offset-distance: calc(100% - 0.9em);
  }
  b.red {
    color: var(--page);
    background: var(--hurt);
  }
  .token {
    visibility: hidden;
  }
  @media (prefers-reduced-motion: no-preference) {
    .token,
    .moves {
      animation: travel 1.2s ease-in-out;
    }
  }
  @keyframes travel {
    from {
      visibility: visible;
      offset-distance: 0%;
    }
  }
  @media (max-width: 700px) {
    div,
    .alone {
      height: 3.5rem;
    }
  }
</style>
