<script lang="ts">
  import type { Snippet } from 'svelte';
  import type { Tone } from '../../view/words';

  /** A box with an answer: what would happen, or what is odd. */
  interface Props {
    title: string;
    tone: Tone | 'good';
    children: Snippet;
  }
  const { title, tone, children }: Props = $props();
</script>

<div class={['answer', tone]} role="status" data-testid="answer">
  <b>{title}</b>
  <p>{@render children()}</p>
</div>

<style>
  .answer {
    padding: 0.5rem 0.75rem;
    border-left: 3px solid var(--tone);
    border-radius: 0.25rem 0.5rem 0.5rem 0.25rem;
    background: var(--soft);
  }
  .none {
    --tone: var(--lead);
    --soft: color-mix(in srgb, var(--line) 55%, var(--page));
  }
  b {
    display: block;
  }
  .answer:not(.none) b {
    color: var(--tone);
  }
  p {
    font-size: var(--small);
  }
</style>
