<script lang="ts">
  import { useDesk } from '../../state/context';
  import { ImpactWatch } from '../../state/impact_watch.svelte';
  import {
    durationChoices,
    entryOf,
    kFaults,
    orderName,
    type Draft,
    type Role,
  } from '../../view/catalogue';
  import { duration, plural } from '../../view/format';
  import { kNoMarks, marksOf, marksSentence } from '../../view/marks';
  import { placeNames } from '../../view/places';
  import { planWords } from '../../view/plan';
  import { capital } from '../../view/words';
  import Answer from './Answer.svelte';
  import Conditions from './Conditions.svelte';
  import FaultParameters from './FaultParameters.svelte';
  import PlacePicker from './PlacePicker.svelte';

  /** Every fault that chaosd can inject, with its plan before it happens. */
  const desk = useDesk();
  const { faults, cluster } = desk;
  const kGroups = new Set(kFaults.map((one) => capital(one.family)));

  const draft = $derived(faults.draft);
  const entry = $derived(entryOf(draft.kind));
  const nodes = $derived(cluster.snapshot?.nodes ?? []);
  const isPartition = $derived(entry.peers === 'required');
  const support = $derived(
    new Map(faults.capabilities?.faults.map((one) => [one.kind, one] as const)),
  );
  const unsupported = $derived(
    kFaults.filter(({ kind }) => support.get(kind)?.support === 'unsupported'),
  );
  const durations = $derived.by(() => {
    const choices = durationChoices(faults.capabilities?.max_duration_s ?? Infinity);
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

  const plan = $derived(faults.planned.state === 'ready' ? faults.planned.plan : null);
  const targets = $derived(
    draft.role !== null && plan ? plan.targets.flatMap((one) => one.node_id ?? []) : draft.nodes,
  );
  const watch = new ImpactWatch(desk.exporter, () => {
    if (entry.onlyHinders || entry.family === 'clients' || targets.length === 0) return null;
    const from = draft.peers.filter((id) => !targets.includes(id));
    return { nodes: targets, forecast: true, ...(isPartition && { from }) };
  });
  $effect(() => desk.mark(marksOf(watch.impact)));
  $effect(() => () => {
    desk.mark(kNoMarks);
    faults.leave();
  });
  // The plan is for the cluster as it is when the panel opens.
  $effect(() => faults.refresh());

  const words = $derived(planWords(faults.planned, draft, watch.impact?.tables ?? []));
  const name = $derived(orderName(draft, placeNames(nodes, targets) || 'a node'));
  const chosen = $derived(support.get(draft.kind));
  const remark = $derived.by(() => {
    const isLimited = chosen?.support === 'degraded';
    if (!chosen?.simulated) return isLimited ? `Here, ${chosen.reason}.` : '';
    if (isLimited && draft.kind === 'net.latency')
      return 'The demo delays only traffic between nodes.';
    return 'The demo simulates this fault.';
  });
  const change = (part: Partial<Draft>) => faults.change(part);

  function choose(kind: Draft['kind']): void {
    // Without netem, only the clients of a node can be delayed.
    const fields = support.get(kind)?.paths_unsupported?.includes('all') ? { path: 'sql' } : {};
    change({
      kind,
      fields,
      peers: [],
      role: entryOf(kind).peers === 'required' ? null : draft.role,
    });
  }

  async function inject(): Promise<void> {
    if (!words.ready || faults.busy) return;
    await faults.inject(name, () => {
      // The next fault is for another node.
      change({ nodes: [], peers: [] });
      desk.open('story');
    });
  }
</script>

<div class="pick">
  {#each kGroups as group (group)}
    {@const able = kFaults.filter(
      (one) => capital(one.family) === group && !unsupported.includes(one),
    )}
    {#if able.length > 0}
      <h3>{group}</h3>
      <div class="chips" role="group" aria-label={group}>
        {#each able as one (one.kind)}
          <button
            class="chip"
            type="button"
            aria-pressed={draft.kind === one.kind}
            title={one.does}
            onclick={() => choose(one.kind)}>{one.name}</button
          >
        {/each}
      </div>
    {/if}
  {/each}
  <FaultParameters {draft} {nodes} {change}>
    <PlacePicker
      {nodes}
      chosen={draft.nodes}
      change={(ids) => change({ nodes: ids, role: null })}
    />
    <h3>For</h3>
    <div class="chips" role="group" aria-label="For">
      {#each durations as seconds (seconds)}
        <button
          class="chip"
          type="button"
          aria-pressed={draft.durationS === seconds}
          onclick={() => change({ durationS: seconds })}>{duration(seconds * 1_000)}</button
        >
      {/each}
    </div>
  </FaultParameters>
  <h3><label for="role">Role</label></h3>
  <select
    id="role"
    value={role}
    disabled={isPartition}
    onchange={({ currentTarget }) =>
      change({ role: roles[currentTarget.selectedIndex]?.role ?? null, nodes: [] })}
  >
    {#each roles as one (one.name)}<option>{one.name}</option>{/each}
  </select>
  <p class="does">
    <b>{entry.name}:</b>
    {entry.does}
    {remark}
  </p>
</div>
<Conditions conditions={plan?.conditions} />
{#if unsupported.length > 0}
  <details class="small quiet">
    <summary>Not possible here: {plural(unsupported.length, 'kind')} of fault</summary>
    <ul>
      {#each unsupported as one (one.kind)}
        <li><b>{one.name}</b>: {support.get(one.kind)?.reason}</li>
      {/each}
    </ul>
  </details>
{/if}
<div class="foot">
  <Answer title={words.title} tone={words.tone}>
    {words.text}
    {desk.showsMap ? '' : marksSentence(desk.marked, plan?.forecast?.quorum_lost)}
  </Answer>
  <button
    class="go order"
    type="button"
    aria-disabled={!words.ready || faults.busy}
    onclick={inject}>{name}</button
  >
</div>

<style>
  .does {
    grid-column: 1 / -1;
    padding-top: 0.4em;
    border-top: 1px solid var(--line);
    color: var(--quiet);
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
