<script lang="ts">
  import { useDesk } from '../state/context';
  import ReportsPanel from './ReportsPanel.svelte';
  import ScenariosPanel from './ScenariosPanel.svelte';

  /** The tab Tests: the scenarios that can run, and the reports of what has happened. */
  const desk = useDesk();
</script>

<!-- It scrolls, so the keyboard must reach it. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="sheet" role="region" aria-label="Tests" tabindex="0">
  <div class="pair">
    {#if !desk.watchOnly}<section><ScenariosPanel /></section>{/if}
    <section><ReportsPanel /></section>
  </div>
</div>

<style>
  .sheet {
    outline-offset: -2px;
  }
</style>
