<script lang="ts">
  import { useDesk } from '../../state/context';
  import type { Lesson } from '../../state/lesson.svelte';
  import { kStartOver, kStep, kStepsCount, type Action } from '../../view/lesson_steps';
  import WatchLink from './WatchLink.svelte';
  import Letter from './Letter.svelte';
  import OwnCluster from './OwnCluster.svelte';

  /** Shows the lesson's current step, which explains the map. The buttons change the step. */
  const { lesson, onclose }: { lesson: Lesson; onclose: () => void } = $props();
  const desk = useDesk();
  const { page, step, back } = $derived(lesson);
  const [before, point, after] = $derived(page.text);
  const isIdle = $derived(!lesson.busy && !desk.faults.busy && !desk.isOld);
  const isRecap = $derived(step === kStep.healed && page.points !== undefined);
  let isShared = $state.raw(false);
  let next = $state.raw<HTMLElement>();

  $effect(() => lesson.show());
  $effect(() => lesson.takeNotes());
  $effect(() => {
    if (desk.canAct) lesson.readAfterHealing();
  });

  function allows(action: Action | null): action is Action {
    if (action === null || !isIdle) return false;
    if (action.does === 'press' && lesson.clients.waiting[action.node]) return false;
    const breaks = action.does === 'kill' || action.does === 'cut';
    return action.does === 'follow' || (!desk.watchOnly && (!breaks || desk.whyNoFaults === null));
  }

  function press(action: Action | null): void {
    if (!allows(action)) return;
    // The button of a guess goes away, and would take the focus with it.
    if (action.does === 'guess') next?.focus({ preventScroll: true });
    void lesson.act(action);
  }

  function close(): void {
    if (step === kStep.healed) press(kStartOver);
    onclose();
    desk.closeLesson();
  }
</script>

{#snippet startOver(isBare: boolean)}
  {#if !desk.watchOnly}
    <button
      class={{ bare: isBare }}
      type="button"
      aria-disabled={!allows(kStartOver)}
      onclick={() => press(kStartOver)}>Start over</button
    >
  {/if}
{/snippet}

<section
  class={['lesson', { recap: isRecap, long: page.points ?? page.choices }]}
  aria-label="Lesson"
>
  <div class="cap">
    <h2>
      {isRecap
        ? 'Lesson complete'
        : `Lesson, step ${Math.min(step, kStepsCount)} of ${kStepsCount}`}
    </h2>
    {#if lesson.hasBegun && !isRecap}<span class="narrow">{@render startOver(true)}</span>{/if}
    <button
      class="bare"
      type="button"
      aria-label="Share a link for watching only"
      aria-expanded={isShared}
      onclick={() => (isShared = !isShared)}>Share</button
    >
    <button class="bare" type="button" aria-label="Close the lesson" onclick={close}>Close</button>
  </div>
  {#if isShared}<WatchLink />{/if}
  <div class="steps wide">
    {#each { length: kStepsCount }, index (index)}<i class={{ on: index < step }}></i>{/each}
    {#if lesson.hasBegun && !isRecap}{@render startOver(true)}{/if}
  </div>
  <h3>{page.title}</h3>
  <!-- The last page has a count that changes every second, which is not read aloud. -->
  <p class="text" data-testid="lesson" aria-live={isRecap ? 'off' : 'polite'}>
    {#if desk.isOld}The lesson waits for current data.{:else}{before}<b>{point}</b>{after}{/if}
  </p>
  {#if page.points}
    <ul data-testid="points">
      {#each page.points as [mark, claim, evidence] (mark)}
        <li><Letter {mark} isQuiet={isRecap} /> <span><b>{claim}</b> {evidence}</span></li>
      {/each}
    </ul>
  {/if}
  {#if page.choices && !desk.watchOnly}
    <div class="choices" role="group" aria-label="Your guess">
      {#each page.choices as choice (choice)}
        <button class="breaks" type="button" onclick={() => press({ does: 'guess', choice })}
          >{choice}</button
        >
      {/each}
    </div>
  {/if}
  {#if lesson.problem}<p class="problem" role="alert">{lesson.problem}</p>{/if}
  {#if isRecap}
    <OwnCluster isDemo={desk.followed.snapshot?.cluster.simulated === true}
      >{@render startOver(false)}</OwnCluster
    >
  {:else if desk.watchOnly && page.action?.does !== 'follow'}
    <p class="quiet small">You are watching. Somebody else leads the lesson.</p>
  {:else}
    <div class="moves">
      <button type="button" aria-disabled={!allows(back)} onclick={() => press(back)}>Back</button>
      <button
        class={['next', { go: page.action?.does !== 'guess' }]}
        type="button"
        id="lesson-next"
        title="The key N leads here"
        aria-disabled={!allows(page.action)}
        data-testid="lesson-next"
        bind:this={next}
        onclick={() => press(page.action)}>{page.button}</button
      >
    </div>
  {/if}
</section>

<style>
  .lesson {
    max-height: 100%;
    overflow-y: auto;
    scrollbar-width: thin;
  }
  .cap {
    gap: 1rem;
  }
  h2 {
    flex: 1;
  }
  .steps {
    display: flex;
    gap: 0.25rem;
    align-items: center;
    height: 1.5rem;
    margin-bottom: 0.25rem;
  }
  .steps button {
    margin-left: 0.5rem;
  }
  i {
    flex: 1;
    height: 0.1875rem;
    border-radius: 0.125rem;
    background: var(--edge);
  }
  .on {
    background: var(--ink);
  }
  /* Four lines hold the text of most steps, so that the buttons keep their place. */
  .text {
    min-height: 6em;
    margin: 0.375rem 0 0.75rem;
    color: var(--quiet);
    line-height: 1.5;
    overflow-wrap: anywhere;
  }
  b {
    color: var(--ink);
    font-weight: 500;
  }
  .long .text {
    min-height: 0;
  }
  ul,
  .choices {
    display: grid;
    gap: 0.375rem;
    margin-bottom: 0.75rem;
  }
  li {
    display: flex;
    gap: 0.625rem;
    color: var(--quiet);
  }
  li,
  .recap .text {
    font-size: var(--small);
    line-height: 1.4;
  }
  .recap li b {
    display: block;
  }
  .problem {
    margin-bottom: 0.75rem;
    color: var(--hurt);
  }
  .moves {
    display: flex;
    gap: 0.5rem;
  }
  .choices button,
  .moves button {
    height: 2.25rem;
  }
  .next {
    flex: 1;
    padding: 0;
    font-size: var(--text);
  }
  /* On a phone the card replaces the two main buttons, so that it is seen together with the nodes. */
  @media (max-width: 700px) {
    section.lesson:not(.recap) {
      position: fixed;
      inset: auto 0 0;
      z-index: 5;
      padding-block: 0.625rem 0.75rem;
      border-top: 1px solid var(--edge);
      border-radius: 0.875rem 0.875rem 0 0;
      background: var(--card);
      box-shadow: 0 -6px 20px #0002;
    }
    :global(body:has(section.lesson:not(.recap)) header .acts),
    .lesson:not(:has(ul)) h3 {
      display: none;
    }
    .text {
      min-height: 0;
      margin: 0.125rem 0 0.625rem;
      line-height: 1.4;
    }
    .choices {
      grid-auto-flow: column;
      margin-bottom: 0.5rem;
    }
    .choices button {
      padding: 0 0.375rem;
      white-space: normal;
    }
    .choices button,
    .moves button {
      height: 2.75rem;
    }
  }
</style>
