<script lang="ts">
  import type { Plan } from '../../api/chaos_api';
  import { ago } from '../../view/format';
  import { capital, stop } from '../../view/words';
  import Icon from '../shared/Icon.svelte';

  /** The conditions of a yes, as `faultline can-i --explain` prints them. */
  interface Props {
    conditions?: Plan['conditions'] | undefined;
    open?: boolean;
  }
  const { conditions = [], open = false }: Props = $props();
  const held = $derived(conditions.filter((one) => one.state === 'holds').length);
  const kLooks = {
    holds: ['ok', 'good'],
    assumed: ['warn', 'risk'],
    fails: ['no', 'hurt'],
    unknown: ['unsure', 'plain'],
  } as const;
  let showsAll = $state.raw(false);
  /** The reader's choice outlasts each new plan. */
  let isOpen = $derived(open);
</script>

{#if conditions.length > 0}
  <!-- The list opens below the fold of its panel, where the answer may cover it. -->
  <details
    class="small"
    bind:open={isOpen}
    ontoggle={({ currentTarget: list }) => {
      if (list.open && !open) list.scrollIntoView();
    }}
  >
    <summary>
      {held < conditions.length ? `${held} of ` : ''}{conditions.length} safety checks passed
    </summary>
    <ul>
      {#each conditions as one (one.name)}
        {const [icon, tone] = $derived(kLooks[one.state])}
        {const isSkipped = $derived(one.checked === false)}
        <li class={tone}>
          <span class="t"><Icon name={icon} /></span>
          <p>
            <b class={{ 'sr-only': one.state === 'holds' }}>
              {isSkipped ? 'Not checked' : capital(one.state)}:
            </b>
            {stop(capital(one.claim))}
            {#if showsAll || (one.state !== 'holds' && one.state !== 'assumed' && !isSkipped)}
              <span class="quiet">
                {stop(capital(one.evidence))}
                {one.age_ms === null ? '' : `Seen ${ago(one.age_ms)}.`}
              </span>
            {/if}
          </p>
        </li>
      {/each}
    </ul>
    <button
      class="bare"
      type="button"
      aria-expanded={showsAll}
      onclick={() => (showsAll = !showsAll)}
    >
      {showsAll ? 'Hide the evidence' : 'Show the evidence'}
    </button>
  </details>
{/if}

<style>
  li {
    display: flex;
    gap: 0.5rem;
    margin-block: 0.3em;
  }
  .t {
    display: flex;
    padding-top: 0.0625rem;
  }
</style>
