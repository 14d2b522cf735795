<script lang="ts">
  import { useDesk } from '../../state/context';

  /** The button that stops a node, or starts it if it is down. */
  interface Props {
    id: number;
    /** Leaves the button out unless chaosd can start the node, or is starting it. */
    onlyStart?: boolean;
  }
  const { id, onlyStart = false }: Props = $props();
  const desk = useDesk();
  const button = $derived(desk.switches?.of(id));
  const starts = $derived(button?.word === 'Start' || button?.word === 'Starting');
  const isBusy = $derived(button?.word !== 'Stop' && button?.word !== 'Start');
</script>

{#if button && (!onlyStart || (starts && !button.obstacle))}
  <button
    type="button"
    class={['chip switch', { breaks: starts }]}
    aria-label="{button.word} n{id}"
    aria-disabled={isBusy || button.obstacle !== ''}
    title={button.obstacle}
    onclick={() => desk.switches?.press(id)}
  >
    {button.word}
  </button>
{/if}

<style>
  button.switch {
    position: relative;
    flex: none;
    min-width: min(3.5rem, 100%);
    max-width: 100%;
    height: var(--switch-height, 1.5rem);
  }
</style>
