<script lang="ts">
  import type { Row } from '../../view/scenario_rows';
  import Icon from '../shared/Icon.svelte';

  /** Lists the steps or the expectations of a scenario, each with its number or its state. */
  const { title, rows, id }: { title: string; rows: Row[]; id: string } = $props();
  const kLooks = {
    planned: ['open', 'plain', 'Pending'],
    running: ['busy', 'did', 'Running'],
    done: ['ok', 'plain', 'Done'],
    open: ['open', 'plain', 'Not decided yet'],
    met: ['ok', 'good', 'Met'],
    not_met: ['no', 'hurt', 'Not met'],
    cannot_tell: ['unsure', 'risk', 'Cannot tell'],
  } as const;
</script>

<div>
  <h3 class="cap">{title}</h3>
  <ol data-testid={id}>
    {#each rows as { text, state, note }, index (index)}
      {const [icon, tone, word] = $derived(kLooks[state ?? 'planned'])}
      <li class={tone}>
        {#if state}<span class="say" role="img" aria-label={word}><Icon name={icon} /></span>
        {:else}<span class="t small">{index + 1}</span>{/if}
        <span class={{ quiet: state === 'planned' }}>{text}</span>
        <span class="t small num">{note}</span>
      </li>
    {/each}
  </ol>
</div>

<style>
  li {
    display: grid;
    grid-template-columns: 1rem minmax(0, 1fr) auto;
    gap: 0.625rem;
    align-items: center;
    padding-block: var(--row);
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  li > :first-child {
    text-align: center;
  }
</style>
