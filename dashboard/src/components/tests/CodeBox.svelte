<script lang="ts">
  import type { Snippet } from 'svelte';
  import Icon from '../shared/Icon.svelte';

  /** Shows a file or a command, with a button that copies it. `children` are further buttons. */
  const { title, text, children }: { title: string; text: string; children?: Snippet } = $props();
  let box = $state.raw<HTMLElement>();
  let last = $state.raw({ text: '', word: '' });

  async function copy(): Promise<void> {
    const copied = text;
    try {
      await navigator.clipboard.writeText(copied);
      last = { text: copied, word: 'Copied' };
    } catch {
      // Browsers offer the clipboard only over HTTPS and on localhost.
      if (box) getSelection()?.selectAllChildren(box);
      last = { text: copied, word: 'Selected' };
    }
  }
</script>

<div role="group" aria-label={title}>
  <div class="row">
    <h3 class="cap">{title}</h3>
    <button class="bare end" type="button" aria-live="polite" onclick={copy}>
      <Icon name="copy" />{last.text === text ? last.word : 'Copy'}
    </button>
    {@render children?.()}
  </div>
  <pre bind:this={box}>{#each text.split(/([\w-]+:(?=\s))/) as part, index (index)}<span
        class={{ quiet: index % 2 }}>{part}</span
      >{/each}</pre>
</div>

<style>
  div {
    overflow-wrap: anywhere;
  }
  .row :global(button.bare) {
    color: var(--ink);
  }
  pre {
    margin: 0.375rem 0 0;
    padding: 0.625rem 0.875rem;
    border: 1px solid var(--line);
    border-radius: 0.5rem;
    background: var(--rail);
    font: var(--tiny) / clamp(1.0625rem, 2.5vh, 1.4rem) var(--mono);
    white-space: pre-wrap;
  }
</style>
