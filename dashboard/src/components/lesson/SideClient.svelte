<script lang="ts">
  import type { CounterAction } from '../../api/exporter_api';
  import { useDesk } from '../../state/context';
  import type { Lesson } from '../../state/lesson.svelte';
  import {
    kActionNames,
    resultsOf,
    resultWords,
    type Cut,
    type CutClient,
  } from '../../view/cut_clients';
  import { stopwatch } from '../../view/format';
  import Square from '../shared/Square.svelte';
  import Letter from './Letter.svelte';

  /** Shows the client on one side of a cut: three buttons, each with its statement and result. */
  const { lesson, cut, client }: { lesson: Lesson; cut: Cut; client: CutClient } = $props();
  const desk = useDesk();
  const kActions = Object.keys(kActionNames) as CounterAction[];

  const { counter, results, isCut, voters, waiting } = $derived(lesson.clients);
  const page = $derived(lesson.isShown ? lesson.page : null);
  const asked = $derived(page?.action?.does === 'press' ? page.action : null);
  const isReady = $derived(!page?.locksClients && !waiting[client.node] && !desk.isOld);
  const copies = $derived(voters.filter((id) => !isCut || client.side.includes(id)).length);
  /** The times count from the same moment as those of the story. */
  const startMs = $derived(Math.min(cut.sinceMs, desk.scene?.incident?.started_at_ms ?? Infinity));
</script>

<div
  role="group"
  aria-label="Client {client.where}"
  data-testid={client.isMajority ? 'majority' : 'minority'}
  data-through={client.node}
>
  <p class="head">
    <b>Client {client.where}</b>
    {#if client.name !== `n${client.node}`}<span class="quiet">on n{client.node}</span>{/if}
    <span class="pips plain end">
      {#each voters as id, index (id)}
        <Square fill={index < copies ? 'copy' : 'hollow'} followed={index < copies} />
      {/each}
    </span>
    <span class="quiet">
      {[
        isCut && (client.isMajority ? 'majority' : 'minority'),
        voters.length > 0 && `${copies} of ${voters.length} copies`,
      ]
        .filter(Boolean)
        .join(': ')}
    </span>
  </p>
  <ul>
    {#each kActions as action, index (action)}
      {@const result = resultsOf(results, client, action).at(-1)}
      <li data-testid={action}>
        {#if desk.canAct}
          <button
            type="button"
            class={{ breaks: asked?.node === client.node && asked.action === action }}
            aria-disabled={!isReady}
            onclick={() => isReady && lesson.clients.press(client.node, action)}
            >{kActionNames[action]}</button
          >
        {:else}<b>{kActionNames[action]}</b>{/if}
        <div>
          <div role="status">
            {#if waiting[client.node] === action}
              <p class="result quiet">waiting for n{client.node}…</p>
            {:else if result}
              {@const { figure, rest, tone, error } = resultWords(result)}
              {@const isOlder = !isCut && result.cut_since_ms !== null}
              <p class={['result', isOlder ? 'quiet plain' : tone]}>
                <span><b class="t">{figure}</b>{rest}</span>
                {#if result === page?.evidence?.kept}<Letter mark="C" /> kept{/if}
                {#if result === page?.evidence?.givenUp}<Letter mark="A" /> given up{/if}
                <time class="quiet end wide">{stopwatch(result.sent_at_ms - startMs)}</time>
              </p>
              {#if error}<details><summary>{error}</summary></details>{/if}
            {/if}
          </div>
          <code
            >{(result?.statement ?? counter?.statements[index])?.replace(' AS OF', '\nAS OF')}</code
          >
        </div>
      </li>
    {/each}
  </ul>
</div>

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: 0 0.4375rem;
  }
  .head b,
  .result b {
    font-size: var(--text);
  }
  .pips {
    --square: 0.6875rem;
    display: flex;
    gap: 0.125rem;
  }
  li {
    display: grid;
    grid-template-columns: 6.75rem minmax(0, 1fr);
    gap: 0.75rem;
    align-items: center;
    min-height: 2.125rem;
    margin-top: clamp(0.25rem, 3vh - 1rem, 0.75rem);
  }
  li:last-child {
    min-height: 3rem;
  }
  button {
    height: 1.875rem;
    padding: 0;
  }
  code,
  summary {
    color: var(--quiet);
    font: 0.72rem / 0.875rem var(--mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
  code {
    display: block;
  }
  details:not([open]) summary {
    overflow: hidden;
    line-height: 1.5rem;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  @media (max-width: 700px) {
    li {
      grid-template-columns: 4.25rem minmax(0, 1fr);
      gap: 0.5rem;
      margin-top: 0.25rem;
    }
    button {
      height: 2.125rem;
      line-height: 1.15;
      white-space: normal;
    }
    code {
      font-size: 0.6875rem;
    }
  }
</style>
