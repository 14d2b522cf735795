<script lang="ts">
  import { kLevels, type Overview } from '../../api/exporter_api';
  import { count, list } from '../../view/format';
  import { kAnswerLooks } from '../../view/operate';
  import { capital, stop } from '../../view/words';
  import Icon from '../shared/Icon.svelte';

  /** Shows for each database whether it survives the loss of any one node, zone or region. */
  const { survival, lacksNodes }: { survival: Overview['survival']; lacksNodes: boolean } =
    $props();
  const title = $derived(`Survives losing ${lacksNodes ? 'another' : 'any'}`);
  // Nobody expects a cluster to survive its only zone or region.
  const levels = $derived(kLevels.filter((level) => !survival.undivided.includes(level)));
</script>

{#if survival.databases.length === 0}
  <h2>Survival</h2>
  <p class="quiet small">{stop(capital(survival.reason))}</p>
{:else}
  <table aria-label="Survival" data-testid="survival">
    <thead>
      <tr>
        <th scope="col"><h2>{title}</h2></th>
        {#each levels as level (level)}<th scope="col" class="quiet small">
            {capital(level)}
          </th>{/each}
      </tr>
    </thead>
    <tbody>
      {#each survival.databases as database (database.name)}
        {const { name, alike, can_lose_nodes: spare } = $derived(database)}
        <tr>
          <th scope="row">
            {name || 'Other tables'}{alike > 0 ? ` and ${count(alike)} more` : ''}
          </th>
          {#each levels as level (level)}
            {const { survives, lost_with: places } = $derived(database[level])}
            {const { word, icon, tone } = $derived(kAnswerLooks[survives])}
            {const named = $derived(alike > 0 ? [] : places)}
            {const note = $derived(level === 'node' && spare > 1 ? [`${spare} at once`] : named)}
            <td title={list(named, 8)}>
              <span class={['say', tone]}>
                <Icon name={icon} />{word}{note.length === 1 ? ` (${note[0]})` : ''}
              </span>
            </td>
          {/each}
        </tr>
      {/each}
    </tbody>
  </table>
  {#if survival.note}
    <p class="quiet small" data-testid="survival-note">{stop(survival.note)}</p>
  {/if}
{/if}

<style>
  table {
    width: 100%;
    border-collapse: collapse;
  }
  th {
    font-weight: 400;
    text-align: left;
    overflow-wrap: anywhere;
  }
  th,
  td {
    padding: 0 0.5rem 0 0;
  }
  thead th {
    padding-bottom: 0.375rem;
  }
  tbody tr {
    height: clamp(1.75rem, 3.6vh, 2.5rem);
    border-top: 1px solid var(--line);
  }
</style>
