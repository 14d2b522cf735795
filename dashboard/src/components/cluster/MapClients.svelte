<script lang="ts">
  import type { Clients } from '../../view/map';
  import Icon from '../shared/Icon.svelte';

  /** Says how the clients of a node fare. */
  interface Props {
    id: number;
    clients: Clients;
    isShort: boolean;
  }
  const { id, clients, isShort }: Props = $props();
  const { state, text, short } = $derived(clients);
  /** A longer label needs the room of the people. */
  const kLettersMax = 14;
  const tone = $derived(
    { well: 'good', partly: 'risk', hurt: 'hurt', did: 'did', away: 'plain' }[state],
  );
</script>

<p class={['clients', tone]} title="The clients of n{id}" data-testid="clients-n{id}">
  <span class="sr-only">The clients of n{id}:</span>
  {#if !isShort && state !== 'away' && text.length <= kLettersMax}
    <svg viewBox="0 0 30 20" aria-hidden="true">
      <circle cx="15" cy="5" r="4" /><circle cx="5" cy="8" r="2.8" />
      <circle cx="25" cy="8" r="2.8" />
      <path d="M8 19v-2a7 7 0 0 1 14 0v2zM0 19v-2a5 5 0 0 1 7-4v6zM30 19v-2a5 5 0 0 0-7-4v6z" />
    </svg>
  {/if}
  {#if state === 'hurt'}<span class="t"><Icon name="no" /></span>{/if}
  <span class={{ say: state !== 'well' && state !== 'away' }}>{isShort ? short : text}</span>
  {#if state === 'well'}<span class="t"><Icon name="ok" /></span>{/if}
</p>

<style>
  .clients {
    display: flex;
    align-items: center;
    justify-content: center;
    gap: 0.3em;
    height: 2.4em;
    color: var(--quiet);
    white-space: nowrap;
  }
  svg {
    flex: none;
    width: 1.45em;
    height: 1em;
    margin-right: 0.1em;
    fill: var(--lead);
  }
  .t :global(.i) {
    display: block;
    width: 1em;
    height: 1em;
  }
</style>
