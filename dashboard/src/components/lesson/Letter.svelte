<script lang="ts">
  /** Draws C, A, P or a number in a circle. */
  const { mark }: { mark: string } = $props();
</script>

<i data-testid="letter">{mark}</i>

<style>
  i {
    flex: none;
    display: inline-grid;
    place-items: center;
    width: 1.125rem;
    height: 1.125rem;
    border-radius: 50%;
    color: var(--page);
    background: var(--ink);
    font: 600 var(--tiny) / 1 var(--sans);
  }
</style>
