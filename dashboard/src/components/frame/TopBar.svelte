<script lang="ts">
  import { useDesk } from '../../state/context';
  import { kTabs, writeAddress, type Tab } from '../../view/address';
  import { dayAndTime, timeOfDay } from '../../view/format';
  import { capital } from '../../view/words';
  import Actions from './Actions.svelte';
  import Icon from '../shared/Icon.svelte';

  /** The header: the tabs, whether the page is live or a replay, and the main buttons. */
  const { retry }: { retry: () => void } = $props();
  const desk = useDesk();
  const { cluster, replay } = desk;
  const past = $derived(desk.mode === 'past');
  const mode = $derived(
    past
      ? desk.scene?.past === false
        ? 'Opening the replay'
        : 'Replay'
      : cluster.stale || !cluster.snapshot
        ? 'Not live'
        : 'Live',
  );
  const second = $derived(desk.scene ? Math.floor(desk.scene.now / 1_000) * 1_000 : null);
  const isSimulated = $derived(desk.scene?.snapshot.cluster.simulated);
  /** A report has no server that could list scenarios and reports. */
  const tabs = kTabs.filter((tab) => tab !== 'tests' || !desk.offline);

  function choose(event: MouseEvent, tab: Tab): void {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    desk.openTab(tab);
  }

  function skip(): void {
    document.querySelector<HTMLElement>('[id^="node-"], button[data-testid^="row-"]')?.focus();
  }
</script>

<header>
  <button class="skip" type="button" onclick={skip}>Skip to the nodes</button>
  <b class="logo">
    <svg viewBox="0 0 20 20" aria-hidden="true">
      <rect width="20" height="20" rx="5" /><path d="M12.5-1 8 7l4.5 4.5L7.5 21" />
    </svg>
    Faultline
  </b>
  <nav aria-label="Views">
    {#each tabs as tab (tab)}
      <a
        href={writeAddress(
          { ...desk.view, tab, panel: 'story', nodes: [] },
          location.search,
          desk.homeTab,
        ) || '?'}
        aria-current={desk.view.tab === tab ? 'page' : undefined}
        onclick={(event) => choose(event, tab)}
      >
        {capital(tab)}
      </a>
    {/each}
  </nav>
  <div class="row where">
    {#if past && !desk.offline && replay.source}<span class="file">{replay.source}</span>{/if}
    {#if isSimulated}<span title="This is Faultline’s simulator, not a real CockroachDB cluster">
        Simulated
      </span>{/if}
    {#if desk.watchOnly}<button
        class="bare watches"
        type="button"
        onclick={() => desk.toggle('help')}
      >
        <Icon name="eye" />Watch only: why?
      </button>{/if}
    <span class="row mode" hidden={desk.teaches && mode === 'Live'}>
      <i class={['dot', { off: mode !== 'Live' }]}></i>
      <span data-testid="mode">{mode}</span>
      {#if second !== null}<time>{past ? dayAndTime(second) : timeOfDay(second)}</time>{/if}
    </span>
    {#if desk.hasLesson && !desk.preferences.lesson}<button
        class="bare"
        type="button"
        onclick={() => desk.openLesson()}
      >
        Lesson
      </button>{/if}
    <button
      class="bare help"
      type="button"
      aria-pressed={desk.view.panel === 'help'}
      onclick={() => desk.toggle('help')}
    >
      Help
    </button>
  </div>
  <Actions {retry} />
</header>

<style>
  header {
    grid-area: head;
    position: relative;
    display: flex;
    align-items: center;
    gap: 0 2rem;
    min-height: 3.25rem;
    padding: 0 var(--pad);
    border-bottom: 1px solid var(--line);
  }
  .skip {
    position: absolute;
    z-index: 1;
  }
  .skip:not(:focus) {
    translate: 0 -300%;
  }
  .logo {
    display: flex;
    align-items: center;
    gap: 0.5625rem;
    font-size: 0.9375rem;
    font-weight: 650;
    letter-spacing: -0.01em;
  }
  svg {
    width: 1.25rem;
    height: 1.25rem;
    fill: var(--ink);
  }
  path {
    fill: none;
    stroke: var(--page);
    stroke-width: 2.4;
  }
  nav {
    display: flex;
    gap: 1.5rem;
    align-self: stretch;
  }
  a {
    display: flex;
    align-items: center;
    min-height: 2.5rem;
    margin-bottom: -1px;
    border-block: 2px solid transparent;
    color: var(--quiet);
    font-weight: 500;
    text-decoration: none;
  }
  a:hover,
  a[aria-current] {
    color: var(--ink);
  }
  a[aria-current] {
    border-bottom-color: var(--ink);
  }
  .where {
    gap: 1rem;
    min-width: 0;
    margin-left: auto;
    color: var(--quiet);
    font-size: var(--small);
    white-space: nowrap;
  }
  .file {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  .watches {
    font-size: inherit;
  }
  .mode {
    gap: 0.375rem;
  }
  .mode[hidden] {
    display: none;
  }
  .off {
    background: none;
    box-shadow: inset 0 0 0 1.5px var(--lead);
  }
  @media (max-height: 780px), (max-width: 1100px) {
    header {
      min-height: 3rem;
    }
  }
  :global(.wall) header {
    min-height: 2.5rem;
  }
  /* The status gets a line of its own. */
  @media (max-width: 960px) {
    header {
      flex-wrap: wrap;
      column-gap: 0.5rem;
    }
    nav {
      gap: 0.875rem;
      margin-left: auto;
    }
    .where {
      order: 1;
      flex: 0 0 calc(100% + 2 * var(--pad));
      flex-wrap: wrap;
      gap: 0 0.75rem;
      margin: 0 calc(-1 * var(--pad));
      padding: 0 var(--pad);
      border-top: 1px solid var(--line);
      font-size: var(--tiny);
    }
    .help {
      margin-left: auto;
      font-size: inherit;
    }
  }
</style>
