<script lang="ts">
  import type { Node } from '../../stream/types';
  import { entryOf, limitsOf, valueOf, type Draft } from '../../view/catalogue';
  import { toggled } from '../../view/places';

  /** The parameters of one kind of fault, with their limits: rows of the grid of "Break…". */
  interface Props {
    draft: Draft;
    nodes: Node[];
    change: (part: Partial<Draft>) => void;
  }
  const { draft, nodes, change }: Props = $props();
  const kPeersMax = 20;

  const entry = $derived(entryOf(draft.kind));
  const others = $derived(
    nodes.map((node) => node.node_id).filter((id) => !draft.nodes.includes(id)),
  );
  const set = (name: string, value: number | string | null) =>
    change({ fields: { ...draft.fields, [name]: value } });
</script>

{#each entry.fields as field (field)}
  <h3><label for={field.name}>{field.label}</label></h3>
  <p class="quiet">
    <input
      id={field.name}
      type="number"
      min={field.min}
      placeholder={field.value === null ? 'optional' : ''}
      aria-describedby="{field.name}-limits"
      value={valueOf(draft, field)}
      oninput={({ currentTarget: { value } }) => set(field.name, value ? Number(value) : null)}
    />
    <span id="{field.name}-limits">{limitsOf(field)}</span>
  </p>
{/each}
{#if entry.peers !== 'none'}
  <h3>Peers</h3>
  <div class="chips" role="group" aria-label="Peers">
    <button
      class="chip"
      type="button"
      aria-pressed={draft.peers.length === 0}
      onclick={() => change({ peers: [] })}>all</button
    >
    {#each others.slice(0, kPeersMax) as id (id)}
      <button
        class="chip"
        type="button"
        aria-pressed={draft.peers.includes(id)}
        aria-label="Peer n{id}"
        onclick={() => change({ peers: toggled(draft.peers, { name: '', nodes: [id] }) })}
        >n{id}</button
      >
    {/each}
  </div>
{/if}
{#each entry.choices as { name, label, options } (name)}
  <h3><label for={name}>{label}</label></h3>
  <select
    id={name}
    value={draft.fields[name] ?? Object.keys(options)[0]}
    onchange={({ currentTarget }) => set(name, currentTarget.value)}
  >
    {#each Object.entries(options) as [value, text] (value)}<option {value}>{text}</option>{/each}
  </select>
{/each}

<style>
  input {
    width: 6.8em;
    margin-right: 0.3em;
  }
</style>
