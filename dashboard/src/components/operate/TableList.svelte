<script lang="ts">
  import { useDesk } from '../../state/context';
  import { count } from '../../view/format';
  import type { Scene } from '../../view/scene';
  import { silenceOf } from '../../view/tables';
  import { capital, stop } from '../../view/words';
  import Icon from '../shared/Icon.svelte';
  import Square from '../shared/Square.svelte';
  import WithCode from '../shared/WithCode.svelte';

  /** Lists the unavailable tables with the evidence for each, and says how much is measured. */
  const { scene }: { scene: Scene } = $props();
  const desk = useDesk();
  const { unavailable, tables } = $derived(desk.followed);
  const checks = $derived(scene.snapshot.table_checks);
</script>

{#snippet table(name: string)}
  {@const short = tables.find((one) => one.name === name)?.short ?? name}
  <button
    type="button"
    class="bare"
    title="Follow {name} on the map"
    onclick={() => desk.show({ tab: 'cluster', follow: name })}
    ><span class="sr-only">{name.slice(0, -short.length)}</span>{short}</button
  >
{/snippet}

{#if unavailable || checks}
  <section class={['small', desk.isOld ? 'plain' : 'hurt']} id="table-list" tabindex="-1">
    {#if unavailable}
      {@const { listed, more } = unavailable}
      <h2 class="title">Unavailable tables{desk.isOld ? ', as of the last data' : ''}</h2>
      <ul aria-label="Unavailable tables">
        {#each listed as { name, check } (name)}
          <li>
            {@render table(name)}
            {#if check?.state === 'silent'}
              <span class="say num end"><Icon name="clock" />{silenceOf(check, scene.now)}</span>
            {:else}
              <span class="say plain end"
                ><Square fill="stuck" />no quorum{check?.state === 'answers'
                  ? '; its last check got an answer'
                  : ''}</span
              >
            {/if}
          </li>
        {/each}
      </ul>
      {#if more > 0}<p>And {count(more)} more.</p>{/if}
    {:else}
      <h2 class="cap">Tables</h2>
    {/if}
    <p class="quiet" data-testid="measured">
      {#if checks}{stop(capital(checks.sentence))}
      {:else}No table is measured; that takes <code>--collector.tables</code>.{/if}
    </p>
    {#each [checks?.problem, checks?.disagreement] as text, index (index)}
      {#if text}<p class="t risk"><WithCode text={stop(capital(text))} /></p>{/if}
    {/each}
  </section>
{/if}

<style>
  section {
    --square: 0.75rem;
    display: flex;
    flex-direction: column;
    gap: 0.375rem;
    outline-offset: -2px;
    overflow-wrap: anywhere;
  }
  .title {
    font-size: var(--title);
  }
  code {
    white-space: nowrap;
  }
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(100%, 17rem), 1fr));
    column-gap: 2rem;
    max-height: var(--list-height, none);
    overflow-y: auto;
  }
  li {
    display: flex;
    position: relative;
    flex-wrap: wrap;
    gap: 0 0.5rem;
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
