<script lang="ts">
  import { kGlossary, type Term } from '../../view/words';

  /** A word of the database, explained on hover, focus and touch. */
  const { term, text, end = false }: { term: Term; text: string; end?: boolean } = $props();
  const id = $props.id();

  function leave(event: KeyboardEvent): void {
    if (event.key !== 'Escape') return;
    event.stopPropagation();
    (event.currentTarget as HTMLElement).blur();
  }
</script>

<span class={['term', { last: end }]}
  ><button type="button" aria-describedby={id} onkeydown={leave}>{text}</button><span
    {id}
    role="tooltip">{kGlossary[term]}</span
  ></span
>

<style>
  .term {
    position: relative;
  }
  button {
    display: inline;
    height: auto;
    padding: 0;
    border: 0;
    border-radius: 0.2em;
    color: inherit;
    background: none;
    font: inherit;
    cursor: help;
  }
  button:hover {
    text-decoration: underline dotted 1px;
    text-underline-offset: 0.2em;
  }
  span[role] {
    display: none;
    position: absolute;
    top: 1.6em;
    left: 0;
    z-index: 5;
    width: max-content;
    max-width: 20em;
    padding: 0.6em 0.8em;
    border-radius: 0.5em;
    color: var(--card);
    background: var(--ink);
    font-size: var(--small);
    font-weight: 400;
    line-height: 1.35;
    letter-spacing: 0;
    text-align: left;
    white-space: normal;
  }
  .last span[role] {
    right: 0;
    left: auto;
  }
  button:hover + span,
  button:focus + span {
    display: block;
  }
</style>
