<script lang="ts">
  import { untrack } from 'svelte';
  import type { FaultKind } from '../api/chaos_api';
  import { useDesk } from '../state/context';
  import { ImpactWatch } from '../state/impact_watch.svelte';
  import { durationChoices } from '../view/catalogue';
  import { duration } from '../view/format';
  import { kNoMarks, marksOf } from '../view/marks';
  import { openFaultsOf } from '../view/node_state';
  import type { Place } from '../view/places';
  import { planWords } from '../view/plan';
  import { faultName, groupsOf } from '../view/words';

  /** The menu that kills, pauses or cuts off a node or a region. It shows the plan first. */
  interface Props {
    place: Place;
    /** The button on the map that opened the menu. It gets the focus back. */
    anchor: HTMLElement;
    close: () => void;
  }
  const { place, anchor, close }: Props = $props();
  const desk = useDesk();
  const { faults, cluster } = desk;
  const { name, nodes } = untrack(() => place);
  const kWanted = { kill: 'Kill', pause: 'Pause', 'net.partition': 'Cut off' } as const;

  const kinds = $derived(
    (Object.keys(kWanted) as (keyof typeof kWanted)[]).filter(
      (kind) =>
        faults.supports(kind) &&
        (kind !== 'net.partition' || nodes.length < desk.followed.order.length),
    ),
  );
  const { draft } = $derived(faults);
  const open = $derived.by(() => {
    const { nodes: all = [], faults: known = [] } = cluster.snapshot ?? {};
    const own = all.filter((node) => nodes.includes(node.node_id));
    return groupsOf(own.flatMap((node) => openFaultsOf(node, known)));
  });
  const canBreak = $derived(open.length === 0 && desk.whyNoFaults === null);
  const watch = new ImpactWatch(desk.exporter, () =>
    canBreak
      ? { nodes, forecast: true, ...(draft.kind === 'net.partition' && { from: [] }) }
      : null,
  );
  const words = $derived(planWords(faults.planned, draft, watch.impact?.tables ?? []));
  const title = $derived(`${kWanted[draft.kind as keyof typeof kWanted]} ${name}`);

  function choose(kind: FaultKind): void {
    const allowed = durationChoices(faults.capabilities?.max_duration_s ?? Infinity);
    const durationS = allowed.includes(30) ? 30 : (allowed[0] as number);
    faults.leave();
    faults.change({ kind, nodes, role: null, peers: [], fields: {}, durationS });
  }
  untrack(() => choose((nodes.length > 1 ? kinds.at(-1) : kinds[0]) ?? 'kill'));
  $effect(() => desk.mark(marksOf(watch.impact)));
  $effect(() => () => {
    desk.mark(kNoMarks);
    faults.leave();
  });

  function leave(): void {
    anchor.focus();
    close();
  }

  async function inject(): Promise<void> {
    if (!words.ready || faults.busy) return;
    // Keep following the current table, which the fault could otherwise change.
    desk.show({ follow: desk.followed.table?.name ?? null });
    await faults.inject(title, () => {
      faults.change({ nodes: [] });
      leave();
    });
  }

  function onkeydown(event: KeyboardEvent): void {
    if (event.key !== 'Escape') return;
    event.stopPropagation();
    leave();
  }

  let menu = $state.raw<HTMLElement>();
  function outside({ target }: Event): void {
    const isOurs = (one?: Element) => one?.contains(target as Element);
    if (!isOurs(menu) && !isOurs(anchor) && !faults.question) close();
  }

  /** Places the menu above its anchor, clear of the node and the path, or below if it must. */
  function settle(element: HTMLElement): void {
    const frame = (element.offsetParent ?? document.body).getBoundingClientRect();
    const { left, width, top, bottom } = anchor.getBoundingClientRect();
    const x = left + width / 2 - frame.left - element.offsetWidth / 2;
    element.style.left = `${Math.max(4, Math.min(x, frame.width - element.offsetWidth - 4))}px`;
    if (top > element.offsetHeight * 1.3) element.style.bottom = `${frame.bottom - top + 8}px`;
    else element.style.top = `${bottom - frame.top + 8}px`;
    element.querySelector<HTMLElement>('input:checked, button')?.focus();
  }
</script>

<svelte:document onpointerdown={outside} onfocusin={outside} />

<div
  class="menu"
  role="dialog"
  tabindex="-1"
  aria-label="Faults for {name}"
  bind:this={menu}
  {@attach settle}
  {onkeydown}
>
  {#if canBreak}
    <div class="kinds" role="radiogroup" aria-label="Fault">
      {#each kinds as kind (kind)}
        <label
          ><input
            type="radio"
            name="kind"
            checked={draft.kind === kind}
            onchange={() => choose(kind)}
          />{kWanted[kind]}</label
        >
      {/each}
    </div>
    <p role="status" data-testid="plan">
      {#if faults.planned.state === 'none'}Planning…{:else}<b class={words.tone}>{words.title}.</b>
        {words.brief ?? words.text}{/if}
    </p>
    <button class="go" type="button" aria-disabled={!words.ready || faults.busy} onclick={inject}
      >{title} for {duration(draft.durationS * 1_000)}</button
    >
  {:else if open.length === 0}
    <p>{desk.whyNoFaults}</p>
  {/if}
  {#each open as group (group[0]?.id)}
    <button
      class="go"
      type="button"
      onclick={() => {
        for (const fault of group) void faults.undo(fault);
        leave();
      }}>End “{faultName(...group)}” now</button
    >
  {/each}
  <button
    type="button"
    onclick={() => {
      desk.open('node', nodes);
      leave();
    }}>Details of {name}</button
  >
</div>

<style>
  .menu {
    position: absolute;
    z-index: 6;
    display: grid;
    gap: 0.45em;
    width: min(27em, 100% - 8px);
    padding: 0.65em;
    border: 0.12em solid var(--ink);
    border-radius: 0.6em;
    background: var(--card);
    box-shadow: 0 0.4em 1.4em #0003;
  }
  .kinds {
    display: flex;
    gap: 0.35em;
  }
  label {
    flex: 1;
    display: flex;
    align-items: center;
    gap: 0.3em;
    padding: 0.4em;
    border: 1px solid var(--lead);
    border-radius: 0.5em;
    font-weight: 600;
    white-space: nowrap;
    cursor: pointer;
  }
  label:has(:checked) {
    border-color: var(--did);
    background: var(--did-soft);
  }
  input {
    margin: 0;
    accent-color: var(--did);
  }
  /* Reserves space for the plan, so that the buttons do not move when it arrives. */
  [role='status'] {
    min-height: 3.9em;
  }
  button {
    padding: 0.5em;
    font-size: 1em;
    white-space: normal;
  }
</style>
