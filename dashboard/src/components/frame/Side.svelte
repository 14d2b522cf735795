<script lang="ts">
  import { tick } from 'svelte';
  import { useDesk } from '../../state/context';
  import { idByHand } from '../../view/scene';
  import { isWatchLink, kWhyWatching } from '../../view/watch_link';
  import HelpPanel from '../panels/HelpPanel.svelte';
  import { later } from '../later.svelte';
  import NodePanel from '../panels/NodePanel.svelte';
  import Overview from '../panels/Overview.svelte';
  import Icon from '../shared/Icon.svelte';
  import WithCode from '../shared/WithCode.svelte';

  /** The side column: the lesson and the story, or the panel that was opened in their place. */
  const desk = useDesk();
  const { cluster, chaosd } = desk;
  const { controls } = $derived(desk);
  const kTitles = {
    break: 'Break something',
    ask: 'Can I stop it?',
    node: 'Details',
    help: 'Help',
  };

  const panel = $derived(desk.view.panel);
  /** The lesson hides the story, which has the same button. */
  const byHand = $derived(desk.scene && idByHand(desk.scene));
  let details = $state.raw<HTMLElement>();
  // Not at first: it needs a layout.
  $effect(() => {
    void panel;
    return () => details?.scrollTo(0, 0);
  });
  // In one column, a panel opens above the part of the page that may be in view.
  $effect(() => {
    if (panel !== 'story' && scrollY > 0) details?.scrollIntoView();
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
  function dismiss(): void {
    details?.focus({ preventScroll: true });
    if (controls) controls.error = null;
  }
  function closeLesson(): void {
    details?.focus({ preventScroll: true });
    desk.closeLesson();
  }
</script>

<aside aria-label="Lesson, timeline and details">
  {#if controls?.error}
    <div class="notice row t hurt" role="alert">
      <p data-testid="error">{controls.error}</p>
      <button class="bare" type="button" aria-label="Dismiss" onclick={dismiss}>
        <Icon name="no" />
      </button>
    </div>
  {/if}
  {#if later.hasFailed}
    <p class="notice t hurt" role="alert">
      Part of the web UI did not load. Reload it in your browser.
    </p>
  {:else if chaosd.needsToken && !isWatchLink(location.search)}
    <p class="notice t plain" data-testid="needs-token"><WithCode text={kWhyWatching.token} /></p>
  {:else if controls && desk.whyNoFaults && cluster.snapshot}
    <p class="notice t plain" id="why-not" data-testid="why-not">{desk.whyNoFaults}</p>
  {/if}
  {#if desk.showsLesson && later.parts && desk.lesson}
    <later.parts.LessonCard lesson={desk.lesson} onclose={closeLesson} />
  {/if}
  <!-- It scrolls, so the keyboard must reach it. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <div
    class={['details', { opened: panel !== 'story', urgent: desk.action?.unplanned }]}
    role="region"
    aria-label="Details"
    tabindex="0"
    bind:this={details}
  >
    {#if panel === 'story'}{#if !desk.teaches}<Overview />
      {:else if byHand && controls}
        <section>
          <button class="chip" type="button" onclick={() => desk.repeatAsScenario(byHand, true)}>
            Save as scenario
          </button>
        </section>
      {/if}
    {:else}
      <section>
        <div class="cap">
          <h2>{kTitles[panel]}</h2>
          <button class="bare" type="button" onclick={() => desk.open('story')}>Close</button>
        </div>
        {#if panel === 'break'}{#if later.parts && controls}<later.parts.BreakPanel
              {controls}
            />{/if}
        {:else if panel === 'ask'}{#if later.parts}<later.parts.AskPanel />{/if}
        {:else if panel === 'node'}<NodePanel />
        {:else}<HelpPanel />{/if}
      </section>
    {/if}
  </div>
</aside>

<style>
  aside {
    --inset: clamp(1rem, 2.7vh, 1.625rem);
    grid-area: side;
    display: flex;
    flex-direction: column;
    min-height: 0;
    border-left: 1px solid var(--line);
    background: var(--rail);
  }
  /* The lesson and every part of the details is a section with the same margins. */
  aside > :global(section),
  .details > :global(section) {
    flex: none;
    padding: var(--inset) var(--pad) var(--inset) calc(var(--pad) - 0.25rem);
  }
  aside > :global(section:has(+ .details > section)),
  .details > :global(section:not(:last-child)) {
    border-bottom: 1px solid var(--line);
  }
  .details {
    flex: 1;
    position: relative;
    display: flex;
    flex-direction: column;
    min-height: 0;
    overflow-y: auto;
    outline-color: var(--lead);
    outline-offset: -2px;
    scrollbar-width: thin;
  }
  .details > :global(section) {
    display: flex;
    flex-direction: column;
    gap: 0.5rem;
  }
  .opened > section {
    flex: 1 0 auto;
    padding-top: 0.75rem;
  }
  aside :global(.cap h2) {
    font: inherit;
  }
  .notice {
    padding: 0.625rem var(--pad) 0.625rem calc(var(--pad) - 0.25rem);
    border-bottom: 1px solid var(--line);
    background: var(--soft);
    font-size: var(--small);
    overflow-wrap: anywhere;
  }
  .notice.row {
    align-items: start;
    justify-content: space-between;
    gap: 0.5rem;
  }
  .notice button {
    flex: none;
    min-width: 1.5rem;
  }
  /* In one column, what was just opened comes before the picture, and the story comes last. */
  @media (max-width: 1100px) {
    aside {
      --inset: 1rem;
      display: contents;
    }
    aside > :global(section),
    .details > :global(section) {
      padding-left: var(--pad);
      background: var(--rail);
    }
    .details {
      flex: none;
      order: 2;
      border-block: 1px solid var(--line);
      overflow: visible;
    }
    /* The button that caused an error may be far down the page. */
    [role='alert'] {
      position: sticky;
      top: 0;
      z-index: 3;
    }
    .notice,
    .opened,
    .urgent,
    aside > :global(section) {
      order: -1;
    }
  }
</style>
