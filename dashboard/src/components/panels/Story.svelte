<script lang="ts">
  import { reportUrl } from '../../api/exporter_api';
  import { useDesk } from '../../state/context';
  import { ago, stopwatch, timeOfDay } from '../../view/format';
  import { failedFor } from '../../view/lanes';
  import { idByHand, isActive, zeroOf, type Scene } from '../../view/scene';
  import { briefOf, colourOf, isEstimate, latestOf, storyOf, type Line } from '../../view/story';
  import { clientsOf } from '../../view/words';

  /** Tells the current or the last incident line by line, and then what is expected. */
  const { scene }: { scene: Scene } = $props();
  const desk = useDesk();
  /** What is expected stands beside the next action already. */
  const all = $derived(storyOf(scene).filter((line) => !line.next || !desk.action?.outlook.title));
  /** An operator reads the time of day, and the newest line first. */
  const byClock = $derived(desk.view.tab === 'operate');
  const brief = $derived.by(() => {
    if (scene.maintenance) return [];
    return desk.action ? latestOf(all) : briefOf(all, desk.view.wall ? 1 : undefined);
  });
  let isWhole = $state.raw(false);
  const told = $derived(isWhole ? all : brief);
  const lines = $derived(byClock ? [...told].reverse() : told);
  const incident = $derived(scene.incident);
  const isOver = $derived(incident && (incident.healed_at_ms ?? incident.closed_at_ms) !== null);
  const start = $derived(incident?.started_at_ms ?? scene.now);
  const zero = $derived(zeroOf(scene) ?? start);
  const isLastTime = $derived(lines.length > 0 && !isActive(scene) && !scene.past);
  /** An empty story would take the lesson's room, or deny the trouble that an action is about. */
  const isLeftOut = $derived(all.length === 0 && (desk.showsLesson || desk.action !== null));
  let heading = $state.raw<HTMLElement>();

  function end({ open }: Line): void {
    void desk.controls?.undo(...open);
    heading?.focus(); // The button goes away.
  }
</script>

{#if !isLeftOut}
  <section>
    <div class="cap">
      <h2 tabindex="-1" bind:this={heading}>
        {isLastTime ? `Last incident, ${ago(scene.now - start)}` : 'What happened'}
      </h2>
      {#if all.length > brief.length}
        {const more = $derived(scene.maintenance ? 'Show the last incident' : 'Show all')}
        <button
          class="bare"
          type="button"
          aria-expanded={isWhole}
          onclick={() => (isWhole = !isWhole)}
        >
          {isWhole ? 'Show less' : more}
        </button>
      {/if}
    </div>
    {#if lines.length > 0}
      <ol data-testid="story">
        {#each lines as line, index (index)}
          <li class={line.next ? 'next' : colourOf(line)}>
            <time datetime={new Date(line.at_ms).toISOString()}>
              {!scene.past && isEstimate(line) ? '~' : ''}{byClock
                ? timeOfDay(line.at_ms)
                : stopwatch(line.at_ms - zero)}
            </time>
            <i></i>
            <div>
              {#if line.open.length > 0 && desk.controls}
                <button
                  class="bare"
                  type="button"
                  aria-label="End now: {line.sentence}"
                  onclick={() => end(line)}
                >
                  End now
                </button>
              {/if}
              {#if line.next}<span class="sr-only">{scene.past ? 'Later:' : 'Expected:'}</span>{/if}
              <span class={['sentence', line.code]}>{line.sentence}</span>
              {#if line.code === 'fault_began' && line.faults.some((id) => scene.history.faults.get(id)?.simulated)}
                <span class="quiet">simulated</span>
              {/if}
            </div>
          </li>
        {/each}
      </ol>
      {#if isOver && incident}
        <p class="small" data-testid="outcome">{incident.summary}</p>
        {const lasted = $derived(failedFor(incident, incident.started_at_ms))}
        {#if lasted}
          <p class="quiet small" data-testid="failed-for">
            {clientsOf(scene.snapshot).name} failed{lasted}.
          </p>
        {/if}
      {/if}
      {#if incident?.has_report && (isOver || incident.unplanned) && !scene.run && !desk.offline}
        <a class="small" href=".{reportUrl(incident.id, 'html')}" target="_blank" rel="noopener">
          Read the report
        </a>
      {/if}
      {#if incident && idByHand(scene) && desk.controls}
        <button class="chip" type="button" onclick={() => desk.repeatAsScenario(incident.id, true)}>
          Save as scenario
        </button>
      {/if}
    {:else if all.length === 0}
      <p class="quiet small">
        {scene.snapshot.judgement
          ? 'Nothing has happened so far.'
          : 'This data is from an earlier release, so it has no timeline.'}
      </p>
    {/if}
  </section>
{/if}

<style>
  ol {
    display: grid;
    grid-template-columns: minmax(2.375rem, auto) 0.5625rem minmax(0, 1fr);
    column-gap: 0.625rem;
    font-size: var(--small);
  }
  li {
    grid-column: 1 / -1;
    display: grid;
    grid-template-columns: subgrid;
    padding: clamp(0.25rem, 1.7vh - 0.5rem, 0.5rem) 0;
    position: relative;
  }
  time {
    color: var(--quiet);
    text-align: right;
  }
  i {
    z-index: 1;
    height: 0.5625rem;
    margin-top: 0.3125rem;
    border-radius: 50%;
    background: var(--tone);
  }
  .risk i {
    background: var(--risk-fill);
  }
  /* The thread from one dot to the next. */
  li:not(:last-child)::after {
    content: '';
    grid-column: 2 / 3;
    position: absolute;
    top: 1em;
    left: calc(50% - 0.5px);
    height: 100%;
    border-left: 1px solid var(--edge);
  }
  .next {
    color: var(--quiet);
  }
  .next i {
    border: 1.5px solid var(--lead);
    background: var(--rail);
  }
  li:not(.next) :is(.fault_began, .rebuilt, .writes_lost, .stale_reads) {
    color: var(--tone);
    font-weight: 600;
  }
  li button {
    float: right;
    margin: -0.1875rem 0 -0.1875rem 0.5rem;
  }
  :global(.wall) li button {
    display: none;
  }
  a,
  .chip {
    align-self: start;
    padding-block: 0.1875rem;
  }
</style>
