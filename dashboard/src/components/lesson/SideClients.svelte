<script lang="ts">
  import type { Lesson } from '../../state/lesson.svelte';
  import type { Cut } from '../../view/cut_clients';
  import { capital, stop } from '../../view/words';
  import Letter from './Letter.svelte';
  import SideClient from './SideClient.svelte';

  /** Shows a client for each side of a cut, and continues the line of the cut between two of them. */
  interface Props {
    lesson: Lesson;
    cut: Cut;
    /** Where the lines between the nodes end, as shares of the width. */
    cracks: number[];
  }
  const { lesson, cut, cracks }: Props = $props();
  const { counter, problem, isCut, voters } = $derived(lesson.clients);
  const hasLine = $derived(cracks.length === 1 && cut.clients.length === 2);
  const from = $derived(100 * (cracks[0] ?? 0));

  const isExplained = $derived(lesson.isShown && lesson.page.evidence !== undefined);
  let both = $state.raw<HTMLElement>();
  // On a phone, the lesson's explanation would cover its own evidence.
  $effect(() => {
    if (isExplained) both?.scrollIntoView({ block: 'nearest' });
  });

  const note = $derived.by(() => {
    if (counter?.problem) return `The counter cannot be used: ${counter.problem}`;
    const lacks = (side: number[]) => !side.some((id) => voters.includes(id));
    const bare = cut.clients.find(({ side }) => lacks(side));
    if (problem || !isCut || !bare || voters.length === 0) return problem;
    return cut.voters.includes(bare.node)
      ? `The cut has lasted so long that the majority has replaced the copy ${bare.where}, which does not know that yet`
      : `The counter has no current copy ${bare.where}, so even old data may get no answer there`;
  });
</script>

<div class="both" bind:this={both} data-testid="side-clients">
  <div class={['sides', { cut: isCut, two: cut.clients.length === 2 }]}>
    {#each cut.clients as client (client.node)}<SideClient {lesson} {cut} {client} />{/each}
    {#if hasLine}
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        <path d="M{from} 3L{(from + 100) / 3} 6L50 10l-.3 20 .6 18-.6 20 .6 16-.6 14" />
      </svg>
      {#if isExplained}<span><Letter mark="P" /></span>{/if}
    {/if}
  </div>
  <p class={problem ? 't hurt' : 'quiet'} role="status">{stop(capital(note))}</p>
</div>

<style>
  .sides {
    position: relative;
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(min(100%, 17rem), 1fr));
    gap: 0.5rem 1.25rem;
    padding-top: clamp(1.5rem, 3.6vh, 2.75rem);
  }
  .two {
    column-gap: 3rem;
  }
  svg {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    pointer-events: none;
  }
  path {
    fill: none;
    stroke: var(--did);
    stroke-width: 0.22em;
    stroke-linecap: round;
    stroke-linejoin: round;
    vector-effect: non-scaling-stroke;
  }
  span {
    position: absolute;
    top: 10%;
    left: 50%;
    translate: -50% -50%;
  }
  p {
    min-height: 1.4em;
  }
  @media (max-width: 700px) {
    .both {
      scroll-margin-bottom: 7rem;
    }
    .sides {
      grid-template-columns: minmax(0, 1fr);
      padding-top: 0;
    }
    .sides > :global(div + div) {
      padding-top: 0.5rem;
      border-top: 1px solid var(--line);
    }
    .cut > :global(div + div) {
      border-top: 2px dashed var(--did);
    }
    svg,
    span {
      display: none;
    }
  }
</style>
