<script lang="ts">
  import { useDesk } from '../state/context';
  import { ago, offset } from '../view/format';
  import { isRunning } from '../view/run';
  import { isActive } from '../view/scene';
  import { outcomeOf, storyOf } from '../view/story';
  import ExperimentSteps from './ExperimentSteps.svelte';
  import Mesh from './Mesh.svelte';
  import { NextFrame } from './next_frame';
  import Suggestions from './Suggestions.svelte';

  const desk = useDesk();
  const scene = $derived(desk.scene);
  const lines = $derived(scene ? storyOf(scene) : []);
  const outcome = $derived(scene ? outcomeOf(scene) : '');
  const start = $derived(scene?.incident?.start ?? 0);
  const active = $derived(scene !== null && isActive(scene));
  const running = $derived(scene?.run ? isRunning(scene.run.experiment) : false);
  const cuts = $derived(
    scene?.snapshot.nodes.some((node) =>
      node.connectivity.peers.some((peer) => peer.state === 'cut'),
    ),
  );

  let list = $state.raw<HTMLElement>();
  const amount = $derived(lines.length);
  const follows = $derived(active && !running && !cuts && !scene?.past);
  /** Follows the newest line, unless the reader has scrolled up. */
  let atEnd = true;
  const frame = new NextFrame();
  $effect(() => {
    const panel = list?.closest('.panel');
    const note = () => {
      if (panel) atEnd = panel.scrollHeight - panel.clientHeight - panel.scrollTop < 40;
    };
    panel?.addEventListener('scroll', note, { passive: true });
    return () => panel?.removeEventListener('scroll', note);
  });
  $effect(() => {
    void [amount, desk.view.wall];
    const panel = list?.closest('.panel');
    if (panel && follows && atEnd) frame.ask(() => (panel.scrollTop = panel.scrollHeight));
  });
  // The steps of a run, who reaches whom, and what an incident came to stand at the top.
  const showsTop = $derived(running || cuts || outcome !== '');
  $effect(() => {
    if (showsTop) frame.ask(() => list?.closest('.panel')?.scrollTo(0, 0));
    else atEnd = true;
  });
</script>

{#if scene?.run}<ExperimentSteps run={scene.run} {scene} />{/if}
{#if cuts && scene}<Mesh snapshot={scene.snapshot} />{/if}
{#if lines.length > 0}
  <h2>
    {#if active || scene?.past}Seconds since it began{:else}Last time, {ago(
        (scene?.now ?? 0) - start,
      )}{/if}
  </h2>
  {#if outcome}<p data-testid="outcome"><b>{outcome}</b></p>{/if}
  <ol class="lines" bind:this={list} data-testid="story">
    {#each lines as line (line.key)}
      <li class={{ next: line.next }}>
        <time datetime={new Date(line.at).toISOString()}>{offset(line.at - start)}</time>
        <span class={{ hurt: line.hurt, did: line.ours }}>
          {#if line.did}<b class="chip">{line.did}</b>{/if}
          {line.text}
          {#if line.fault && !scene?.past}
            {@const fault = line.fault}
            <button
              class="end"
              type="button"
              aria-label="End now: {line.did}"
              onclick={() => desk.faults.undo(fault)}>End now</button
            >
          {/if}
        </span>
      </li>
    {/each}
  </ol>
{:else if scene}
  <p class="quiet">Nothing has happened in the last 15 minutes.</p>
{/if}
{#if scene && !active && !scene.past && !running}<Suggestions />{/if}

<style>
  .chip {
    display: inline-block;
    padding: 0.05em 0.45em;
    border-radius: 0.3em;
    color: var(--card);
    background: var(--did);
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
    padding: 0.15em 0.5em;
    border-width: 1px;
    font-size: var(--small);
    font-weight: 500;
  }
</style>
