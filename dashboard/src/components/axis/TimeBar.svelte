<script lang="ts">
  import { useDesk } from '../../state/context';
  import { kSpeeds } from '../../state/replay.svelte';
  import { countdown, timeOfDay } from '../../view/format';
  import { momentOf } from '../../view/span';
  import { startOf } from '../../view/words';
  import Icon from '../shared/Icon.svelte';

  /** The whole recording in one line: what we did, when clients suffered, and where we are. */
  const desk = useDesk();
  const { replay } = desk;
  const scene = $derived(desk.chartScene);
  const from = $derived(Math.max(scene?.history.from ?? 0, replay.tape ? replay.earliest : 0));
  const to = $derived(scene ? (scene.past ? (scene.history.to ?? scene.now) : scene.now) : 1);
  const share = (at: number) =>
    (100 * (Math.min(to, Math.max(from, at)) - from)) / (to - from || 1);

  const marks = $derived.by(() => {
    if (!scene) return [];
    const faults = [...scene.history.faults.values()].map((fault) => {
      return { tone: 'did', from: startOf(fault), to: fault.ended_at_ms ?? to };
    });
    const hurt = ['failing', 'unavailable'].flatMap((name) => scene.history.spells(name));
    return [...faults, ...hurt.map((spell) => ({ tone: 'hurt', ...spell }))].filter(
      (mark) => mark.to > from,
    );
  });

  function scrub(event: Event & { currentTarget: HTMLInputElement }): void {
    const at = Number(event.currentTarget.value);
    if (replay.tape || at < to - 1_000) desk.moveTo(at);
  }
</script>

<section
  class={[
    'bar',
    {
      past: scene?.past,
      wrong: replay.error !== null,
      away: desk.showsMap || desk.view.tab !== 'cluster',
    },
  ]}
  aria-label="Replay"
>
  {#if scene?.past}
    <button
      class="chip"
      type="button"
      aria-label={replay.playing ? 'Pause' : 'Play'}
      onclick={() => replay.toggle()}><Icon name={replay.playing ? 'pause' : 'play'} /></button
    >
    <span class="speeds chips">
      <button class="chip" type="button" aria-label="Step back" onclick={() => replay.step(-1)}
        >‹</button
      >
      <button class="chip" type="button" aria-label="Step forward" onclick={() => replay.step(1)}
        >›</button
      >
    </span>
    <span class="speeds chips" role="group" aria-label="Speed">
      {#each kSpeeds as speed (speed)}
        <button
          class="chip"
          type="button"
          aria-pressed={replay.speed === speed}
          onclick={() => replay.setSpeed(speed)}>{speed === 0.5 ? '½' : speed}×</button
        >
      {/each}
    </span>
  {:else}
    <span class="quiet">{replay.loading ? 'Loading…' : 'Recorded'}</span>
  {/if}
  <div class="track">
    {#each marks as mark, index (index)}
      <i
        class={['t', mark.tone]}
        style:left="{share(mark.from)}%"
        style:width="max(3px, {share(mark.to) - share(mark.from)}%)"
      ></i>
    {/each}
    <input
      type="range"
      aria-label="Replay position"
      aria-valuetext={scene ? timeOfDay(scene.now) : 'nothing recorded'}
      min={from}
      max={to}
      step="any"
      value={scene?.now ?? to}
      onchange={scrub}
      oninput={(event) => replay.tape && scrub(event)}
    />
  </div>
  {#if replay.error}
    <span class="t hurt" role="alert">{replay.error}</span>
  {:else if scene?.past}
    <span class="quiet">{momentOf(scene)} · {countdown(to - from)} recorded</span>
  {/if}
  {#if !desk.offline}
    <button
      class="chip live"
      type="button"
      aria-pressed={!scene?.past && !desk.cluster.stale}
      onclick={() => desk.backToLive()}>Live</button
    >
  {/if}
</section>

<style>
  .bar {
    display: flex;
    align-items: center;
    gap: 0.7rem;
    padding: 0.3rem var(--pad);
    border-top: 1px solid var(--line);
    font-size: var(--small);
    white-space: nowrap;
  }
  .track {
    position: relative;
    flex: 1;
    min-width: 8rem;
    height: 1.5em;
  }
  .track::before {
    content: '';
    position: absolute;
    inset: 0.2em 0;
    border-radius: 0.3em;
    background: var(--line);
  }
  .track i {
    position: absolute;
    top: 0.42em;
    bottom: 0.42em;
    border-radius: 2px;
    background: currentColor;
  }
  .track .hurt {
    top: 0.62em;
    bottom: 0.62em;
  }
  input {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    margin: 0;
    background: none;
    appearance: none;
    cursor: pointer;
  }
  input::-webkit-slider-thumb {
    width: 5px;
    height: 1.5em;
    border-radius: 2px;
    background: var(--ink);
    appearance: none;
  }
  input::-moz-range-thumb {
    width: 5px;
    height: 1.5em;
    border: 0;
    border-radius: 2px;
    background: var(--ink);
  }
  /* Two lines, so that the buttons stay where they are. */
  [role='alert'] {
    flex: 0 1 26rem;
    line-height: 1.2;
    white-space: normal;
  }
  .speeds {
    flex-wrap: nowrap;
  }
  .live {
    flex: none;
  }
  /* From afar and under the map, it is only of use while it replays. */
  .away:not(.past, .wrong),
  :global(.wall) .bar:not(.past, .wrong) {
    display: none;
  }
  .past,
  .wrong {
    flex-wrap: wrap;
    row-gap: 0.2rem;
  }
  @media (max-width: 700px) {
    .track {
      min-width: 3rem;
    }
    .past .track {
      order: 3;
      flex: 0 0 100%;
    }
  }
</style>
