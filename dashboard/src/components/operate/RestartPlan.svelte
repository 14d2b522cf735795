<script lang="ts">
  import type { Overview } from '../../api/exporter_api';
  import type { Node } from '../../stream/types';
  import { plural } from '../../view/format';
  import { placeNames } from '../../view/places';
  import { capital, stop } from '../../view/words';

  /** Shows the batches in which the nodes could restart now, or why they could not. */
  const { plan, nodes }: { plan: Overview['restart_plan']; nodes: Node[] } = $props();
  const kShownMax = 12;
  const { batches } = $derived(plan);
  const planned = $derived(batches.reduce((sum, batch) => sum + batch.nodes.length, 0));
  const isReady = $derived(plan.answer === 'yes');
</script>

<div class="row">
  <h2>Restart plan</h2>
  <span class={['small', isReady ? 'quiet' : 't risk']}>
    {#if isReady}{plural(planned, 'node')} in {batches.length}
      {batches.length === 1 ? 'batch' : 'batches'}{:else}On hold{/if}
  </span>
</div>
<ol class="small" data-testid="restart-plan">
  {#each batches.slice(0, kShownMax) as batch, index (index)}
    <li>
      <b class={{ isReady }}>{placeNames(nodes, batch.nodes)}</b>
      <span class="quiet">Batch {index + 1}</span>
    </li>
  {/each}
</ol>
<p class="quiet small">
  {isReady ? 'Replicas move, so check again before each batch.' : stop(capital(plan.reason))}
  {#if batches.length > kShownMax}<code>faultline restart-plan</code> lists all batches.{/if}
</p>

<style>
  ol {
    display: flex;
    flex-wrap: wrap;
    gap: 0.5rem;
    margin-block: 0.5rem;
  }
  li {
    display: grid;
    gap: 0.125rem;
    text-align: center;
  }
  b {
    padding: 0.375rem 0.875rem;
    border: 1px dashed var(--lead);
    border-radius: 0.5rem;
  }
  .isReady {
    border-color: transparent;
    background: var(--good-soft);
  }
</style>
