<script lang="ts">
  import type { CounterAction } from '../../api/exporter_api';
  import { useDesk } from '../../state/context';
  import type { Lesson } from '../../state/lesson.svelte';
  import { kActionNames, resultsOf, resultWords, type CutClient } from '../../view/cut_clients';
  import Letter from './Letter.svelte';

  /** Shows a client of the counter: its buttons, each with its last result. */
  interface Props {
    lesson: Lesson;
    client: CutClient;
    actions: CounterAction[];
  }
  const { lesson, client, actions }: Props = $props();
  const desk = useDesk();
  const { controls } = $derived(desk);
  const { trip } = $derived(lesson);
  const { results, isCut, waiting, cut } = $derived(lesson.clients);
  const page = $derived(desk.teaches ? lesson.page : null);
  const asked = $derived(page?.action?.does === 'press' ? page.action : null);
  const isReady = $derived(!waiting[client.node] && !desk.isOld);
  const name = $derived(client.where ? `Client ${client.where}` : 'Your client');
</script>

<div
  role="group"
  aria-label={name}
  data-testid={client.isMajority ? 'majority' : 'minority'}
  data-through={client.node}
>
  <p class="head">
    <b>{name}</b>
    {#if client.name !== `n${client.node}`}<span class="quiet">on n{client.node}</span>{/if}
  </p>
  {#each actions as action (action)}
    {const result = $derived(cut ? resultsOf(results, client, action).at(-1) : lesson.added)}
    <div class="line" data-testid={action}>
      {#if controls}
        <button
          type="button"
          class={{ breaks: asked?.node === client.node && asked.action === action }}
          aria-disabled={!isReady}
          onclick={() => isReady && lesson.clients.press(controls, client.node, action)}
        >
          {kActionNames[action]}
        </button>
      {:else}<b>{kActionNames[action]}</b>{/if}
      <div role="status">
        {#if waiting[client.node] === action}
          <p class="quiet">waiting for n{client.node}…</p>
        {:else if result}
          {const { figure, rest, tone, note } = $derived(resultWords(result))}
          {const isOlder = $derived(!isCut && result.cut_since_ms !== null)}
          <!-- The drawn write must have reached a quorum of the discs first. -->
          {#key result.sent_at_ms}
            <p
              class={[
                'result',
                isOlder ? 'quiet plain' : tone,
                { delayed: result === trip?.added },
              ]}
              style:animation-delay="{trip?.commitS}s"
              title={result.statement}
            >
              <b class="t">{figure}</b>
              {rest}
            </p>
          {/key}
          {#if note}<p class="quiet">{note}</p>{/if}
          {#if result === page?.refusal}
            <p><Letter mark="C" /> Consistency kept</p>
            <p><Letter mark="A" /> Availability given up</p>
          {/if}
        {/if}
      </div>
    </div>
  {/each}
</div>

<style>
  [role='group'] {
    display: grid;
    grid-row: span var(--rows);
    grid-template-rows: subgrid;
    overflow-wrap: anywhere;
  }
  .head {
    border-bottom: 1px solid var(--line);
  }
  .head b,
  .result b {
    font-size: 0.9375rem;
  }
  .line {
    display: grid;
    grid-template-columns: 6.75rem minmax(0, 1fr);
    gap: 0.125rem 0.75rem;
    align-content: start;
    align-items: baseline;
  }
  button {
    height: 1.875rem;
    padding: 0;
  }
  @media (max-width: 700px) {
    .line {
      grid-template-columns: minmax(0, 1fr);
    }
  }
</style>
