<script lang="ts">
  import { innerWidth } from 'svelte/reactivity/window';
  import { useDesk } from '../../state/context';
  import type { Lesson } from '../../state/lesson.svelte';
  import { restAfter } from '../../state/rest.svelte';
  import { kChapters } from '../../view/lesson';
  import type { Action } from '../../view/lesson_page';
  import { stop } from '../../view/words';
  import TableList from '../operate/TableList.svelte';
  import Icon from '../shared/Icon.svelte';
  import Glyph from './Glyph.svelte';
  import Letter from './Letter.svelte';
  import OwnCluster from './OwnCluster.svelte';
  import WatchLink from './WatchLink.svelte';

  /** Lists the lesson's chapters. The open one explains the map, and has one button that leads on. */
  const { lesson, onclose }: { lesson: Lesson; onclose: () => void } = $props();
  const desk = useDesk();
  const { controls } = $derived(desk);
  const { page, step, hasBegun } = $derived(lesson);
  const isFinished = $derived(lesson.state === 'finished');
  const isRead = restAfter(() => [page?.button, page?.skip?.button]);
  const isListRead = restAfter(() => step);
  let isShared = $state.raw(false);
  /** A phone shows only the open chapter, unless the reader asks for all. */
  let showsAll = $state.raw(false);
  const isFolded = $derived(hasBegun && !showsAll && (innerWidth.current ?? 0) <= 1100);
  const hasFaults = $derived(
    desk.followed.snapshot?.faults.some(({ state }) => state === 'active'),
  );
  let next = $state.raw<HTMLElement>();
  let height = $state.raw(0);

  // In one column the card covers this much of the page.
  $effect(() => document.documentElement.style.setProperty('--lesson', `${height}px`));
  $effect(() => lesson.observe());
  $effect(() => lesson.plans.poll());
  // A chapter opens at the top of the page. One with clients then scrolls on to them.
  $effect.pre(() => {
    void step;
    for (const one of document.querySelectorAll('html, .stage')) one.scrollTop = 0;
  });

  function allows(action: Action | null): action is Action {
    if (action === null || controls?.busy || desk.isOld) return false;
    const isOffered = action === page?.action || action === page?.skip?.action;
    if (!(isOffered ? isRead() : isListRead())) return false;
    return action.does !== 'press' || !lesson.clients.waiting[action.node];
  }

  async function press(action: Action | null): Promise<void> {
    if (!controls || !allows(action)) return;
    showsAll = false;
    await lesson.act(controls, action);
    // The button may have gone with its chapter, and taken the focus with it.
    if (action.does === 'open' || document.activeElement === document.body)
      document.getElementById('lesson-next')?.focus({ preventScroll: true });
  }
</script>

<section
  class={['lesson', { begun: hasBegun, folded: isFolded }]}
  aria-label="Lesson"
  bind:offsetHeight={height}
>
  <div class="cap">
    <h2>{isFolded ? kChapters.find((one) => one.step === step)?.title : 'Lesson'}</h2>
    {#if hasBegun && (innerWidth.current ?? 0) <= 1100}
      <button
        class="bare"
        type="button"
        aria-expanded={showsAll}
        onclick={() => (showsAll = !showsAll)}
      >
        Chapters
      </button>
    {/if}
    <button
      class="bare"
      type="button"
      aria-label="Share a watch-only link"
      title="Share a watch-only link"
      aria-expanded={isShared}
      onclick={() => (isShared = !isShared)}
    >
      <Icon name="eye" />
    </button>
    <button
      class="bare"
      type="button"
      aria-label="Close the lesson"
      title="Close the lesson"
      onclick={onclose}
    >
      <Icon name="no" />
    </button>
  </div>
  {#if isShared}<WatchLink />{/if}
  <ol>
    {#each lesson.isKnown ? kChapters : [] as chapter, index (chapter.step)}
      {const isFirst = $derived(!hasBegun && index === 0)}
      <li class={{ open: chapter.step === step }}>
        {#if !controls || chapter.step === step}
          <h3 class="title"><Glyph {index} />{chapter.title}</h3>
        {:else}
          <button
            class={['title', { go: isFirst && !isFinished }]}
            type="button"
            aria-disabled={!isListRead()}
            id={isFirst ? 'lesson-next' : undefined}
            onclick={() => press({ does: 'open', step: chapter.step })}
          >
            <Glyph {index} /><span>{chapter.title}</span><Icon name="next" />
          </button>
        {/if}
        {#if chapter.step === step && page}
          <div class="text">
            <div class="text" data-testid="lesson" aria-live="polite">
              {#each desk.isOld ? ['The lesson is waiting for current data.'] : page.text as text, at (at)}
                <p>
                  {#each text.split('*') as part, place (place)}{#if place % 2}<b>
                        {part}
                      </b>{:else}{part}{/if}{/each}
                </p>
              {/each}
              {#each page.points ?? [] as [mark, claim, evidence] (mark)}
                <p class="point"><Letter {mark} /> <span><b>{claim}</b> {evidence}</span></p>
              {/each}
            </div>
            {#if !controls}<p>You are watching.</p>
            {:else}
              {#if page.choices}
                <div class="choices" role="group" aria-label="Your guess">
                  {#each page.choices as guess (guess)}
                    <button
                      class={{ breaks: (lesson.guess ?? guess) === guess }}
                      type="button"
                      aria-pressed={lesson.guess === guess}
                      onclick={() => (next?.focus(), (lesson.guess = guess))}
                    >
                      {guess}
                    </button>
                  {/each}
                </div>
              {/if}
              <button
                class="next go"
                type="button"
                id="lesson-next"
                title="Press N to jump to this button"
                aria-disabled={!allows(page.action)}
                bind:this={next}
                onclick={() => press(page.action)}
              >
                {page.button}
              </button>
              {#if page.skip}
                {const { button, action } = $derived(page.skip)}
                <button
                  class="bare skip-link"
                  type="button"
                  aria-disabled={!allows(action)}
                  onclick={() => press(action)}
                >
                  Skip: {button.replace(/^./, (one) => one.toLowerCase())}
                </button>
              {/if}
              <p class="waits small" role="status" data-testid="waits">
                {page.waits && stop(`Waiting: ${page.waits}`)}
              </p>
            {/if}
            {#if desk.teaches && desk.scene && desk.followed.unavailable}<TableList
                scene={desk.scene}
              />{/if}
          </div>
        {/if}
      </li>
    {/each}
  </ol>
  {#if controls && hasFaults && !hasBegun && (innerWidth.current ?? 0) <= 700}
    <button class="heal" type="button" onclick={() => controls.healAll()}>Heal everything</button>
  {/if}
  {#if lesson.shared.failure}
    <p class="t hurt" role="alert">The lesson cannot be read: {lesson.shared.failure}.</p>
  {/if}
  {#if isFinished}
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
  .skip-link {
    justify-self: center;
    font-size: var(--small);
    text-decoration: underline;
  }
  .heal {
    width: 100%;
    height: 2.625rem;
    margin-bottom: 0.5rem;
  }
  .waits:empty {
    position: absolute;
  }
  /* In one column the lesson stays at the bottom, so that it is seen together with the nodes. */
  @media (max-width: 700px) {
    :global(body:has(section.lesson) header .acts) {
      display: none;
    }
  }
  @media (max-width: 1100px) {
    :global(html:has(section.lesson)) {
      padding-bottom: var(--lesson);
      scroll-padding-bottom: var(--lesson);
    }
    section.lesson {
      position: fixed;
      inset: auto 0 0;
      z-index: 5;
      max-height: 60%;
      padding-block: 0.375rem 0;
      border-top: 1px solid var(--edge);
      box-shadow: 0 -6px 20px #0002;
    }
    .folded li:not(.open),
    .folded h3 {
      display: none;
    }
    .lesson .title,
    .next {
      height: 2.625rem;
    }
    .next {
      order: 1;
    }
    .folded h2 {
      color: var(--ink);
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
