<script lang="ts">
  import { kLevels, type Overview } from '../../api/exporter_api';
  import { list } from '../../view/format';
  import { kAnswerLooks } from '../../view/operate';
  import { capital, stop } from '../../view/words';
  import Icon from '../shared/Icon.svelte';

  /** Shows for each database whether it survives the loss of any one node, zone or region. */
  const { survival, lacksNodes }: { survival: Overview['survival']; lacksNodes: boolean } =
    $props();
  const title = $derived(`Survives losing ${lacksNodes ? 'another' : 'any'}`);
</script>

{#if survival.databases.length === 0}
  <h2>Survival</h2>
  <p class="quiet small">{stop(capital(survival.reason))}</p>
{:else}
  <table aria-label="Survival" data-testid="survival">
    <thead>
      <tr>
        <th scope="col"><h2>{title}</h2></th>
        {#each kLevels as level (level)}<th scope="col" class="quiet small">{capital(level)}</th
          >{/each}
      </tr>
    </thead>
    <tbody>
      {#each survival.databases as database (database.name)}
        <tr>
          <th scope="row">{database.name || 'Other tables'}</th>
          {#each kLevels as level (level)}
            {@const { survives, lost_with: places } = database[level]}
            {@const { word, icon, tone } = kAnswerLooks[survives]}
            <td title={list(places, 8)}>
              <span class={['say', tone]}>
                <Icon name={icon} />{word}{places.length === 1 ? ` (${places[0]})` : ''}
              </span>
            </td>
          {/each}
        </tr>
      {/each}
    </tbody>
  </table>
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
