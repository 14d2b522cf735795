<script lang="ts">
  import { useDesk } from '../../state/context';
  import { capital, stop } from '../../view/words';

  /** Asked where clients would suffer, and by the lesson on a real cluster. */
  const { faults } = useDesk();
  let dialog = $state.raw<HTMLDialogElement>();

  // The native dialog traps the focus, closes on Escape and restores the focus.
  function open(element: HTMLDialogElement): void {
    element.showModal();
  }

  function accept({ detail: clicks }: MouseEvent): void {
    // The dialog may have opened under the pointer between the two halves of a double click.
    if (clicks > 1) return;
    void faults.question?.accept();
    dialog?.close();
  }
</script>

{#if faults.question}
  <dialog
    bind:this={dialog}
    {@attach open}
    onclose={() => faults.dismiss()}
    aria-labelledby="question-title"
    aria-describedby="question-text"
  >
    <h2 id="question-title">{faults.question.title}?</h2>
    <ul id="question-text">
      {#each faults.question.reasons as reason (reason)}
        <li>{stop(capital(reason))}</li>
      {/each}
    </ul>
    <div>
      <!-- Enter cancels. -->
      <!-- svelte-ignore a11y_autofocus -->
      <button type="button" autofocus onclick={() => dialog?.close()}>Cancel</button>
      <button class="go" type="button" onclick={accept}>{faults.question.title}</button>
    </div>
  </dialog>
{/if}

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
