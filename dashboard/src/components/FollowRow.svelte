<script lang="ts">
  import { useDesk } from '../state/context';
  import { count } from '../view/format';
  import { toneOf } from '../view/node_card';
  import { withSharedRange } from '../view/shared_range';
  import { keyOf } from '../view/squares';
  import { summaryOf } from '../view/tables';
  import Icon from './Icon.svelte';
  import Square from './Square.svelte';

  /** Shows the followed table with a list to choose from, which tables work, and the key. */
  const desk = useDesk();
  const kIconOf = { good: 'ok', risk: 'warn', hurt: 'no', plain: 'unsure' } as const;

  const { snapshot, ranges, tables, table, squares } = $derived(desk.followed);
  const summary = $derived(snapshot && tables.length > 0 ? summaryOf(tables, snapshot) : null);
  const entry = $derived(ranges?.tables.find(({ name }) => name === table?.name));
  const size = $derived(entry ? withSharedRange(entry).ranges : 0);
  const followedName = $derived(
    size > 1 ? `1 of ${count(size)} ranges of ${table?.short}` : (table?.short ?? ''),
  );
  const silent = $derived(
    snapshot?.nodes.find((node) => squares?.nodes.get(node.node_id)?.isSilent),
  );

  let stopped = $state.raw<HTMLElement>();
  let isListed = $state.raw(false);
  function closeFromOutside({ target }: Event): void {
    if (!stopped?.contains(target as Element)) isListed = false;
  }
  function close(): void {
    isListed = false;
    stopped?.querySelector('button')?.focus();
  }
  function onkeydown(event: KeyboardEvent): void {
    if (event.key !== 'Escape' || !isListed) return;
    event.stopPropagation();
    close();
  }
</script>

<svelte:document onpointerdown={closeFromOutside} onfocusin={closeFromOutside} />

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
      {#each tables as { name, short, state, meaning } (name)}
        <option value={name} data-state={state}
          >{short}{state === 'available' ? '' : `: ${meaning}`}</option
        >
      {/each}
    </select>
  </div>
{/if}
{#if summary && summary.stopped.length > 0}
  <div class="tables" bind:this={stopped}>
    <button
      type="button"
      class="hurt t"
      data-testid="tables"
      aria-expanded={isListed}
      onclick={() => (isListed = !isListed)}
      {onkeydown}><Icon name="no" />{summary.text}<Icon name="down" /></button
    >
    {#if isListed}
      <ul class="list" aria-label="Unavailable tables">
        {#each summary.stopped as { name } (name)}
          <li>
            <button
              type="button"
              {onkeydown}
              onclick={() => {
                desk.show({ follow: name });
                close();
              }}><span class="name">{name}</span><span class="quiet end">Follow</span></button
            >
          </li>
        {/each}
      </ul>
    {/if}
  </div>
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
    aria-label="Key"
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
  .follow,
  .tables > button {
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
    position: relative;
    flex: none;
  }
  .list {
    position: absolute;
    top: calc(100% + 0.375rem);
    z-index: 6;
    min-width: 100%;
    max-height: 18rem;
    padding: 0.25rem;
    overflow: auto;
    border: 1px solid var(--edge);
    border-radius: 0.625rem;
    background: var(--card);
    box-shadow: 0 0.5rem 1.5rem #0003;
  }
  .list button {
    gap: 1.5rem;
    width: 100%;
    height: var(--tools);
    padding: 0 0.5rem;
    border: 0;
    outline-offset: -2px;
  }
  .list button:hover {
    background: var(--hurt-soft);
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
