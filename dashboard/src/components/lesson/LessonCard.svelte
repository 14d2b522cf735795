<script lang="ts">
  import { useDesk } from '../state/context';
  import { kStep, kStepsCount, type Action } from '../view/lesson_steps';
  import WatchLink from './WatchLink.svelte';

  /** Shows the lesson's current step, which explains the map. The buttons change the step. */
  const { onclose }: { onclose: () => void } = $props();
  const desk = useDesk();
  const { lesson, faults } = desk;
  const { page, step, back } = $derived(lesson);
  const [before, point, after] = $derived(page.text);
  const isIdle = $derived(!lesson.busy && !faults.busy && !desk.isOld);
  let isShared = $state.raw(false);

  $effect(() => lesson.show());

  function allows(action: Action | null): action is Action {
    if (action === null || !isIdle) return false;
    const breaks = action.does === 'kill' || action.does === 'cut';
    return action.does === 'follow' || (!desk.watchOnly && (!breaks || desk.whyNoFaults === null));
  }

  function close(): void {
    onclose();
    desk.closeLesson();
  }

  async function press(action: Action | null): Promise<void> {
    if (allows(action) && (await lesson.act(action)) && action.does === 'finish') close();
  }
</script>

<section class="lesson" aria-label="Lesson">
  <div class="cap">
    <h2>{step === kStep.healed ? 'Lesson, the end' : `Lesson, step ${step} of ${kStepsCount}`}</h2>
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
  <div class="steps" aria-hidden="true">
    {#each { length: kStepsCount }, index (index)}<i class={{ on: index < step }}></i>{/each}
  </div>
  <h3>{page.title}</h3>
  <!-- The last page has a count that changes every second, which is not read aloud. -->
  <p class="text" data-testid="lesson" aria-live={step === kStep.healed ? 'off' : 'polite'}>
    {#if desk.isOld}The lesson waits for current data.{:else}{before}<b>{point}</b>{after}{/if}
  </p>
  {#if lesson.problem}<p class="problem" role="alert">{lesson.problem}</p>{/if}
  {#if desk.watchOnly && page.action?.does !== 'follow'}
    <p class="quiet small">You are watching. Somebody else leads the lesson.</p>
  {:else}
    <div class="moves">
      <button type="button" aria-disabled={!allows(back)} onclick={() => press(back)}>Back</button>
      <button
        class="go"
        type="button"
        aria-disabled={!allows(page.action)}
        data-testid="lesson-next"
        onclick={() => press(page.action)}>{lesson.busy ? 'Wait a moment…' : page.button}</button
      >
    </div>
  {/if}
</section>

<style>
  .cap {
    gap: 1rem;
  }
  h2 {
    flex: 1;
  }
  .steps {
    display: flex;
    gap: 0.25rem;
    margin: 0.5rem 0 clamp(0.75rem, 2vh, 1.125rem);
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
  .problem {
    margin-bottom: 0.75rem;
    color: var(--hurt);
  }
  .moves {
    display: flex;
    gap: 0.5rem;
  }
  .moves button {
    height: 2.25rem;
  }
  .go {
    flex: 1;
    padding: 0;
    font-size: var(--text);
  }
  /* On a phone the card replaces the two main buttons, so that it is seen together with the nodes. */
  @media (max-width: 700px) {
    section.lesson {
      position: fixed;
      inset: auto 0 0;
      z-index: 5;
      padding-block: 0.625rem 0.75rem;
      border-top: 1px solid var(--edge);
      border-radius: 0.875rem 0.875rem 0 0;
      background: var(--card);
      box-shadow: 0 -6px 20px #0002;
    }
    :global(body:has(section.lesson) header .acts),
    .steps,
    h3 {
      display: none;
    }
    .text {
      min-height: 0;
      margin: 0.125rem 0 0.625rem;
      line-height: 1.4;
    }
    .moves button {
      height: 2.75rem;
    }
  }
</style>
