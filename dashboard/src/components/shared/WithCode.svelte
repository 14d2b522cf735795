<script lang="ts">
  /** Shows a sentence of the exporter, with its commands between backticks as code. */
  const { text }: { text: string } = $props();
</script>

{#each text.split('`') as part, index (index)}{#if index % 2 === 1}<code>
      {part}
    </code>{:else}{part}{/if}{/each}
