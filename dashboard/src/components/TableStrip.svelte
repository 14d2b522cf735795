<script lang="ts">
  import { useDesk } from '../state/context';
  import { count } from '../view/format';
  import { someOf, tallyOf } from '../view/tables';

  /** Lists the user's tables with their state, and lets the user choose the one to follow. */
  const { width }: { width: number } = $props();
  const desk = useDesk();
  const { followed } = desk;
  /** The width of one table in em, when its state is shown as a word or as a sign. */
  const kWordEm = 9.5;
  const kSignEm = 7.2;

  const { tables, table } = $derived(followed);
  const room = $derived(width < 40 ? width : width - 20);
  const hasWords = $derived(tables.length * kWordEm <= room);
  const most = $derived(Math.max(6, 2 * Math.floor(room / kSignEm)));
  const shown = $derived(
    tables.length > most ? someOf(tables, table?.name ?? null, most - 1) : tables,
  );
  const { stopped, working } = $derived(tallyOf(tables));
  const isSplit = $derived(tables.some((one) => one.state === 'one_side'));
  const marked = $derived(new Set(desk.marked.values()));
</script>

<div class={['strip', { narrow: width < 40 }]}>
  <p class="quiet">
    <span id="follow">Follow a table</span>
    {#if stopped > 0}
      <b class="hurt">✕ {count(stopped)} stopped</b>
    {/if}
    {#if working > 0}
      <span>{count(working)} {isSplit ? 'on one side' : 'available'}</span>
    {/if}
  </p>
  <div
    class={['tables', { words: hasWords }]}
    role="radiogroup"
    aria-labelledby="follow"
    style:--columns={hasWords
      ? tables.length
      : width < 40
        ? 3
        : Math.ceil(Math.min(most, tables.length) / 2)}
  >
    {#each shown as { name, short, state, sign, word, meaning, tone } (name)}
      <label class={[state, { marked: marked.has(name) }]} title="{name}: {meaning}">
        <input
          type="radio"
          name="followed"
          value={name}
          data-state={state}
          aria-label="{name}: {meaning}"
          checked={name === table?.name}
          onclick={() => desk.show({ follow: name })}
        />
        {#if hasWords}
          <b>{short}</b><span class={tone === 'none' ? 'quiet' : tone}>{sign} {word}</span>
        {:else}
          <span class={tone}>{sign} {short}</span>
        {/if}
      </label>
    {/each}
    {#if shown.length < tables.length}
      <select
        aria-label="Follow another table"
        onchange={({ currentTarget: list }) => {
          desk.show({ follow: list.value });
          list.selectedIndex = 0;
        }}
      >
        <option value="">{count(tables.length - shown.length)} more</option>
        {#each tables as { name, short, sign } (name)}
          <option value={name}>{sign} {short}</option>
        {/each}
      </select>
    {/if}
  </div>
</div>

<style>
  .strip {
    display: flex;
    align-items: center;
    gap: 0.6em;
    min-height: 4.4em;
    padding: 0.2em var(--switch) 0.3em var(--pad);
    border-bottom: 1px solid var(--line);
  }
  p {
    display: grid;
    flex: 0 0 7.9em;
    line-height: 1.15;
    white-space: nowrap;
  }
  .tables {
    flex: 1;
    display: grid;
    grid-template-columns: repeat(var(--columns), minmax(0, 12em));
    gap: 2px;
    min-width: 0;
  }
  .words {
    gap: 0.4em;
  }
  label {
    position: relative;
    display: grid;
    align-content: center;
    min-height: 24px;
    padding: 0 0.3em;
    border: 1px solid var(--line);
    border-radius: 0.4em;
  }
  .words label {
    padding: 0.3em 0.5em;
  }
  label > :is(b, span) {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  input {
    position: absolute;
    inset: -1px;
    width: calc(100% + 2px);
    height: calc(100% + 2px);
    margin: 0;
    border-radius: inherit;
    background: none;
    appearance: none;
    cursor: pointer;
  }
  input:checked {
    border: 0.16em solid var(--ink);
  }
  .unavailable {
    background: var(--hurt-soft);
  }
  .marked {
    border: 1px dashed var(--did);
    background: var(--did-soft);
  }
  select {
    min-width: 0;
    padding-block: 0;
  }
  :global(.wall) .strip {
    min-height: 3.9em;
  }
  .narrow {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    padding: 0.3em var(--pad) 0.5em;
  }
  .narrow p {
    min-height: 3.5em;
    align-content: center;
  }
  .narrow label {
    min-height: 32px;
  }
</style>
