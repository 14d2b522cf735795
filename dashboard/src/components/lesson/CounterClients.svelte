<script lang="ts">
  import type { CounterAction } from '../../api/exporter_api';
  import type { Lesson } from '../../state/lesson.svelte';
  import { kActionNames, type CutClient } from '../../view/cut_clients';
  import { capital, stop } from '../../view/words';
  import CounterClient from './CounterClient.svelte';

  /** Shows the counter's clients with their statements: one on each side of a partition, or else one. */
  const { lesson, clients }: { lesson: Lesson; clients: CutClient[] } = $props();
  const { trip } = $derived(lesson);
  const { counter, problem, isCut, voters, cut } = $derived(lesson.clients);
  const actions = $derived((cut ? Object.keys(kActionNames) : ['add']) as CounterAction[]);

  let both = $state.raw<HTMLElement>();
  const button = $derived(trip && lesson.page?.button);
  // In one column, the lesson would cover the result of its own button. It is measured a frame later.
  $effect(() => {
    if (button)
      requestAnimationFrame(() =>
        requestAnimationFrame(() => both?.scrollIntoView({ block: 'nearest' })),
      );
  });

  const note = $derived.by(() => {
    if (counter?.problem) return `The counter cannot be used: ${counter.problem}`;
    const bare = clients.find(({ side }) => !side.some((id) => voters.includes(id)));
    if (problem || !isCut || !bare || voters.length === 0) return problem;
    return cut?.voters.includes(bare.node)
      ? `The partition has lasted so long that the other side has replaced the replica ${bare.where}, which does not know that yet`
      : `The counter has no current replica ${bare.where}, so even a read of old data may get no response there`;
  });
</script>

<div
  class={['clients', { alone: !cut }]}
  bind:this={both}
  style:--rows={actions.length + 1}
  data-testid="side-clients"
>
  {#each clients as client, index (index)}
    <CounterClient {lesson} {client} {actions} />
    {#if index === 0}
      <div class="sql quiet wide">
        <p>{cut ? 'Each client sends' : 'It sends'}</p>
        {#each counter?.statements.slice(0, actions.length) ?? [] as statement, at (at)}
          <code>{statement.replace(/ (?=SET|AS OF)/, '\n')};</code>
        {/each}
      </div>
    {/if}
  {/each}
  {#if !cut && trip?.added}
    {const { length } = $derived(trip.write.voters)}
    {#key trip.added.sent_at_ms}
      <h3 class="delayed" style:animation-delay="{trip.commitS}s">
        Committed at {Math.floor(length / 2) + 1} of {length}
      </h3>
    {/key}
  {/if}
</div>
<p class={problem ? 't hurt' : 'quiet'} role="status">{stop(capital(note))}</p>

<style>
  .clients {
    display: grid;
    grid-template-columns: repeat(3, minmax(0, 1fr));
    grid-auto-rows: minmax(1.5rem, auto);
    gap: clamp(0.375rem, 3vh - 1rem, 1rem) var(--region-gap);
    margin-block: 0.375rem;
  }
  /* The rows have room for their results, so that no button moves. */
  .clients:not(.alone) {
    grid-template-rows: auto minmax(2.75rem, auto) minmax(3.875rem, auto);
  }
  .sql {
    display: grid;
    grid-row: span var(--rows);
    grid-template-rows: subgrid;
  }
  .sql p {
    border-bottom: 1px solid var(--line);
  }
  code {
    padding-top: 0.4rem;
    font-size: 0.6875rem;
    white-space: pre-wrap;
  }
  h3 {
    grid-row: span 2;
    place-self: end center;
    font-size: var(--head);
  }
  @media (max-width: 700px) {
    .clients {
      grid-template-columns: repeat(2, minmax(0, 1fr));
      column-gap: 1.25rem;
    }
    .clients:not(.alone) {
      grid-template-rows: auto minmax(4.5rem, auto) minmax(5.625rem, auto);
    }
    h3 {
      place-self: center;
      font-size: var(--text);
    }
  }
</style>
