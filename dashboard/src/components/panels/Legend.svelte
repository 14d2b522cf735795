<script lang="ts">
  import { kLegend } from '../../view/legend';

  /** Explains the page's words and marks. */
</script>

{#each Object.entries(kLegend) as [heading, entries] (heading)}
  <h2 class="cap">{heading}</h2>
  <dl>
    {#each entries as [name, meaning] (name)}
      <dt>{name}</dt>
      <dd class="quiet">{meaning}</dd>
    {/each}
  </dl>
{/each}

<style>
  h2 {
    margin-top: 1rem;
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
