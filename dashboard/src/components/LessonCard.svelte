<script lang="ts">
  import { useDesk } from '../state/context';
  import { kSteps } from '../view/lesson';

  /** Shows the lesson's current step, which explains the map. The button starts the next step. */
  const { onclose }: { onclose: () => void } = $props();
  const desk = useDesk();
  const { lesson, faults } = desk;
  const { page, step } = $derived(lesson);
  const isReady = $derived(page.action !== null && desk.whyNoFaults === null && !faults.busy);

  function close(): void {
    onclose();
    desk.closeLesson();
  }

  function next(): void {
    if (!isReady || !page.action) return;
    if (page.action.does === 'finish') close();
    else void lesson.act(page.action);
  }
</script>

<section class="lesson card" aria-label="Lesson">
  <div class="head">
    <h2>Lesson, step {step + 1} of {kSteps.length}</h2>
    <button type="button" aria-label="Close the lesson" onclick={close}>Close ✕</button>
  </div>
  <ol>
    {#each kSteps as { short }, index (short)}
      <li class={{ done: index <= step }} aria-current={index === step ? 'step' : undefined}>
        {short}
      </li>
    {/each}
  </ol>
  <h3>{kSteps[step]?.name}</h3>
  <p data-testid="lesson">{desk.isOld ? 'The lesson waits for current data.' : page.text}</p>
  {#if lesson.problem}
    <p class="risk" role="alert">{lesson.problem}</p>
  {:else}
    <p class="quiet" data-testid="watch"><b>Watch:</b> {page.watch}</p>
  {/if}
  <!-- Screen readers get the text without the counts that change every second. -->
  <p class="sr-only" role="status">{step < 4 ? page.text : page.button}</p>
  <button class="go" type="button" aria-disabled={!isReady} data-testid="lesson-next" onclick={next}
    >{page.button}</button
  >
</section>

<style>
  /* The card is high enough for every step, so that the button keeps its place. */
  .lesson {
    position: relative;
    flex: none;
    display: flex;
    flex-direction: column;
    gap: 0.35rem;
    min-height: 19rem;
    padding: 0.4rem var(--pad) 0.7rem;
    border-color: var(--lead);
  }
  .head {
    display: flex;
    align-items: center;
    justify-content: space-between;
  }
  .head button {
    min-height: 24px;
    padding: 0;
    border: 0;
    color: var(--quiet);
    font-size: var(--small);
    font-weight: 400;
  }
  ol {
    display: flex;
    gap: 0.25rem;
  }
  li {
    flex: 1;
    padding-top: 0.2rem;
    border-top: 0.25rem solid var(--line);
    color: var(--quiet);
    font-size: var(--small);
    overflow: hidden;
    white-space: nowrap;
  }
  .done {
    border-color: var(--ink);
  }
  [aria-current] {
    color: var(--ink);
    font-weight: 700;
  }
  h3 {
    color: var(--ink);
    font-size: var(--text);
    font-weight: 700;
  }
  .go {
    margin-top: auto;
    white-space: normal;
  }
  /* At these widths the card is as wide as the page, so its text takes fewer lines. */
  @media (min-width: 600px) and (max-width: 900px) {
    .lesson {
      min-height: 15rem;
    }
  }
</style>
