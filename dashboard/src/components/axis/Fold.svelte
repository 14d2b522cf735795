<script lang="ts">
  import { useDesk } from '../../state/context';
  import Icon from '../shared/Icon.svelte';
  import Square from '../shared/Square.svelte';
  import TimeAxis from './TimeAxis.svelte';

  /** Folds the time axis away during the lesson, except in the chapters that need it. */
  const desk = useDesk();
  let isOpen = $derived(desk.lesson?.showsTime ?? false);
</script>

<div class="row quiet small">
  <button class="bare" type="button" aria-expanded={isOpen} onclick={() => (isOpen = !isOpen)}>
    Timeline<Icon name="down" />
  </button>
  <p class="row end">
    {#if desk.lesson?.trip}Only the clients’ results are measured. The paths and discs are an
      illustration.
    {:else}<Square fill="copy" />{(desk.followed.squares?.per ?? 1) > 1
        ? `= ${desk.followed.squares?.per} replicas`
        : 'replica'}{/if}
  </p>
</div>
{#if isOpen}<TimeAxis />{/if}

<style>
  div {
    --square: 0.75rem;
    padding: 0.25rem var(--pad);
  }
  p {
    gap: 0.4375rem;
  }
  [aria-expanded='false'] :global(.i) {
    rotate: 180deg;
  }
</style>
