<script lang="ts">
  import { useDesk } from '../state/context';
  import { ImpactWatch } from '../state/impact_watch.svelte';
  import { kNoMarks, marksOf, marksSentence } from '../view/marks';
  import { wouldLose } from '../view/quorum';
  import { stopAnswer } from '../view/stop_answer';
  import Answer from './Answer.svelte';
  import PlacePicker from './PlacePicker.svelte';

  /** "Can I stop these nodes?", with the answer of `faultline can-i`. */
  const desk = useDesk();
  const { cluster } = desk;

  const nodes = $derived(cluster.snapshot?.nodes ?? []);
  const chosen = $derived(desk.view.nodes);
  const watch = new ImpactWatch(desk.exporter, () =>
    chosen.length > 0 ? { nodes: chosen } : null,
  );
  const lost = $derived(watch.impact?.quorum_lost);
  const answer = $derived(
    stopAnswer(chosen, cluster.stale ? null : cluster.snapshot, watch.outcome),
  );

  $effect(() => desk.mark(marksOf(watch.impact)));
  $effect(() => () => desk.mark(kNoMarks));

  /** Of several nodes that cannot be stopped together, each may be fine. */
  const alone = $derived.by(() => {
    const { ranges, snapshot } = cluster;
    if (!snapshot || !ranges?.ranges.length || chosen.length < 2 || !lost) return [];
    if (snapshot.verdict.state !== 'available') return [];
    return chosen.map((id) => ({ id, fine: wouldLose(ranges, snapshot, [id]).length === 0 }));
  });
</script>

<h2 class="ask">Can I stop a node?</h2>
<div class="pick">
  <PlacePicker {nodes} {chosen} change={(ids) => desk.show({ nodes: ids })} />
</div>
<Answer title={answer.title} tone={answer.tone}>
  {answer.text}
  {marksSentence(desk.marked, lost)}
</Answer>
{#if alone.length > 0}
  <ul class="lines">
    {#each alone as { id, fine } (id)}
      <li><span>n{id}</span><span><b>{fine ? 'Yes' : 'No'}</b>, if it is the only one</span></li>
    {/each}
  </ul>
{/if}
<p class="quiet small">Ask again right before you stop it: the answer is for this moment.</p>

<style>
  .ask {
    color: var(--ink);
    font-size: calc(var(--text) * 1.15);
  }
  .pick {
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr);
    gap: 0.4em 0.7em;
    align-items: baseline;
  }
</style>
