<script lang="ts">
  import { useDesk } from '../state/context';
  import { checksOf, kCheckSign } from '../view/expectations';
  import { countdown, duration, offset } from '../view/format';
  import { isRunning, type Run, type Step } from '../view/run';
  import type { Scene } from '../view/scene';

  /** A run of a scenario: its steps while it goes on, and what has held so far. */
  const { run, scene }: { run: Run; scene: Scene } = $props();
  const { faults } = useDesk();
  const { experiment, steps } = $derived(run);
  const checks = $derived(checksOf(run, scene));
  const start = $derived(scene.incident?.start ?? scene.now);
  const ending = $derived.by(() => {
    const { state, reason } = experiment;
    return reason.startsWith(state) ? reason : [state, reason].filter(Boolean).join(': ');
  });

  function stateText({ state, from, to }: Step): string {
    if (state === 'planned') return '';
    return state === 'open'
      ? `ends in ${countdown(to - scene.now)}`
      : `took ${duration(to - from)}`;
  }
</script>

{#if isRunning(experiment)}
  <div class="title">
    <h2>{experiment.name}</h2>
    {#if !scene.past}
      <button
        class="chip"
        type="button"
        onclick={() =>
          faults.order('Stopping the run', () => faults.api.stopExperiment(experiment.id))}
        >Stop and revert</button
      >
    {/if}
  </div>
  <ol class="lines" data-testid="steps">
    {#each steps as step (step.number)}
      <li class={step.state}>
        <span>{offset(step.from - start)}</span>
        <span><b>{step.number}. {step.name}</b> {stateText(step)}</span>
      </li>
    {/each}
  </ol>
{:else if experiment.state !== 'done'}
  <p>{experiment.name} was {ending}.</p>
{/if}
{#if checks.length > 0}
  <h2>{isRunning(experiment) ? 'Expected, and held so far' : `Expected of ${experiment.name}`}</h2>
  <ul class="lines" data-testid="checks">
    {#each checks as { name, state, sentence } (name)}
      <li class={{ hurt: state === 'broken' }}>
        <span role="img" aria-label={state}>{kCheckSign[state]}</span><span>{sentence}</span>
      </li>
    {/each}
  </ul>
{/if}

<style>
  .title {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 1em;
  }
  .open {
    background: var(--page);
  }
  .planned {
    border-top-style: dashed;
    color: var(--quiet);
  }
</style>
