<script lang="ts">
  import { useDesk } from '../../state/context';
  import { keysFor, toggleFullScreen } from '../../state/keys';
  import WithCode from '../shared/WithCode.svelte';
  import Legend from './Legend.svelte';

  const desk = useDesk();
  const kTheme = { auto: 'system', light: 'light', dark: 'dark' };

  function openFile(event: Event & { currentTarget: HTMLInputElement }): void {
    const file = event.currentTarget.files?.[0];
    if (file) desk.openFile(file);
  }
</script>

{#if desk.whyWatching && !desk.offline}
  <h2>Watch only</h2>
  <p class="small" data-testid="why-watching"><WithCode text={desk.whyWatching} /></p>
{/if}
<h2>View</h2>
<div class="chips">
  <button class="chip" type="button" onclick={() => desk.preferences.nextTheme()}
    >Theme: {kTheme[desk.preferences.theme]}</button
  >
  <button
    class="chip"
    type="button"
    aria-pressed={desk.view.wall}
    onclick={() => desk.show({ wall: !desk.view.wall })}>Wall display</button
  >
  {#if document.fullscreenEnabled}
    <button class="chip" type="button" onclick={toggleFullScreen}>Full screen</button>
  {/if}
</div>
<h2>Recording</h2>
<div class="chips">
  {#if !desk.offline}
    <a class="button chip" href="./api/v1/recording" download="faultline.ndjson"
      >Save the last 15 minutes</a
    >
  {/if}
  <label class="button chip"
    >Open a file…<input
      class="sr-only"
      type="file"
      accept=".ndjson,.gz"
      onchange={openFile}
    /></label
  >
</div>
<p class="quiet small">Or drop a recording anywhere in this window.</p>
<h2>Keyboard shortcuts</h2>
<dl>
  {#each keysFor(desk) as key (key.name)}
    <dt><kbd>{key.name}</kbd></dt>
    <dd>{key.does}</dd>
  {/each}
</dl>
<Legend />

<style>
  h2 {
    margin-top: 0.5rem;
  }
  dl {
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr);
    gap: 0.35em 0.9em;
    font-size: var(--small);
  }
  dt {
    font-weight: 600;
  }
  kbd {
    padding: 0.05em 0.4em;
    border: 1px solid var(--lead);
    border-radius: 0.3em;
    font: inherit;
  }
  label:focus-within {
    outline: 2px solid var(--ink);
  }
</style>
