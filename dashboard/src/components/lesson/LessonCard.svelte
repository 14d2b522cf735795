<script lang="ts">
  import { useDesk } from '../../state/context';
  import type { Lesson } from '../../state/lesson.svelte';
  import { kChapters } from '../../view/lesson';
  import type { Action } from '../../view/lesson_page';
  import TableList from '../operate/TableList.svelte';
  import Icon from '../shared/Icon.svelte';
  import Glyph from './Glyph.svelte';
  import Letter from './Letter.svelte';
  import OwnCluster from './OwnCluster.svelte';
  import WatchLink from './WatchLink.svelte';

  /** Lists the lesson's chapters. The open one explains the map, and has one button that leads on. */
  const { lesson, onclose }: { lesson: Lesson; onclose: () => void } = $props();
  const desk = useDesk();
  const { page, step, hasBegun } = $derived(lesson);
  let isShared = $state.raw(false);
  /** A phone shows only the open chapter, unless the reader asks for all. */
  let showsAll = $state.raw(false);
  let next = $state.raw<HTMLElement>();

  $effect(() => lesson.observe());

  function allows(action: Action | null): action is Action {
    if (action === null || desk.faults.busy || desk.isOld || desk.watchOnly) return false;
    if (action.does === 'press') return !lesson.clients.waiting[action.node];
    return (action.does !== 'kill' && action.does !== 'cut') || desk.whyNoFaults === null;
  }

  async function press(action: Action | null): Promise<void> {
    if (!allows(action)) return;
    showsAll = false;
    await lesson.act(action);
    // The button may have gone with its chapter, and taken the focus with it.
    if (action.does === 'open' || document.activeElement === document.body)
      document.getElementById('lesson-next')?.focus({ preventScroll: true });
  }
</script>

<section class={['lesson', { begun: hasBegun, folded: hasBegun && !showsAll }]} aria-label="Lesson">
  <div class="cap">
    <h2>Lesson</h2>
    {#if hasBegun}
      <button
        class="bare narrow"
        type="button"
        aria-expanded={showsAll}
        onclick={() => (showsAll = !showsAll)}>Chapters</button
      >
    {/if}
    <button
      class="bare"
      type="button"
      aria-label="Share a watch-only link"
      title="Share a watch-only link"
      aria-expanded={isShared}
      onclick={() => (isShared = !isShared)}><Icon name="eye" /></button
    >
    <button
      class="bare"
      type="button"
      aria-label="Close the lesson"
      title="Close the lesson"
      onclick={onclose}><Icon name="no" /></button
    >
  </div>
  {#if isShared}<WatchLink />{/if}
  <ol>
    {#each kChapters as chapter, index (chapter.step)}
      {@const isFirst = !hasBegun && index === 0}
      <li class={{ open: chapter.step === step }}>
        {#if desk.watchOnly || chapter.step === step}
          <h3 class="title"><Glyph {index} />{chapter.title}</h3>
        {:else}
          <button
            class={['title', { go: isFirst && !lesson.isFinished }]}
            type="button"
            id={isFirst ? 'lesson-next' : undefined}
            onclick={() => press({ does: 'open', step: chapter.step })}
            ><Glyph {index} /><span>{chapter.title}</span><Icon name="next" /></button
          >
        {/if}
        {#if chapter.step === step && page}
          <div class="text">
            <div class="text" data-testid="lesson" aria-live="polite">
              {#each desk.isOld ? ['The lesson is waiting for current data.'] : page.text as text, at (at)}
                <p>
                  {#each text.split('*') as part, place (place)}{#if place % 2}<b>{part}</b
                      >{:else}{part}{/if}{/each}
                </p>
              {/each}
              {#each page.points ?? [] as [mark, claim, evidence] (mark)}
                <p class="point"><Letter {mark} /> <span><b>{claim}</b> {evidence}</span></p>
              {/each}
            </div>
            {#if desk.watchOnly}<p>You are watching. Someone else is leading the lesson.</p>
            {:else}
              {#if page.choices}
                <div class="choices" role="group" aria-label="Your guess">
                  {#each page.choices as guess (guess)}
                    <button
                      class="breaks"
                      type="button"
                      onclick={() => (next?.focus(), lesson.note({ guess }))}>{guess}</button
                    >
                  {/each}
                </div>
              {/if}
              <button
                class={['next', { go: page.action?.does !== 'finish' }]}
                type="button"
                id="lesson-next"
                title="Press N to jump to this button"
                aria-disabled={!allows(page.action)}
                bind:this={next}
                onclick={({ detail: clicks }) =>
                  (clicks < 2 || page.action?.does === 'press') && press(page.action)}
                >{page.button}</button
              >
            {/if}
            {#if desk.teaches && desk.scene && desk.followed.unavailable}<TableList
                scene={desk.scene}
              />{/if}
          </div>
        {/if}
      </li>
    {/each}
  </ol>
  {#if lesson.problem ?? lesson.failure}
    <p class="t hurt" role="alert">
      {lesson.problem ?? `The lesson cannot be read: ${lesson.failure}.`}
    </p>
  {/if}
  {#if lesson.isFinished && !hasBegun}
    <OwnCluster isDemo={desk.followed.snapshot?.cluster.simulated === true} />
  {/if}
</section>

<style>
  .lesson {
    max-height: 100%;
    overflow-y: auto;
    scrollbar-width: thin;
  }
  .cap {
    gap: 0.75rem;
  }
  .cap button {
    min-width: 1.5rem;
  }
  h2 {
    flex: 1;
  }
  ol {
    display: grid;
    gap: 0.25rem;
    margin: 0.5rem -0.75rem;
  }
  .title {
    display: flex;
    align-items: center;
    gap: 0.875rem;
    width: 100%;
    height: clamp(3rem, 8.4vh, 4.75rem);
    padding: 0 0.75rem;
    border: 0;
    border-radius: 0.625rem;
    font-size: 0.9375rem;
    line-height: 1.25;
    text-align: left;
    white-space: normal;
  }
  .begun .title {
    height: clamp(2.875rem, 11vh - 2.4rem, 3.75rem);
  }
  button.title:not(.go) {
    background: none;
  }
  button.title:not(.go):hover {
    background: var(--line);
  }
  .title span {
    flex: 1;
  }
  .open {
    border-radius: 0.75rem;
    background: var(--card);
    box-shadow:
      0 0 0 1px var(--line),
      var(--shadow);
  }
  .text {
    display: grid;
    gap: 0.625rem;
    color: var(--quiet);
    line-height: 1.45;
    overflow-wrap: anywhere;
  }
  li > .text {
    --list-height: 19vh;
    padding: 0 0.75rem 0.875rem;
  }
  b {
    color: var(--ink);
    font-weight: 500;
  }
  .point {
    display: flex;
    gap: 0.625rem;
  }
  .point b {
    display: block;
  }
  .choices {
    display: grid;
    gap: 0.375rem;
  }
  .next {
    height: 2.375rem;
    padding: 0;
    font-size: var(--text);
  }
  /* On a phone the lesson replaces the two main buttons, so that it is seen together with the nodes. */
  @media (max-width: 700px) {
    section.lesson {
      position: fixed;
      inset: auto 0 0;
      z-index: 5;
      max-height: 60%;
      padding-block: 0.375rem 0;
      border-top: 1px solid var(--edge);
      box-shadow: 0 -6px 20px #0002;
    }
    :global(body:has(section.lesson) header .acts),
    .folded li:not(.open),
    .folded h3 {
      display: none;
    }
    .lesson .title,
    .next {
      height: 2.625rem;
    }
    .folded .open {
      background: none;
      box-shadow: none;
    }
    ol {
      gap: 0;
      margin-block: 0.125rem;
    }
    .text {
      gap: 0.375rem;
      font-size: var(--small);
      line-height: 1.3;
    }
    .point b {
      display: inline;
    }
    .point b::after {
      content: ':';
    }
    .choices {
      grid-auto-flow: column;
    }
    .choices button {
      padding: 0;
    }
  }
</style>
