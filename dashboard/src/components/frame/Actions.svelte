<script lang="ts">
  import { useDesk } from '../../state/context';
  import { isOpen } from '../../view/words';
  import Icon from '../shared/Icon.svelte';

  /** The two main buttons. They keep their place: in the header, and at the bottom of a phone. */
  const { retry }: { retry: () => void } = $props();
  const desk = useDesk();
  const { cluster, chaosd } = desk;
  const { controls } = $derived(desk);
  const panel = $derived(desk.view.panel);
  /** Between two steps of a run no fault is open, and healing stops the run. */
  const canHeal = $derived(
    chaosd.running !== null || (cluster.snapshot?.faults.some(isOpen) ?? false),
  );
</script>

<div class="row acts">
  {#if desk.offline}
    <a class="button" href="#report">Back to the report</a>
  {:else}
    {#if desk.mode === 'past'}
      <button type="button" onclick={() => desk.backToLive()}>Back to live</button>
    {:else if cluster.retryInMs !== null}
      <button type="button" onclick={retry}>Retry now</button>
    {:else if !controls}
      <button type="button" aria-pressed={panel === 'ask'} onclick={() => desk.toggle('ask')}>
        Can I stop a node?
      </button>
    {:else}
      <button
        class="breaks"
        type="button"
        aria-pressed={panel === 'break'}
        aria-disabled={desk.whyNoFaults !== null}
        aria-describedby={desk.whyNoFaults ? 'why-not' : undefined}
        onclick={() => desk.whyNoFaults === null && desk.toggle('break')}
      >
        <Icon name="bolt" />Break…
      </button>
    {/if}
    {#if controls}
      <button
        class="heal"
        type="button"
        aria-disabled={!canHeal || controls.healing}
        title={canHeal ? null : 'No fault is active.'}
        onclick={() => canHeal && controls.healAll()}
      >
        {controls.healing ? 'Healing…' : 'Heal everything'}
      </button>
    {/if}
  {/if}
</div>

<style>
  .acts {
    gap: 0.5rem;
    margin-left: -0.75rem;
  }
  .heal {
    min-width: 7.875rem;
  }
  .breaks[aria-pressed='true'] {
    background: var(--did-soft);
  }
  @media (max-width: 960px) {
    .acts {
      margin-left: 1rem;
    }
  }
  @media (max-width: 700px) {
    .acts {
      position: fixed;
      inset: auto 0 0;
      z-index: 4;
      margin: 0;
      padding: 0.5rem var(--pad);
      border-top: 1px solid var(--line);
      background: var(--page);
    }
    .acts > * {
      flex: 1;
      height: 2.75rem;
      font-size: var(--text);
    }
  }
</style>
