<script lang="ts">
  import { tick } from 'svelte';
  import { useDesk } from '../state/context';
  import { isOpen } from '../view/words';
  import AskPanel from './AskPanel.svelte';
  import BreakPanel from './BreakPanel.svelte';
  import HelpPanel from './HelpPanel.svelte';
  import LessonCard from './LessonCard.svelte';
  import MaintenanceNodes from './MaintenanceNodes.svelte';
  import NodePanel from './NodePanel.svelte';
  import ReportsPanel from './ReportsPanel.svelte';
  import Reservations from './Reservations.svelte';
  import ScenariosPanel from './ScenariosPanel.svelte';
  import Story from './Story.svelte';

  const { retry }: { retry: () => void } = $props();
  const desk = useDesk();
  const { cluster, faults, replay, offline } = desk;

  const panel = $derived(desk.view.panel);
  let details = $state.raw<HTMLElement>();
  // Not at first: it needs a layout.
  $effect(() => {
    void panel;
    return () => details?.scrollTo(0, 0);
  });
  // A button that closes its own panel leaves the focus in the new one.
  $effect.pre(() => {
    void panel;
    const before = document.activeElement;
    if (before !== details && details?.contains(before))
      void tick().then(() => before?.isConnected || details?.focus({ preventScroll: true }));
  });
  /** The next Tab goes on in the panel, also after it was closed. */
  export function focusPanel(): void {
    if (panel === 'story') details?.blur();
    else details?.focus();
  }
  const tabs = $derived([
    { panel: 'story', name: 'What happened' } as const,
    ...(desk.watchOnly || offline ? [] : [{ panel: 'scenarios', name: 'Scenarios' } as const]),
    ...(offline ? [] : [{ panel: 'reports', name: 'Reports' } as const]),
  ]);
  /** Between two steps of a run no fault is open, and healing stops the run. */
  const canHeal = $derived(faults.isRunning || (cluster.snapshot?.faults.some(isOpen) ?? false));
  /** The lesson would invite somebody to kill another node. */
  const isMaintained = $derived(
    desk.scene?.maintenance?.ended_at_ms === null && desk.lesson.step === 0,
  );
  const isTaught = $derived(
    desk.hasLesson &&
      desk.preferences.lesson &&
      panel === 'story' &&
      !faults.isRunning &&
      !isMaintained,
  );
  const disconnected = $derived(cluster.retryInMs !== null);
</script>

<aside aria-label="Details and actions">
  {#if isTaught}
    <LessonCard onclose={() => details?.focus({ preventScroll: true })} />
  {/if}
  <div class="card details">
    <nav class="chips" aria-label="What to show">
      {#each tabs as tab (tab.panel)}
        <button
          class="tab"
          type="button"
          aria-current={panel === tab.panel}
          onclick={() => desk.open(tab.panel)}>{tab.name}</button
        >
      {/each}
      {#if !tabs.some((tab) => tab.panel === panel)}
        <button
          class="tab close"
          type="button"
          aria-label="Close"
          onclick={() => desk.open('story')}>✕</button
        >
      {/if}
    </nav>
    <!-- It scrolls, so the keyboard must reach it. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <div
      class={['panel', { dense: panel !== 'story' && panel !== 'node' }]}
      role="region"
      aria-label="Details"
      tabindex="0"
      bind:this={details}
    >
      {#if panel === 'break'}<BreakPanel />
      {:else if panel === 'ask'}<AskPanel />
      {:else if panel === 'node'}<NodePanel />
      {:else if panel === 'scenarios'}<ScenariosPanel />
      {:else if panel === 'reports'}<ReportsPanel />
      {:else if panel === 'help'}<HelpPanel />
      {:else}<MaintenanceNodes /><Reservations /><Story />{/if}
    </div>
    {#if offline}
      <a class="button" href="#report">Back to the report</a>
    {:else}
      <div class="acts">
        {#if faults.error}
          <p class="hurt" role="alert" data-testid="error">{faults.error}</p>
        {:else if !replay.tape && desk.whyNoFaults && !desk.watchOnly && cluster.snapshot}
          <p class="quiet" id="why-not" data-testid="why-not">{desk.whyNoFaults}</p>
        {/if}
        {#if disconnected}
          <button class="now" type="button" onclick={retry}>Try now</button>
        {:else if replay.tape}
          <button type="button" onclick={() => desk.backToLive()}>Back to live</button>
        {:else if desk.watchOnly}
          <button type="button" aria-pressed={panel === 'ask'} onclick={() => desk.toggle('ask')}
            >Can I stop a node?</button
          >
        {:else}
          <button
            class={{ go: !canHeal && panel !== 'break' && !isTaught }}
            type="button"
            aria-pressed={panel === 'break'}
            aria-disabled={desk.whyNoFaults !== null}
            aria-describedby={desk.whyNoFaults ? 'why-not' : undefined}
            onclick={() => desk.whyNoFaults === null && desk.toggle('break')}>Break…</button
          >
        {/if}
        {#if !desk.watchOnly}
          <button
            class={{ go: canHeal && !(isTaught && desk.lesson.step > 0) }}
            type="button"
            aria-disabled={!canHeal || faults.healing}
            title={canHeal ? null : 'No fault is active.'}
            onclick={() => canHeal && desk.heal()}
            >{faults.healing ? 'Healing…' : 'Heal everything'}</button
          >
        {/if}
      </div>
    {/if}
  </div>
</aside>

<style>
  /* As high as what stands beside it: its panel scrolls. */
  aside {
    grid-area: side;
    display: flex;
    flex-direction: column;
    gap: var(--gap);
    contain: size;
  }
  .details {
    flex: 1;
    display: flex;
    flex-direction: column;
    min-height: 0;
    padding: 0.3rem var(--pad) 0.7rem;
  }
  :global(.wall) .details {
    --text: 1.45rem;
    --small: 1.3rem;
    font-size: var(--text);
  }
  /* Many choices: made at the wall, not read from afar. */
  :global(.wall) .dense {
    --text: 1.4rem;
    --small: 1.2rem;
    font-size: var(--text);
  }
  nav {
    flex-wrap: nowrap;
    gap: 0.9rem;
    margin-bottom: 0.3rem;
    border-bottom: 1px solid var(--line);
  }
  .tab {
    padding: 0.5em 0;
    border: 0;
    border-bottom: 3px solid transparent;
    border-radius: 0;
    color: var(--quiet);
    font-size: var(--small);
  }
  .tab[aria-current='true'] {
    border-color: var(--ink);
    color: var(--ink);
  }
  .close {
    margin-left: auto;
    padding: 0.5em 0.2em;
    color: var(--ink);
  }
  .panel {
    flex: 1;
    display: flex;
    flex-direction: column;
    gap: 0.5rem;
    min-height: 0;
    margin-right: calc(-1 * var(--pad) + 0.2rem);
    padding: 0.4rem calc(var(--pad) - 0.2rem) 0.4rem 0;
    overflow-y: auto;
    scrollbar-width: thin;
  }
  .acts {
    display: grid;
    grid-template-columns: 2fr 3fr;
    gap: 0.5rem;
    padding-top: 0.5rem;
  }
  /* Not the colour of what we break. */
  .now {
    border-color: var(--ink);
    color: var(--card);
    background: var(--ink);
  }
  .acts p {
    grid-column: 1 / -1;
    font-size: var(--small);
  }
  .acts > button:only-of-type {
    grid-column: 1 / -1;
  }
  @media (max-width: 900px) {
    aside {
      display: contents;
    }
    nav {
      flex-wrap: wrap;
      gap: 0 0.6rem;
    }
    .acts > button {
      white-space: normal;
    }
    .panel {
      overflow: visible;
    }
    .acts {
      position: fixed;
      inset: auto 0 0;
      z-index: 4;
      padding: 0.6rem;
      border-top: 1px solid var(--line);
      background: var(--card);
    }
  }
</style>
