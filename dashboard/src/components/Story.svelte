<script lang="ts">
  import { reportUrl } from '../api/exporter_api';
  import { useDesk } from '../state/context';
  import { ago, offset } from '../view/format';
  import { hasCut } from '../view/node_state';
  import { isRunning } from '../view/run';
  import { isActive, zeroOf } from '../view/scene';
  import { briefOf, storyOf, type Line } from '../view/story';
  import ExperimentSteps from './ExperimentSteps.svelte';
  import Mesh from './Mesh.svelte';
  import Suggestions from './Suggestions.svelte';

  const desk = useDesk();
  const scene = $derived(desk.scene);
  const all = $derived(scene ? storyOf(scene) : []);
  const brief = $derived(scene?.maintenance ? [] : briefOf(all, desk.view.wall ? 1 : undefined));
  let isWhole = $state.raw(false);
  const lines = $derived(isWhole ? all : brief);
  const incident = $derived(scene?.incident);
  const isOver = $derived(incident && (incident.healed_at_ms ?? incident.closed_at_ms) !== null);
  const start = $derived(incident?.started_at_ms ?? scene?.now ?? 0);
  const zero = $derived((scene && zeroOf(scene)) ?? start);
  const active = $derived(scene !== null && isActive(scene));
  const running = $derived(scene?.run ? isRunning(scene.run.experiment) : false);
  const cuts = $derived(scene?.snapshot.nodes.some(hasCut));

  const hasSides = $derived(desk.showsMap && Boolean(scene?.snapshot.judgement?.partition));
  const isSimulated = (id: string) => scene?.history.faults.get(id)?.simulated;
  let heading = $state.raw<HTMLElement>();

  function end({ open }: Line): void {
    for (const fault of open) void desk.faults.undo(fault);
    heading?.focus(); // The button goes away.
  }
</script>

{#if scene?.run}<ExperimentSteps run={scene.run} {scene} />{/if}
{#if cuts && scene && !hasSides}<Mesh snapshot={scene.snapshot} />{/if}
{#if lines.length > 0}
  <h2 tabindex="-1" bind:this={heading}>
    {#if active || scene?.past}Seconds since it began{:else}Last time, {ago(
        (scene?.now ?? 0) - start,
      )}{/if}
  </h2>
  {#if isOver && incident}
    <p data-testid="outcome"><b>{incident.summary}</b></p>
    {#if incident.has_report && !scene?.run && !desk.offline}
      <a href=".{reportUrl(incident.id, 'html')}" target="_blank" rel="noopener"
        >Read the report →</a
      >
    {/if}
  {/if}
  <ol class="lines" data-testid="story">
    {#each lines as line, index (index)}
      <li class={{ next: line.next, cause: line.code === 'fault_began' }}>
        <time datetime={new Date(line.at_ms).toISOString()}>{offset(line.at_ms - zero)}</time>
        <span class={line.tone}>
          {#if line.code === 'fault_began'}<b class="chip">{line.sentence}</b
            >{#if line.faults.some(isSimulated)}<small class="quiet">
                simulated</small
              >{/if}{:else}{line.sentence}{/if}
          {#if line.open.length > 0}
            <button
              class="end"
              type="button"
              aria-label="End now: {line.sentence}"
              onclick={() => end(line)}>End now</button
            >
          {/if}
        </span>
      </li>
    {/each}
  </ol>
{:else if scene && !scene.maintenance}
  <p class="quiet">
    {scene.snapshot.judgement
      ? 'Nothing has happened so far.'
      : 'There is no timeline without a judgement.'}
    {#if desk.hasLesson && desk.showsMap && desk.whyNoFaults === null}Click a node to break it.{/if}
  </p>
{/if}
{#if all.length > brief.length}
  {@const more = scene?.maintenance ? 'Show the last incident' : `Show all ${all.length} lines`}
  <button
    class="chip more"
    type="button"
    aria-expanded={isWhole}
    onclick={() => (isWhole = !isWhole)}>{isWhole ? 'Show less' : more}</button
  >
{/if}
{#if cuts && scene && hasSides}
  <details>
    <summary class="small quiet">Connections between the nodes</summary>
    <Mesh snapshot={scene.snapshot} />
  </details>
{/if}
{#if scene && !active && !scene.past && !running && scene.maintenance?.ended_at_ms !== null}<Suggestions
  />{/if}

<style>
  b.chip {
    display: inline-block;
    padding: 0.05em 0.45em;
    border-radius: 0.3em;
    color: var(--card);
    background: var(--did);
  }
  li {
    padding: 0.2em 0;
  }
  li:not(.cause, .next) {
    border: 0;
  }
  .cause {
    margin-top: 0.2em;
    padding-top: 0.4em;
  }
  small {
    margin-left: 0.4em;
  }
  :global(.wall) :is(.end, h2) {
    display: none;
  }
  .more {
    align-self: start;
  }
  .next {
    border-top-style: dashed;
    color: var(--quiet);
  }
  .next > span {
    color: inherit;
  }
  .end {
    float: right;
    min-height: 24px;
    padding: 0.15em 0.5em;
    border-width: 1px;
    font-size: var(--small);
    font-weight: 500;
  }
</style>
