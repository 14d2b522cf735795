<script lang="ts">
  import CodeBox from '../tests/CodeBox.svelte';

  /** Ends the lesson with the command for the reader's own cluster. */
  const { isDemo }: { isDemo: boolean } = $props();
  const kCommand = 'faultline up --url "$DB_URL"';
</script>

<div>
  <h3>Now try your own cluster</h3>
  <CodeBox title="This command only watches" text={kCommand} />
  <p class="quiet small">
    {isDemo ? 'Stop the demo first.' : ''} Use the URL that you give to <code>cockroach sql</code>.
    <code>faultline doctor --url</code> checks its login and privileges.
  </p>
</div>

<style>
  div {
    display: grid;
    gap: 0.375rem;
    padding-block: 0.75rem;
    border-top: 1px solid var(--line);
  }
</style>
