<script lang="ts">
  import { kLegend } from '../view/legend';

  /** Explains the page's words and marks. `brief` shows only the first section until a click. */
  const { brief = false }: { brief?: boolean } = $props();
  let isWhole = $state.raw(false);
  const parts = $derived(Object.entries(kLegend).slice(0, brief && !isWhole ? 1 : undefined));
</script>

{#each parts as [heading, entries], index (heading)}
  <div class="head">
    <h2>{heading}</h2>
    {#if brief && index === 0}
      <button
        class="chip"
        type="button"
        aria-expanded={isWhole}
        onclick={() => (isWhole = !isWhole)}>All words and marks</button
      >
    {/if}
  </div>
  <dl>
    {#each entries as [name, meaning] (name)}
      <div>
        <dt>{name}:</dt>
        <dd>{meaning}.</dd>
      </div>
    {/each}
  </dl>
{/each}

<style>
  .head {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    margin-top: 0.4rem;
  }
  dl > div {
    padding: 0.15em 0;
  }
  dt,
  dd {
    display: inline;
  }
  dt {
    font-weight: 700;
  }
</style>
