<script lang="ts">
  import { useDesk } from '../../state/context';
  import { count } from '../../view/format';
  import type { Layout } from '../../view/map_layout';
  import { wiresOf } from '../../view/wires';
  import { capital, stop } from '../../view/words';
  import { hopsOf, roleOf } from '../../view/write';
  import MapCount from './MapCount.svelte';

  /** Draws the path of one write under the cards: each node's role, the arrows and the count. */
  interface Props {
    layout: Layout;
    em: number;
    /** Where the lines of a network cut are. */
    cuts: number[];
  }
  const { layout, em, cuts }: Props = $props();
  const desk = useDesk();
  const { snapshot, ranges, order, table, range, writes } = $derived(desk.followed);

  const partition = $derived(snapshot?.judgement?.partition);
  const isApart = $derived(cuts.length !== 1);
  const middle = (id: number) => layout.middles[order.indexOf(id)] ?? 0;
  const wires = $derived.by(() => {
    if (!snapshot || layout.isWrapped) return [];
    const beyond = cuts.length === 1 ? writes.flatMap((write) => write.reach) : [];
    const hops = writes.flatMap((write) => hopsOf(write, beyond, snapshot));
    const [top, floor] = [2.15 * em, layout.footHeight - 3.1 * em];
    return wiresOf(hops, {
      middle,
      cardWidth: layout.cardWidth,
      top,
      floor,
      cut: cuts[0] ?? 0,
      em,
    });
  });
  const whyNoPath = $derived(
    table
      ? `With ${count(ranges?.total ?? null)} ranges, the path of a single write is not drawn.`
      : stop(capital(ranges?.reason || 'the location of the ranges is not known yet')),
  );
  const caveat = $derived(
    `The path follows from where the replicas are; it is not traced.${
      snapshot?.judgement?.clients.source === 'probe'
        ? ' The clients above are Faultline’s test writes, which go to a separate table.'
        : ''
    }`,
  );
</script>

{#if range && table}
  {#if !layout.isWrapped}
    <svg aria-hidden="true" data-testid="wires">
      {#each wires as { d, tip, hop }, index (index)}
        <g class={{ slowed: hop.delay }}>
          <path {d} class={{ dashed: hop.answer !== 'yes' }} /><path d={tip} />
        </g>
      {/each}
    </svg>
    {#each order as id (id)}
      {const role = $derived(roleOf(id, range, writes)[layout.isDense ? 1 : 0])}
      {#if role}
        <p class="role" style:left="{middle(id)}px" data-testid="role-n{id}">
          <span class="sr-only">n{id}:</span>
          {role}
        </p>
      {/if}
    {/each}
    {#each wires as { hop, label }, index (index)}
      {#if label.text}
        <span
          class={['label', { slowed: hop.delay }]}
          style:left="{label.x}px"
          style:top="{label.y}px"
          aria-hidden="true"
          data-testid="hop"
        >
          {label.text}
        </span>
      {/if}
    {/each}
  {/if}
  <div class={['counts', { wrapped: layout.isWrapped }]} title={caveat}>
    {#if partition?.evidence}
      <p class={['evidence', partition.stale_reads ? 'hurt t' : 'quiet']} data-testid="stale-reads">
        {partition.evidence}
      </p>
    {/if}
    {#each writes as write, index (index)}<MapCount {write} table={table.short} {isApart} />{/each}
  </div>
{:else}
  <p class="why quiet">{whyNoPath}</p>
{/if}

<style>
  svg {
    position: absolute;
    width: 100%;
    height: 100%;
    overflow: visible;
    fill: none;
    stroke: var(--lead);
    stroke-width: 0.1em;
    stroke-linejoin: round;
  }
  .dashed {
    stroke-dasharray: 0.25em 0.25em;
  }
  g.slowed {
    stroke: var(--did);
    stroke-width: 0.14em;
  }
  .role,
  .label {
    position: absolute;
    white-space: nowrap;
  }
  .role {
    top: 0.45em;
    font-weight: 500;
    translate: -50%;
  }
  .label {
    padding: 0 0.45em;
    color: var(--quiet);
    background: var(--page);
    line-height: 1.1;
    translate: -50% -55%;
  }
  .label.slowed {
    color: var(--did);
    font-weight: 600;
  }
  .counts {
    position: absolute;
    inset: auto 0 0;
    display: flex;
    align-items: center;
    gap: 1.5em;
    height: 2.4em;
  }
  .counts:not(.wrapped) .evidence {
    flex: 0 0 9em;
    line-height: 1.1;
  }
  .wrapped .evidence {
    order: 1;
  }
  .wrapped {
    position: static;
    flex-direction: column;
    align-items: flex-start;
    gap: 0.4em;
    height: auto;
  }
  .why {
    margin: auto;
  }
</style>
