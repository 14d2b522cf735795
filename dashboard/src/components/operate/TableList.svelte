<script lang="ts">
  import { useDesk } from '../../state/context';
  import { count } from '../../view/format';
  import type { Scene } from '../../view/scene';
  import { capital, stop } from '../../view/words';
  import Icon from '../shared/Icon.svelte';
  import WithCode from '../shared/WithCode.svelte';

  /** Lists the unavailable tables with the judge's one duration, and says if some are not measured. */
  const { scene }: { scene: Scene } = $props();
  const desk = useDesk();
  const { unavailable, tables } = $derived(desk.followed);
  const checks = $derived(scene.snapshot.table_checks);
  const isPartly = $derived(checks && checks.tables_measured !== checks.tables_total);
  const lasted = $derived(scene.incident?.downtime?.unavailable?.text);
</script>

{#snippet table(name: string)}
  {const short = $derived(tables.find((one) => one.name === name)?.short ?? name)}
  <button type="button" class="bare" onclick={() => desk.show({ tab: 'cluster', follow: name })}>
    <span class="sr-only">{name.slice(0, -short.length)}</span>{short}
  </button>
{/snippet}

{#if desk.followed.hasTableNews || isPartly}
  <section class={['small', desk.isOld ? 'plain' : 'hurt']} id="table-list" tabindex="-1">
    {#if unavailable}
      {const { listed, more } = $derived(unavailable)}
      <div class="head">
        <h2>Unavailable tables{desk.isOld ? ', as of the last data' : ''}</h2>
        {#if lasted}<span class="say num"><Icon name="clock" />for {lasted}</span>{/if}
      </div>
      <ul aria-label="Unavailable tables">
        {#each listed as { name, check } (name)}
          <li>
            {@render table(name)}
            <span class="why">{check?.state === 'silent' ? 'no response' : 'no quorum'}</span>
          </li>
        {/each}
      </ul>
      {#if more > 0}<p>And {count(more)} more.</p>{/if}
    {:else}
      <h2 class="cap">Tables</h2>
    {/if}
    {#if !checks}<p class="quiet">
        Table checks are off. To turn them on, start Faultline with
        <code>FAULTLINE_COLLECTOR_TABLES=true</code>.
      </p>
    {:else if isPartly}<p class="quiet">{stop(capital(checks.sentence))}</p>{/if}
    {#each [checks?.problem, checks?.disagreement] as text, index (index)}
      {#if text}<p class="t risk"><WithCode text={stop(capital(text))} /></p>{/if}
    {/each}
  </section>
{/if}

<style>
  section {
    display: flex;
    flex-direction: column;
    gap: 0.375rem;
    outline-offset: -2px;
    overflow-wrap: anywhere;
  }
  .head {
    display: flex;
    flex-wrap: wrap;
    justify-content: space-between;
    color: var(--ink);
  }
  /* Whether a table was measured or computed shows only where the reader points. */
  .why {
    position: absolute;
    right: 0;
    padding-left: 0.25rem;
    color: var(--hurt);
    background: var(--rail);
    line-height: 1.5rem;
    pointer-events: none;
  }
  li:not(:hover, :focus-within) .why {
    clip-path: inset(50%);
  }
  code {
    white-space: nowrap;
  }
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 7.5rem), 1fr));
    column-gap: 1rem;
    max-height: var(--list-height, none);
    overflow-y: auto;
  }
  li {
    display: flex;
    position: relative;
    padding-block: 0.125rem;
    border-top: 1px solid var(--line);
  }
  button.bare {
    height: auto;
    min-height: 1.5rem;
    color: var(--ink);
    outline-offset: -2px;
    text-align: left;
    white-space: normal;
  }
  button:hover {
    text-decoration: underline;
  }
</style>
