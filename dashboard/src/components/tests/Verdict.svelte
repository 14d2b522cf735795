<script lang="ts">
  import { reportUrl } from '../../api/exporter_api';
  import { useDesk } from '../../state/context';
  import type { Incident } from '../../stream/types';
  import { kCheckLooks, kResultLooks, shortNameOf } from '../../view/expectations';
  import { capital, stop } from '../../view/words';

  /** Shows a scenario's result in one word, followed by each expectation with its figure. */
  const { incident, name }: { incident: Incident; name: string } = $props();
  const { offline } = useDesk();
  const { expectations, result } = $derived(incident);
  const look = $derived(kResultLooks[result]);
  const tally = $derived.by(() => {
    const having = (state: string) => expectations.filter((one) => one.state === state).length;
    const unknown = result === 'cannot_tell' ? having(result) : 0;
    return `${unknown || having('met')} of ${expectations.length} ${unknown ? 'not known' : 'met'}`;
  });
  /** Undecided expectations mostly share one reason, so only the first shows it without a click. */
  const explained = $derived(expectations.find((one) => one.state === 'cannot_tell'));
  const phases = $derived(
    incident.phases?.toSorted((a, b) => (a.after_ms ?? Infinity) - (b.after_ms ?? Infinity) || 0),
  );
</script>

<section class={['verdict', result]} aria-label="Result">
  <h2 class={['t', look.tone]}>
    <span aria-hidden="true">{look.sign}</span> <span data-testid="result">{look.word}</span>
  </h2>
  {#if incident.result_note}<p data-testid="result-note"><b>{incident.result_note}</b></p>{/if}
  <p class="small">
    Scenario “{name}”
    {#if result !== 'open' && expectations.length > 0}<b>{tally}</b>{/if}
  </p>
  {#if incident.downtime?.sentence}
    <p data-testid="downtime">
      {incident.downtime.sentence}
      <span class="quiet">{stop(capital(incident.downtime.basis))}</span>
    </p>
  {/if}
  {#if incident.downtime?.disagreement}<p class="t risk">
      {stop(capital(incident.downtime.disagreement))}
    </p>{/if}
  {#if phases && result !== 'open'}
    <p class="small phases" data-testid="phases">
      {#each phases as { code, name, text, meaning }, index (code)}
        <span title={capital(meaning)}>{index > 0 ? '→ ' : ''}{name}: <b>{text}</b></span>
      {/each}
    </p>
  {/if}
  <ul data-testid="checks">
    {#each expectations as check, index (index)}
      {const { state, sentence, met_so_far: isSettled } = $derived(check)}
      {const { sign, word, tone } = $derived(kCheckLooks[isSettled ? 'met' : state])}
      <li class={tone}>
        <b class="t" role="img" aria-label={word}>{sign}</b>
        <span>{capital(shortNameOf(check))}</span>
        {#if state === 'cannot_tell' && check !== explained}
          <details class="quiet small">
            <summary>Why</summary>{capital(sentence)}
          </details>
        {:else if state !== 'open' || isSettled}
          <span class="quiet small">{capital(sentence)}</span>
        {/if}
      </li>
    {/each}
  </ul>
  {#if result !== 'open' && incident.has_report && !offline}
    <a href=".{reportUrl(incident.id, 'html')}" target="_blank" rel="noopener">Read the report</a>
  {/if}
</section>

<style>
  .verdict {
    font-size: var(--small);
  }
  .verdict:not(.open) h2 {
    font-size: var(--head);
    letter-spacing: -0.02em;
  }
  p {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    gap: 0 1em;
    padding-bottom: 0.3em;
  }
  .phases {
    justify-content: start;
    gap: 0 0.3em;
  }
  li,
  a {
    display: grid;
    padding: 0.25em 0;
    border-top: 1px solid var(--line);
  }
  li {
    grid-template-columns: 1.3em minmax(0, 1fr);
  }
  li > :is(span, details) {
    grid-column: 2;
  }
</style>
