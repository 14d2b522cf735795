<script lang="ts">
  import { useDesk } from '../../state/context';
  import { countdown, duration, stopwatch } from '../../view/format';
  import { isRunning, stepsNear, type Run, type Step } from '../../view/run';
  import type { Scene } from '../../view/scene';
  import { capital, stop } from '../../view/words';
  import Verdict from './Verdict.svelte';

  /** A run of a scenario: its steps while it goes on, and how its expectations stand. */
  const { run, scene }: { run: Run; scene: Scene } = $props();
  const desk = useDesk();
  const { experiment } = $derived(run);
  const steps = $derived(stepsNear(run));
  const { incident } = $derived(scene);
  const start = $derived(incident?.started_at_ms ?? scene.now);

  function stateText({ state, from, to, onlyWaits }: Step): string {
    if (state === 'planned' || onlyWaits) return '';
    return state === 'open'
      ? `ends in ${countdown(to - scene.now)}`
      : `took ${duration(to - from)}`;
  }
</script>

{#if isRunning(experiment)}
  <div>
    <div class="title">
      <h2>{experiment.name}</h2>
      {#if desk.controls}
        <button class="chip" type="button" onclick={() => desk.controls?.endRun(experiment.id)}>End the run</button>
      {/if}
    </div>
    <ol class="lines" data-testid="steps">
      {#each steps as step (step.number)}
        <li class={step.state}>
          <span>{stopwatch(step.from - start)}</span>
          <span><b>{step.number}. {step.name}</b> <span class="quiet">{stateText(step)}</span></span
          >
        </li>
      {/each}
    </ol>
    {#if experiment.reason}
      <p class="quiet small">{stop(capital(experiment.reason))}</p>
    {/if}
  </div>
{:else if experiment.state !== 'done'}
  <p class="small">
    {experiment.name} was {experiment.state}.
    <span class="quiet">{stop(capital(experiment.reason))}</span>
  </p>
{/if}
{#if incident && (incident.expectations.length > 0 || incident.result !== 'open')}
  <Verdict {incident} name={experiment.name} />
{/if}

<style>
  .title button {
    flex: none;
  }
  .title {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: 1em;
  }
  .open b {
    color: var(--did);
  }
  li:not(.open) b {
    font-weight: 400;
  }
  .planned {
    color: var(--quiet);
  }
</style>
