<script lang="ts">
  import { untrack } from 'svelte';
  import type { Question } from '../../state/controls.svelte';
  import { repeat } from '../../state/watch.svelte';
  import { restAfter } from '../../state/rest.svelte';
  import { capital, stop } from '../../view/words';

  /** Asked where clients would suffer, and by the lesson on a real cluster. */
  const { question }: { question: Question } = $props();
  const { title, reassess, answer, risk: first } = untrack(() => question);
  const kAgainMs = 3_000;
  let risk = $state.raw(first);
  const isRead = restAfter(() => risk.hash);
  let askedCount = 0;
  $effect(() => repeat(async () => {
    if (askedCount++ > 0) risk = (await reassess?.()) ?? risk;
    return kAgainMs;
  }));
  $effect(() => () => answer(null));
  let dialog = $state.raw<HTMLDialogElement>();

  // The native dialog traps the focus, closes on Escape and restores the focus.
  function open(element: HTMLDialogElement): void {
    element.showModal();
  }

  function accept({ detail: clicks }: MouseEvent): void {
    // The dialog may have opened under the pointer between the two halves of a double click.
    if (clicks > 1 || !isRead()) return;
    answer(risk);
    dialog?.close();
  }
</script>

<dialog bind:this={dialog} {@attach open} onclose={() => answer(null)} aria-labelledby="question-title" aria-describedby="question-text">
  <h2 id="question-title">{title}?</h2>
  <ul id="question-text">
    {#each risk.reasons as reason, index (index)}<li>{stop(capital(reason))}</li>{:else}<li>There is no risk any more.</li>{/each}
  </ul>
  <div>
    <!-- Enter cancels. -->
    <!-- svelte-ignore a11y_autofocus -->
    <button type="button" autofocus onclick={() => dialog?.close()}>Cancel</button>
    <button class="go" type="button" aria-disabled={!isRead()} onclick={accept}>{title}</button>
  </div>
</dialog>

<style>
  dialog {
    width: min(32em, calc(100vw - 2rem));
    padding: 1.5rem;
    border: 2px solid var(--hurt);
    border-radius: 0.8rem;
    color: var(--ink);
    background: var(--card);
  }
  dialog::backdrop {
    background: rgb(10 14 20 / 0.55);
  }
  h2 {
    color: var(--ink);
    font-size: calc(var(--text) * 1.4);
  }
  ul {
    margin: 0.8rem 0 1.4rem;
    line-height: 1.45;
  }
  li + li {
    margin-top: 0.5em;
  }
  div {
    display: flex;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: 0.6rem;
  }
</style>
