<script lang="ts">
  import { untrack } from 'svelte';
  import { useDesk } from '../../state/context';
  import { watchImpact } from '../../state/questions';
  import { timeOfDay } from '../../view/format';
  import { marksSentence } from '../../view/marks';
  import { kChecking, noteBeside } from '../../view/plan';
  import { capital, stop } from '../../view/words';
  import Answer from './Answer.svelte';
  import Conditions from './Conditions.svelte';
  import PlacePicker from './PlacePicker.svelte';

  /** "Can I stop these nodes?", with the answer of `faultline can-i`. */
  const desk = useDesk();
  const { cluster } = desk;

  const nodes = $derived(cluster.snapshot?.nodes ?? []);
  const chosen = $derived(desk.view.nodes);
  let round = $state.raw(1);
  const watch = watchImpact(desk, () => (chosen.length > 0 ? { nodes: chosen, round } : null));
  const kTitles = { yes: 'Yes', no: 'No', cannot_tell: 'Cannot tell' };
  const outcome = $derived(watch.value);
  /** The situation in which the answer came. */
  const answeredIn = $derived(outcome && untrack(() => desk.situation));
  const hasChanged = $derived(outcome !== null && answeredIn !== desk.situation);
  const impact = $derived(cluster.stale || hasChanged ? null : outcome?.impact);
  const whyNot = $derived.by(() => {
    if (cluster.stale) return 'there is no current data';
    if (outcome?.ok === false) return outcome.sentence;
    return hasChanged ? 'the cluster has changed since you asked' : '';
  });

  $effect(() => watch.poll());
  $effect(() => desk.mark(impact));
</script>

{#snippet again(remark: string)}
  <p class="row quiet small">
    {remark}
    <button class="chip end" type="button" onclick={() => (round += 1)}>Refresh</button>
  </p>
{/snippet}

<div class="pick">
  <PlacePicker {nodes} {chosen} change={(ids) => desk.show({ nodes: ids })} />
</div>
{#if chosen.length === 0}
  <Answer title="Choose a node or a zone" tone="none">
    The answer shows which ranges would lose quorum.
  </Answer>
{:else if impact && outcome?.checking}
  <Answer title={capital(kChecking)} tone="none">{stop(capital(impact.sentence))}</Answer>
{:else if impact}
  <Answer title={kTitles[impact.answer]} tone={impact.answer === 'yes' ? 'good' : 'risk'}>
    {[impact.answer_sentence, impact.wait_for, noteBeside(impact.note, impact.conditions)].map(capital).map(stop).join(' ')}
    {desk.showsMap ? '' : marksSentence(desk.marked, impact.quorum_lost)}
  </Answer>
  {@render again(`As of ${timeOfDay(impact.at_ms)}. Refresh right before you stop it.`)}
  <Conditions conditions={impact.conditions} open />
{:else}
  <Answer title={whyNot ? kTitles.cannot_tell : 'Asking…'} tone={whyNot ? 'risk' : 'none'}>
    {stop(capital(whyNot))}
  </Answer>
  {#if whyNot && !cluster.stale}{@render again('')}{/if}
{/if}

<style>
  .row button {
    flex: none;
  }
</style>
