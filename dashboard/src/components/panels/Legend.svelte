<script lang="ts">
  import { kLegend } from '../../view/legend';

  /** Explains the page's words and marks. `brief` shows only the first section until a click. */
  const { brief = false }: { brief?: boolean } = $props();
  let isWhole = $state.raw(false);
  const parts = $derived(Object.entries(kLegend).slice(0, brief && !isWhole ? 1 : undefined));
</script>

{#each parts as [heading, entries], index (heading)}
  <div class={['cap', { later: index > 0 || !brief }]}>
    <h2>{heading}</h2>
    {#if brief && index === 0}
      <button
        class="bare"
        type="button"
        aria-expanded={isWhole}
        onclick={() => (isWhole = !isWhole)}>{isWhole ? 'Fewer words' : 'All words'}</button
      >
    {/if}
  </div>
  <dl>
    {#each entries as [name, meaning] (name)}
      <dt>{name}</dt>
      <dd class="quiet">{meaning}</dd>
    {/each}
  </dl>
{/each}

<style>
  .later {
    margin-top: 1rem;
  }
  h2 {
    font: inherit;
  }
  dl {
    display: grid;
    grid-template-columns: 6.5em minmax(0, 1fr);
    gap: 0.5rem 0.75rem;
    margin-top: 0.625rem;
    font-size: var(--small);
  }
  dt {
    font-weight: 500;
  }
</style>
