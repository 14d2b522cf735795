<script lang="ts">
  import { useDesk } from '../state/context';
  import { ImpactWatch } from '../state/impact_watch.svelte';
  import { ago } from '../view/format';
  import { kNoMarks, marksOf, marksSentence } from '../view/marks';
  import { kChecking } from '../view/plan';
  import { capital, stop } from '../view/words';
  import Answer from './Answer.svelte';
  import Conditions from './Conditions.svelte';
  import PlacePicker from './PlacePicker.svelte';

  /** "Can I stop these nodes?", with the answer of `faultline can-i`. */
  const desk = useDesk();
  const { cluster } = desk;

  const nodes = $derived(cluster.snapshot?.nodes ?? []);
  const chosen = $derived(desk.view.nodes);
  const watch = new ImpactWatch(desk.exporter, () =>
    chosen.length > 0 ? { nodes: chosen } : null,
  );
  const kTitles = { yes: 'Yes', no: 'No', cannot_tell: 'Cannot tell' };
  const { outcome } = $derived(watch);
  const impact = $derived(cluster.stale ? null : watch.impact);
  const whyNot = $derived(
    cluster.stale ? 'there is no current data' : outcome?.ok === false ? outcome.sentence : '',
  );

  $effect(() => desk.mark(marksOf(impact)));
  $effect(() => () => desk.mark(kNoMarks));
</script>

<div class="pick">
  <PlacePicker {nodes} {chosen} change={(ids) => desk.show({ nodes: ids })} />
</div>
{#if chosen.length === 0}
  <Answer title="Choose a node or a zone" tone="none">
    The answer says which ranges would lose their quorum.
  </Answer>
{:else if impact && watch.checking}
  <Answer title={capital(kChecking)} tone="none">{stop(capital(impact.sentence))}</Answer>
{:else if impact}
  <Answer title={kTitles[impact.answer]} tone={impact.answer === 'yes' ? 'good' : 'risk'}>
    {[impact.answer_sentence, impact.wait_for, impact.note].map(capital).map(stop).join(' ')}
    {desk.showsMap ? '' : marksSentence(desk.marked, impact.quorum_lost)}
  </Answer>
  <p class="quiet small">
    Answered {ago(cluster.serverNow - impact.at_ms)}. Ask again right before you stop it.
  </p>
  <Conditions conditions={impact.conditions} />
{:else}
  <Answer title={whyNot ? kTitles.cannot_tell : 'Asking…'} tone={whyNot ? 'risk' : 'none'}>
    {stop(capital(whyNot))}
  </Answer>
{/if}
