<script lang="ts">
  import { MediaQuery } from 'svelte/reactivity';
  import { useDesk } from '../../state/context';
  import type { Controls } from '../../state/controls.svelte';
  import { watchImpact, watchPlan } from '../../state/questions';
  import { durationChoices, entryOf, fieldProblem, kFaults, orderName, orderOf } from '../../view/catalogue';
  import type { Draft, Role } from '../../view/catalogue';
  import { duration, plural } from '../../view/format';
  import { marksSentence } from '../../view/marks';
  import { membersOf } from '../../view/node_state';
  import { placeNames, placesOf } from '../../view/places';
  import { planWords, type Planned } from '../../view/plan';
  import { capital } from '../../view/words';
  import Letter from '../lesson/Letter.svelte';
  import Icon from '../shared/Icon.svelte';
  import WithCode from '../shared/WithCode.svelte';
  import Answer from './Answer.svelte';
  import Conditions from './Conditions.svelte';
  import FaultParameters from './FaultParameters.svelte';
  import PlacePicker from './PlacePicker.svelte';

  /** Asks for a target and a fault, and shows the plan. All else that chaosd can do is under More. */
  const { controls }: { controls: Controls } = $props();
  const desk = useDesk();
  const { chaosd, cluster } = desk;
  const kUsual = ['kill', 'stop', 'pause', 'net.partition', 'net.latency', 'net.loss', 'disk.slow', 'disk.stall'];
  let hasMore = $state.raw(false);
  let durationS = $state.raw(60);
  /** In one column, this panel pushes the map out of view. */
  const isBesideMap = new MediaQuery('min-width: 1101px');

  const { fault: kind, nodes: picked } = $derived(desk.view);
  /** The choices under More. They end when it is folded, or when another fault is chosen. */
  let more: Partial<Draft> = $derived((void [hasMore, kind], {}));
  const draft: Draft = $derived.by(() => {
    // Without netem, only the clients of a node can be delayed.
    const fields = support.get(kind)?.paths_unsupported?.includes('all') ? { path: 'sql' } : {};
    const role = (picked.length === 0 && more.role) || null;
    return { kind, durationS, peers: [], fields, ...more, nodes: picked, role };
  });
  const entry = $derived(entryOf(draft.kind));
  const nodes = $derived(cluster.snapshot?.nodes ?? []);
  const isPartition = $derived(entry.peers === 'required');
  const support = $derived(
    new Map(chaosd.capabilities?.faults.map((one) => [one.kind, one] as const)),
  );
  const unsupported = $derived(
    kFaults.filter(({ kind }) => support.get(kind)?.support === 'unsupported'),
  );
  const offered = $derived(
    kFaults.filter((one) => !unsupported.includes(one) && (hasMore || one === entry || kUsual.includes(one.kind))),
  );
  const hasMap = $derived(desk.showsMap && desk.view.tab === 'cluster' && isBesideMap.current);
  const durations = $derived.by(() => {
    const choices = durationChoices(chaosd.maxDurationS);
    return [...new Set([...choices, draft.durationS])].sort((a, b) => a - b);
  });
  const roles = $derived([
    { name: 'none', role: null },
    { name: 'has the most leases', role: { role: 'most_leases' } },
    { name: 'gateway of the exporter', role: { role: 'gateway' } },
    ...(cluster.ranges?.tables ?? [])
      .filter(({ name }) => name.includes('.'))
      .map(({ name: table }) => {
        return { name: `leaseholder of ${table}`, role: { role: 'leaseholder', table } };
      }),
  ] as { name: string; role: Role | null }[]);
  const role = $derived(
    roles.find((one) => JSON.stringify(one.role) === JSON.stringify(draft.role))?.name,
  );

  const problem = $derived(desk.whyNoFaults ?? chaosd.whyUnsupported(kind) ?? fieldProblem(draft));
  const order = $derived(problem ? null : orderOf(draft, membersOf(nodes).map((one) => one.node_id)));
  const plans = watchPlan(desk, () => order);
  const planned: Planned = $derived(problem ? { state: 'refused', sentence: problem } : (plans.value ?? { state: order ? 'planning' : 'none' }));
  const plan = $derived(planned.state === 'ready' ? planned.plan : null);
  const targets = $derived(
    draft.role !== null && plan ? plan.targets.flatMap((one) => one.node_id ?? []) : draft.nodes,
  );
  const watch = watchImpact(desk, () => {
    if (entry.onlyHinders || entry.family === 'clients' || targets.length === 0) return null;
    const from = draft.peers.filter((id) => !targets.includes(id));
    return { nodes: targets, forecast: true, ...(isPartition && { from }) };
  });
  $effect(() => desk.mark(watch.value?.impact));
  $effect(() => plans.poll());
  $effect(() => watch.poll());

  const words = $derived(planWords(planned, draft, watch.value?.impact?.tables ?? []));
  const whom = $derived.by(() => {
    const region = placesOf(nodes).regions.find((one) => targets.length > 1 && one.nodes.join() === targets.join());
    return region ? `region ${region.name}` : placeNames(nodes, targets);
  });
  const name = $derived(orderName(draft, whom || 'a node'));
  /** The duration of a restart is only its deadline. */
  const lasts = $derived(draft.kind === 'restart' ? '' : ` for ${duration(draft.durationS * 1_000)}`);
  const chosen = $derived(support.get(draft.kind));
  const remark = $derived.by(() => {
    const isLimited = chosen?.support === 'degraded';
    if (!chosen?.simulated) return isLimited ? `Here, ${chosen.reason}.` : '';
    if (isLimited && draft.kind === 'net.latency')
      return 'The demo delays only traffic between nodes.';
    return 'The demo simulates this fault.';
  });
  const change = (part: Partial<Draft>) => (more = { ...more, ...part });

  async function inject(): Promise<void> {
    if (!words.ready || !order || !plan || controls.busy) return;
    if ((await controls.inject(name, order, plan)) && desk.view.panel === 'break') desk.open('story');
  }
</script>

<h3 class="row"><Letter mark="1" /><span>Target{#if whom}: <b class="t did">{whom}</b>{/if}</span></h3>
{#if hasMap}<p class="quiet small">Pick a node or a region on the map.</p>{/if}
{#if hasMore || !hasMap}
  <div class="pick"><PlacePicker {nodes} chosen={draft.nodes} change={(ids) => desk.show({ nodes: ids })} /></div>
{/if}
<h3 class="row"><Letter mark="2" />Fault</h3>
{#each new Set(offered.map((one) => one.family)) as family (family)}
  <div class="faults" role="group" aria-label={capital(family)}>
    <p class="quiet small">{capital(family)}</p>
    {#each offered.filter((one) => one.family === family) as one (one.kind)}
      <button type="button" aria-pressed={draft.kind === one.kind} title={one.does} onclick={() => desk.show({ fault: one.kind })}>{one.name}</button>
    {/each}
  </div>
{/each}
<div class="row quiet small">
  <label for="duration">Duration</label>
  <select id="duration" value={draft.durationS} onchange={({ currentTarget }) => (durationS = Number(currentTarget.value))}>
    {#each durations as seconds (seconds)}<option value={seconds}>{duration(seconds * 1_000)}</option>{/each}
  </select>
  <button class="bare end" type="button" aria-expanded={hasMore} onclick={() => (hasMore = !hasMore)}>More<Icon name="down" /></button>
</div>
{#if hasMore}
  <div class="pick">
    <FaultParameters {draft} {nodes} {change} />
    <h3><label for="role">Role</label></h3>
    <select
      id="role"
      value={role}
      disabled={isPartition}
      onchange={({ currentTarget }) =>
        (change({ role: roles[currentTarget.selectedIndex]?.role ?? null }), desk.show({ nodes: [] }))}
    >
      {#each roles as one (one.name)}<option>{one.name}</option>{/each}
    </select>
  </div>
  <p class="quiet small"><b>{entry.name}:</b> {entry.does} <WithCode text={remark} /></p>
  <Conditions conditions={plan?.conditions} />
  {#if unsupported.length > 0}
    <details class="small quiet">
      <summary>Not possible here: {plural(unsupported.length, 'kind')} of fault</summary>
      <ul>
        {#each unsupported as one (one.kind)}
          <li><b>{one.name}</b>: <WithCode text={support.get(one.kind)?.reason ?? ''} /></li>
        {/each}
      </ul>
    </details>
  {/if}
{/if}
<div class="foot">
  {#if entry.family === 'clients' || draft.fields['path'] === 'sql'}
    <p class="t risk small" data-testid="needs-clients">
      This fault does not affect the test writes. It has no effect unless your own application is connected to {whom || 'the node'}.
    </p>
  {/if}
  <Answer title={words.title} tone={words.tone}>
    <WithCode text={words.text} />{kind === 'disk.stall' && plan ? ` ${entry.does}` : ''}
    {desk.showsMap ? '' : marksSentence(desk.marked, plan?.forecast?.quorum_lost)}
  </Answer>
  <button
    class="go order"
    type="button"
    aria-disabled={!words.ready || controls.busy}
    onclick={inject}>{name}{lasts}</button
  >
</div>

<style>
  .row {
    gap: 0.5rem;
  }
  h3.row {
    font-size: var(--text);
  }
  .faults {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    gap: 0.125rem 0.375rem;
  }
  .faults p {
    grid-column: 1 / -1;
  }
  .faults button {
    padding: 0;
  }
  .faults [aria-pressed='true'] {
    border-color: var(--did);
    color: var(--did);
    background: var(--did-soft);
    font-weight: 600;
  }
  /* The answer and its button are always in view, and the button keeps its place. */
  .foot {
    position: sticky;
    bottom: 0;
    display: grid;
    gap: 0.5rem;
    margin: auto 0 calc(-1 * var(--inset));
    padding-block: 0.5rem 0.75rem;
    border-top: 1px solid var(--line);
    background: var(--rail);
  }
  .order {
    display: block;
    height: 2.25rem;
    font-size: var(--text);
    overflow: hidden;
    text-overflow: ellipsis;
  }
  @media (max-width: 1100px) {
    .foot {
      position: static;
    }
  }
  li {
    margin-top: 0.3em;
  }
</style>
