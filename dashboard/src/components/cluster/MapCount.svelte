<script lang="ts">
  import { countOf, type Write } from '../../view/write';
  import Square from '../shared/Square.svelte';

  /** Shows how many replicas answer a write, and whether that is enough to commit it. */
  interface Props {
    write: Write;
    table: string;
    /** True if the count is not drawn under the nodes of its side, and so must name the side. */
    isApart: boolean;
  }
  const { write, table, isApart }: Props = $props();
  const { title, text, answering, tone } = $derived(countOf(write, table, isApart));
</script>

<p class={['count', tone]} style:flex-grow={write.reach.length || 1} data-testid="count">
  <span class="pips plain">
    {#each write.voters as id, index (id)}
      <Square fill={index < answering ? 'copy' : 'hollow'} followed={index < answering} />
    {/each}
  </span>
  <span><b class="t">{title}:</b> {text}</span>
</p>

<style>
  .count {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 0.5625rem;
    font-size: var(--text);
    line-height: 1.15;
  }
  .pips {
    --square: 0.875rem;
    display: flex;
    gap: 0.1875rem;
  }
</style>
