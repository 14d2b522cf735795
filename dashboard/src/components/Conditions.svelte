<script lang="ts">
  import type { Plan } from '../api/chaos_api';
  import { ago } from '../view/format';
  import { capital, stop } from '../view/words';

  /** The conditions of a yes, as `faultline can-i --explain` prints them. */
  const { conditions = [] }: { conditions?: Plan['conditions'] | undefined } = $props();
  const held = $derived(conditions.filter((one) => one.state === 'holds').length);
</script>

{#if conditions.length > 0}
  <!-- The list opens below the fold of its panel, where the answer may cover it. -->
  <details
    class="small"
    ontoggle={({ currentTarget: list }) => {
      if (list.open) list.scrollIntoView();
    }}
  >
    <summary>{held} of {conditions.length} conditions were seen to hold</summary>
    <ul>
      {#each conditions as one (one.name)}
        <li>
          <b>{capital(one.state)}:</b>
          {stop(one.claim)}
          <span class="quiet">
            {stop(capital(one.evidence))}
            {one.age_ms === null ? '' : `Seen ${ago(one.age_ms)}.`}
          </span>
        </li>
      {/each}
    </ul>
  </details>
{/if}

<style>
  li {
    margin-block: 0.3em;
  }
</style>
