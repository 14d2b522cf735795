<script lang="ts">
  import { countOf, type Write } from '../view/write';
  import Drum from './Drum.svelte';

  /** Shows how many replicas answer a write, and whether that is enough to commit it. */
  interface Props {
    write: Write;
    /** True if the count is not drawn under the nodes of its side, and so must name the side. */
    isApart: boolean;
  }
  const { write, isApart }: Props = $props();
  const { title, why, tone } = $derived(countOf(write));
</script>

<div class={['count', tone, write.outcome]} data-testid="count">
  <span>
    {#each write.voters as id (id)}<Drum
        kind={write.behind.includes(id) ? 'copy' : write.answering.includes(id) ? 'yes' : 'gone'}
      />{/each}
  </span>
  <p><b>{title}</b> <span>{isApart && write.side ? `Through ${write.side.name}.` : why}</span></p>
</div>

<style>
  .count {
    position: relative;
    z-index: 1;
    display: flex;
    align-items: center;
    gap: 0.7em;
    padding: 0.3em 0.7em;
    border: 0.12em solid;
    border-radius: 0.6em;
    background: var(--card);
  }
  .count > span {
    display: flex;
    gap: 0.25em;
  }
  b {
    display: block;
    font-size: var(--text);
  }
  p > span {
    color: var(--ink);
  }
  .hurt {
    background: var(--hurt-soft);
  }
  .risk {
    background: var(--risk-soft);
  }
  .unsure {
    border-style: dashed;
  }
</style>
