<script lang="ts">
  import { untrack } from 'svelte';
  import { useDesk } from '../../state/context';
  import type { Controls } from '../../state/controls.svelte';
  import { watchImpact, watchPlan } from '../../state/questions';
  import { durationChoices, kNoChoices, orderOf } from '../../view/catalogue';
  import { duration } from '../../view/format';
  import { leaveDeadOf } from '../../view/leave_dead';
  import { openFaultsOf } from '../../view/node_state';
  import type { Place } from '../../view/places';
  import { planWords } from '../../view/plan';
  import { faultName, groupsOf, stop } from '../../view/words';

  /** The menu that breaks a node or a region, or leaves a node dead. It shows the plan first. */
  interface Props {
    controls: Controls;
    place: Place;
    /** The button on the map that opened the menu. It gets the focus back. */
    anchor: HTMLElement;
    close: () => void;
  }
  const { controls, place, anchor, close }: Props = $props();
  const desk = useDesk();
  const { chaosd, cluster } = desk;
  const { name, nodes } = untrack(() => place);
  const kOffers = [
    { word: 'Kill', kind: 'kill', forGood: false },
    { word: 'Pause', kind: 'pause', forGood: false },
    { word: 'Partition', kind: 'net.partition', forGood: false },
    { word: 'Leave it dead', kind: 'kill', forGood: true },
  ] as const;
  type Offer = (typeof kOffers)[number];

  const offers = $derived(
    kOffers.filter(
      ({ kind, forGood }) =>
        chaosd.supports(kind) &&
        (!forGood || nodes.length === 1) &&
        (kind !== 'net.partition' || nodes.length < desk.followed.order.length),
    ),
  );
  let chosen = $state.raw<Offer>(
    untrack(() => (nodes.length > 1 ? offers.at(-1) : offers[0])) ?? kOffers[0],
  );
  const maxS = $derived(chaosd.maxDurationS);
  const dead = $derived(
    chosen.forGood && cluster.snapshot ? leaveDeadOf(cluster.snapshot, nodes, maxS) : null,
  );
  const durationS = $derived(
    dead?.durationS ?? durationChoices(maxS).findLast((one) => one <= 30) ?? 1,
  );
  const draft = $derived({ ...kNoChoices, kind: chosen.kind, nodes, durationS });
  const order = $derived(orderOf(draft, desk.followed.order));
  const open = $derived.by(() => {
    const { nodes: all = [], faults: known = [] } = cluster.snapshot ?? {};
    const own = all.filter((node) => nodes.includes(node.node_id));
    return groupsOf(own.flatMap((node) => openFaultsOf(node, known)));
  });
  const canBreak = $derived(open.length === 0 && desk.whyNoFaults === null);
  const watch = watchImpact(desk, () =>
    canBreak
      ? { nodes, forecast: true, ...(draft.kind === 'net.partition' && { from: [] }) }
      : null,
  );
  const plans = watchPlan(desk, () => (canBreak ? order : null));
  const planned = $derived(plans.value ?? ({ state: 'planning' } as const));
  const words = $derived(planWords(planned, draft, watch.value?.impact?.tables ?? []));
  const title = $derived(chosen.forGood ? `Leave ${name} dead` : `${chosen.word} ${name}`);
  const isReady = $derived(words.ready && !controls.busy && dead?.fits !== false);
  const text = $derived.by(() => {
    const told = words.brief ?? words.text;
    if (!dead || !words.ready) return told;
    // The rebuilding takes the place of what a kill does, but not of a warning.
    const warning = words.tone === 'risk' ? told : '';
    return [warning, stop(watch.value?.impact?.rebuild ?? ''), dead.caveat].join(' ');
  });

  $effect(() => plans.poll());
  $effect(() => watch.poll());
  $effect(() => desk.mark(watch.value?.impact));

  function leave(): void {
    anchor.focus();
    close();
  }

  async function inject(): Promise<void> {
    if (!isReady || !order || planned.state !== 'ready') return;
    // Keep following the current table, which the fault could otherwise change.
    desk.show({ follow: desk.followed.table?.name ?? null });
    if ((await controls.inject(title, order, planned.plan)) && menu?.isConnected) leave();
  }

  function onkeydown(event: KeyboardEvent): void {
    if (event.key !== 'Escape') return;
    event.stopPropagation();
    leave();
  }

  let menu = $state.raw<HTMLElement>();
  function outside({ target }: Event): void {
    const isOurs = (one?: Element) => one?.contains(target as Element);
    if (!isOurs(menu) && !isOurs(anchor) && !controls.question) close();
  }

  /** Places the menu below its anchor, and as much higher as it takes to stay on the screen. */
  function settle(element: HTMLElement): void {
    const frame = (element.offsetParent ?? document.body).getBoundingClientRect();
    const { left, width, bottom } = anchor.getBoundingClientRect();
    const x = left + width / 2 - frame.left - element.offsetWidth / 2;
    element.style.left = `${Math.max(0, Math.min(x, frame.width - element.offsetWidth))}px`;
    const y = Math.max(0, Math.min(bottom + 8, innerHeight - element.offsetHeight - 8));
    element.style.top = `${y - frame.top}px`;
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
      {#each offers as offer (offer.word)}
        <label>
          <input
            type="radio"
            name="kind"
            checked={chosen === offer}
            onchange={() => (chosen = offer)}
          />{offer.word}
        </label>
      {/each}
    </div>
    <p role="status" data-testid="plan">
      {#if dead?.fits === false}<b>Not possible.</b>
        {dead.caveat}
      {:else if planned.state === 'planning'}Planning…
      {:else}<b class={[words.tone, { t: words.tone !== 'none' }]}>{words.title}.</b>
        {text}{/if}
    </p>
    <button class="go" type="button" aria-disabled={!isReady} onclick={inject}>
      {title} for {duration(draft.durationS * 1_000)}
    </button>
  {:else if open.length === 0}
    <p>{desk.whyNoFaults}</p>
  {/if}
  {#each open as group (group[0]?.id)}
    <button
      class="go"
      type="button"
      onclick={() => {
        void controls.undo(...group);
        leave();
      }}
    >
      End “{faultName(...group)}” now
    </button>
  {/each}
  <button
    type="button"
    onclick={() => {
      desk.open('node', nodes);
      leave();
    }}
  >
    Details of {name}
  </button>
</div>

<style>
  .menu {
    position: absolute;
    z-index: 7;
    display: grid;
    gap: 0.5em;
    width: min(30em, 100%);
    padding: 0.9em;
    border: 1px solid var(--edge);
    border-radius: 0.9em;
    background: var(--card);
    box-shadow: 0 0.6em 2em #0004;
  }
  .kinds {
    display: flex;
    flex-wrap: wrap;
    gap: 0.125rem;
    padding: 0.125rem;
    border-radius: 0.5rem;
    background: var(--line);
  }
  label {
    position: relative;
    flex: auto;
    padding: 0.4em 0.5em;
    border-radius: 0.375rem;
    color: var(--quiet);
    font-weight: 600;
    text-align: center;
    white-space: nowrap;
  }
  label:has(:checked) {
    color: var(--did);
    background: var(--card);
  }
  /* The radio button covers its label, and draws only the frame of the chosen one. */
  input {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    margin: 0;
    border-radius: inherit;
    background: none;
    appearance: none;
    cursor: pointer;
  }
  input:checked {
    border: 1px solid var(--did);
  }
  @media (forced-colors: active) {
    .kinds {
      background: none;
    }
  }
  /* Reserves space for the plan, so that the buttons do not move when it arrives. */
  [role='status'] {
    min-height: 7em;
    margin-top: 0.2em;
  }
  button {
    height: auto;
    min-height: 2rem;
    white-space: normal;
  }
</style>
