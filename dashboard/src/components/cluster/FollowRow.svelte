<script lang="ts">
  import { tick } from 'svelte';
  import { useDesk } from '../../state/context';
  import { count } from '../../view/format';
  import { toneOf } from '../../view/node_card';
  import { withSharedRange } from '../../view/shared_range';
  import { keyOf } from '../../view/squares';
  import { summaryOf } from '../../view/tables';
  import Icon from '../shared/Icon.svelte';
  import Square from '../shared/Square.svelte';

  /** Shows the followed table with a list to choose from, which tables work, and the key. */
  const desk = useDesk();
  const kIconOf = { good: 'ok', risk: 'warn', hurt: 'no', plain: 'unsure' } as const;

  const { snapshot, ranges, tables, choices, table, squares } = $derived(desk.followed);
  const summary = $derived(snapshot && tables.length > 0 ? summaryOf(tables, snapshot) : null);
  const entry = $derived(ranges?.tables.find(({ name }) => name === table?.name));
  const size = $derived(entry ? withSharedRange(entry).ranges : 0);
  const followedName = $derived(
    size > 1 ? `1 of ${count(size)} ranges of ${table?.short}` : (table?.short ?? ''),
  );
  const silent = $derived(
    snapshot?.nodes.find((node) => squares?.nodes.get(node.node_id)?.isSilent),
  );

  async function showList(): Promise<void> {
    desk.open('story');
    await tick();
    document.getElementById('table-list')?.focus();
  }
</script>

{#if table}
  <div class="button follow">
    <span class="quiet" aria-hidden="true">Follow</span>
    <span class="name" aria-hidden="true">{table.short}</span><Icon name="down" />
    <select
      name="followed"
      aria-label="Follow a table"
      value={table.name}
      onchange={({ currentTarget }) => desk.show({ follow: currentTarget.value })}
    >
      {#each choices as { name, short, state, meaning } (name)}
        <option value={name} data-state={state}>
          {short}{state === 'available' ? '' : `: ${meaning}`}
        </option>
      {/each}
    </select>
  </div>
{/if}
{#if summary && summary.stopped.length > 0}
  <button type="button" class="tables bare" data-testid="tables" onclick={showList}>
    <span class="say hurt"><Icon name="no" /><u>{summary.text}</u></span>
  </button>
{:else if summary}
  <p class={['tables say', desk.isOld ? 'plain' : summary.tone]} data-testid="tables">
    {#if desk.isOld}As of the last data: {summary.text.toLowerCase()}{:else}<Icon
        name={kIconOf[summary.tone]}
      />{summary.text}{/if}
  </p>
{/if}
{#if squares}
  <ul
    class={['key quiet', silent && snapshot && toneOf(silent, snapshot)]}
    aria-label="Legend"
    data-testid="key"
  >
    {#each keyOf(squares, followedName) as [square, text], index (index)}
      <li class={{ scale: index === 0 && squares.per > 1 }}>
        <Square {...square} /><span class="name">{text}</span>
      </li>
    {/each}
  </ul>
{/if}

<style>
  .follow {
    position: relative;
    flex: none;
    height: var(--tools);
    padding: 0 0.5rem 0 0.625rem;
  }
  .name {
    max-width: 15em;
    overflow: hidden;
    text-overflow: ellipsis;
  }
  /* The browser's own list lies invisibly over the button, and works for any number of tables. */
  select {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    opacity: 0;
    cursor: pointer;
  }
  .follow:has(:focus-visible) {
    outline: 2px solid var(--ink);
    outline-offset: 2px;
  }
  .tables {
    flex: none;
    justify-content: start;
    text-underline-offset: 0.25em;
  }
  .key {
    --square: 0.75rem;
    flex: 1;
    display: flex;
    flex-wrap: wrap;
    justify-content: flex-end;
    gap: 0 1rem;
    min-width: 0;
    margin-right: 0.5rem;
    line-height: 1.25;
  }
  .key li {
    display: flex;
    align-items: center;
    gap: 0.4375rem;
    min-width: 0;
    white-space: nowrap;
  }
  .scale {
    color: var(--ink);
    font-weight: 600;
  }
  @media (max-width: 700px) {
    .follow .name {
      max-width: 7em;
    }
    .tables,
    .key {
      order: 1;
      flex: 0 0 100%;
    }
    .key {
      justify-content: flex-start;
      gap: 0.25rem 0.875rem;
      margin: 0;
    }
  }
</style>
