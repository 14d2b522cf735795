<script lang="ts">
  import type { Snippet } from 'svelte';
  import CodeBox from '../tests/CodeBox.svelte';

  /** Ends the lesson with the command for the reader's own cluster. `children` is a button. */
  const { isDemo, children }: { isDemo: boolean; children: Snippet } = $props();
  const kCommand = 'faultline up --url "$DB_URL"';
  let isExplained = $state.raw(false);
</script>

<div class="own">
  <h3>Now your own cluster</h3>
  <p class="quiet small">
    {isDemo ? 'Stop the demo, and see' : 'See'} what yours would survive.
  </p>
  <CodeBox title="This command only watches" text={kCommand} />
  <div class="row">
    {@render children()}
    <button
      class="go"
      type="button"
      id="lesson-next"
      aria-expanded={isExplained}
      onclick={() => (isExplained = !isExplained)}>How to connect</button
    >
  </div>
  {#if isExplained}
    <p class="quiet small" {@attach (text) => text.scrollIntoView({ block: 'nearest' })}>
      Use the URL that you give to <code>cockroach sql</code>, such as
      <code>postgresql://user@host:26257?sslmode=verify-full</code>. With the same URL,
      <code>faultline doctor --url</code> checks the login and names each privilege that is missing.
    </p>
  {/if}
</div>

<style>
  .own {
    display: grid;
    gap: 0.375rem;
    padding-top: 0.75rem;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  .row {
    gap: 0.5rem;
  }
  code {
    font-size: 0.72rem;
  }
  .go {
    flex: 1;
  }
</style>
