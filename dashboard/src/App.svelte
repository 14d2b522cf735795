<script lang="ts">
  import { untrack } from 'svelte';
  import type { ClusterFeed } from './stream/feed';
  import { setDesk } from './state/context';
  import type { Desk } from './state/desk.svelte';
  import { act } from './state/keys';
  import { choosesTab, readAddress, writeAddress } from './view/address';
  import { kFavicon } from './view/page_title';
  import Announcements from './components/frame/Announcements.svelte';
  import Banner from './components/frame/Banner.svelte';
  import { later } from './components/later.svelte';
  import Fold from './components/axis/Fold.svelte';
  import OperateView from './components/operate/OperateView.svelte';
  import Picture from './components/cluster/Picture.svelte';
  import Question from './components/frame/Question.svelte';
  import Side from './components/frame/Side.svelte';
  import TimeAxis from './components/axis/TimeAxis.svelte';
  import TimeBar from './components/axis/TimeBar.svelte';
  import TopBar from './components/frame/TopBar.svelte';

  const kTickMs = 250;
  const kReplayTickMs = 100;

  interface Props {
    desk: Desk;
    /** null: there is no server, only a recording. */
    feed: Pick<ClusterFeed, 'start' | 'stop' | 'retryNow' | 'follow'> | null;
  }
  const { desk, feed }: Props = $props();
  const { replay } = untrack(() => setDesk(desk));
  let side = $state.raw<Side>();

  $effect(() => {
    feed?.start();
    return () => feed?.stop();
  });
  $effect(() => {
    const { parts } = later;
    if (parts && !desk.offline) untrack(() => desk.addLesson(parts.Lesson));
  });
  $effect(() => (desk.hasLesson && desk.preferences.lesson ? desk.lesson?.poll() : undefined));
  const clients = $derived(desk.fitsMap && !desk.isPast ? desk.lesson?.clients : null);
  $effect(() => clients?.poll());
  $effect(() => clients?.firstVoters.poll());
  $effect(() => feed?.follow(desk.fitsMap && !desk.isPast ? desk.followed.range?.id : undefined));
  $effect(() => {
    const timer = setInterval(() => desk.tick(), replay.playing ? kReplayTickMs : kTickMs);
    return () => clearInterval(timer);
  });

  // The address keeps the view. A moment of the past is loaded once the cluster's size is known.
  untrack(() => desk.show(readAddress(location.search)));
  let addressedTab = untrack(() => desk.view.tab);
  let isAtHome = !choosesTab(location.search);
  $effect.pre(() => {
    if (!isAtHome || !desk.cluster.snapshot) return;
    isAtHome = false;
    if (desk.view.tab === 'cluster') desk.show({ tab: desk.homeTab });
    addressedTab = desk.view.tab;
  });
  $effect(() => {
    const { at } = desk.view;
    if (at !== null && !replay.isOpen && desk.cluster.snapshot) void desk.goTo(at);
  });
  // Browsers limit how often the address may change, so it follows a playing replay once a second.
  const second = $derived(replay.playing && Math.floor(desk.cluster.serverNow / 1_000));
  $effect(() => {
    const moment = second ? untrack(() => replay.at) : replay.at;
    const at = replay.wanted ?? (replay.tape ? (replay.source ? null : moment) : desk.view.at);
    const address = writeAddress({ ...desk.view, at }, location.search, desk.homeTab);
    // Each tab that the user opens is an entry of the browser's history.
    const write = desk.view.tab === addressedTab ? 'replaceState' : 'pushState';
    addressedTab = desk.view.tab;
    if (feed && address !== location.search) history[write](null, '', `${location.pathname}${address}`);
  });

  /** Follows the browser's Back and Forward. A file stays open, because no address names it. */
  function followAddress(): void {
    if (!feed) return;
    addressedTab = choosesTab(location.search) ? readAddress(location.search).tab : desk.homeTab;
    if (!replay.tape || !replay.source) replay.close();
    desk.show({ ...readAddress(location.search), tab: addressedTab });
  }

  // The document's head and root are outside of this component.
  $effect(() => {
    document.title = desk.title;
    const favicon = `./${kFavicon[desk.tone]}`;
    const link = document.getElementById('favicon');
    if (link && link.getAttribute('href') !== favicon) link.setAttribute('href', favicon);
  });
  $effect(() => {
    document.documentElement.classList.toggle('wall', desk.view.wall);
  });

  function drop(event: DragEvent): void {
    const file = event.dataTransfer?.files[0];
    event.preventDefault();
    if (file) desk.openFile(file);
  }
</script>

<svelte:window
  ononline={() => feed?.retryNow()}
  onkeydown={(event) => act(event, desk, () => side?.focusPanel())}
  ondragover={(event) => event.preventDefault()}
  onpopstate={followAddress}
  ondrop={drop}
/>

<div class={['page', { watching: desk.monitors }]}>
  <TopBar retry={() => feed?.retryNow()} />
  <Banner />
  <Side bind:this={side} />
  <main>
    {#if desk.view.tab === 'operate'}<OperateView />
    {:else if desk.view.tab === 'tests' && !desk.offline}{#if later.parts}<later.parts.TestsView />{/if}
    {:else}<Picture />{/if}
    {#if desk.view.tab !== 'tests' || desk.testRun || desk.isPast}<div class="time">{#if desk.teaches}<Fold />{:else}<TimeAxis />{/if}<TimeBar /></div>{/if}
  </main>
</div>
{#if desk.controls?.question}{#key desk.controls.question}<Question question={desk.controls.question} />{/key}{/if}
<Announcements />

<style>
  .page {
    display: grid;
    grid-template:
      'head head' auto
      'band band' auto
      'main side' minmax(0, 1fr) / minmax(0, 1fr) var(--side);
    height: 100vh;
    min-height: 40rem;
  }
  /* In production nothing has the colour of what we break. */
  .watching {
    --did: var(--ink);
  }
  /* The tab's own part gets all the height that the time axis leaves. */
  main {
    grid-area: main;
    display: grid;
    grid-template: 'picture' minmax(0, 1fr) 'time' auto / minmax(0, 1fr);
    min-height: 0;
  }
  .time {
    --names: 8rem;
    grid-area: time;
    border-top: 1px solid var(--line);
  }
  .time:has(:global(.alerts)) {
    --names: 12rem;
  }
  /* One column, which scrolls as a whole. */
  @media (max-width: 1100px) {
    .page {
      display: flex;
      flex-direction: column;
      height: auto;
      min-height: 100vh;
    }
    .page > :global(:is(header, .band)) {
      order: -2;
    }
    main {
      grid-template-rows: auto auto;
    }
  }
  /* The buttons, or the lesson in their place, are fixed to the bottom. */
  @media (max-width: 700px) {
    .page main .time {
      --names: 6.75rem;
    }
    .page {
      padding-bottom: 3.75rem;
    }
  }
</style>
