import { untrack } from 'svelte';
import type { ChaosApi } from '../api/chaos_api';
import type { ExporterApi } from '../api/exporter_api';
import type { FeedListener } from '../stream/feed';
import type { NextAction } from '../stream/types';
import { contactHeadline, kOpening, withoutNodes } from '../view/contact';
import { forOperator, forTester, headlineOf, type Headline } from '../view/headline';
import { kStartView, type Panel, type Tab, type View } from '../view/address';
import { kMapNodesMax } from '../view/map';
import { isSame, kNoMarks, type Marks } from '../view/marks';
import { goneNodes, membersOf } from '../view/node_state';
import { situationOf } from '../view/operate';
import { pageTitle, type PageTone } from '../view/page_title';
import { isRunning, type Run } from '../view/run';
import { isActive, isWatchOnly, sceneOf, whyNoFaults, type Scene } from '../view/scene';
import { isWatchLink } from '../view/watch_link';
import { Announcer } from './announcer.svelte';
import { ClusterState } from './cluster_state.svelte';
import { FaultDesk } from './fault_desk.svelte';
import { Followed } from './followed.svelte';
import type { Lesson } from './lesson.svelte';
import { LiveHistory } from './live_history.svelte';
import { NodeSwitches } from './node_switches.svelte';
import { Preferences } from './preferences.svelte';
import { Replay } from './replay.svelte';
import { Tests } from './tests.svelte';

/** Outside of an incident the axis is long, and moves by less than a pixel in this time. */
const kQuietChartsMs = 1_000;
/** Of a moment that is older than the page's history, so much is read. */
const kOlder = { beforeMs: 60_000, afterMs: 5 * 60_000 };

/** Everything that components share. Built once, in main.ts or in a test. */
export class Desk {
  readonly cluster: ClusterState;
  readonly announcer = new Announcer();
  readonly preferences = new Preferences();
  readonly recorded: LiveHistory;
  readonly replay: Replay;
  readonly faults: FaultDesk;
  readonly followed = new Followed(
    () => this.scene,
    () => this.#follow,
    () => this.marked,
  );
  readonly switches: NodeSwitches = new NodeSwitches(this);
  /** null until the second script has arrived, and always in a report. */
  lesson = $state.raw<Lesson | null>(null);
  readonly tests: Tests;
  readonly exporter: ExporterApi;
  /** There is no server, only a recording. */
  readonly offline: boolean;
  readonly #now: () => number;
  #chartsAt = $state.raw(0);
  readonly #hasSnapshot = $derived.by(() => this.cluster.snapshot !== null);
  #onRanges = () => {};
  view = $state.raw<View>(kStartView);
  readonly #follow: string | null = $derived.by(() => {
    const taught = this.isPast ? null : (this.lesson?.followedTable ?? null);
    return this.teaches ? taught : (this.view.follow ?? taught);
  });
  /** When the first snapshot was taken. */
  #openedMs = Infinity;
  readonly #operates: boolean = $derived.by(() => this.monitors || this.view.tab === 'operate');
  /** The ranges that would lose their quorum if what is being planned happened. */
  marked = $state.raw<Marks>(kNoMarks);

  constructor(
    chaos: ChaosApi,
    exporter: ExporterApi,
    now: () => number = Date.now,
    offline = false,
  ) {
    this.#now = now;
    this.offline = offline;
    this.exporter = exporter;
    this.cluster = new ClusterState(now());
    this.recorded = new LiveHistory(exporter);
    this.replay = new Replay(exporter);
    this.faults = new FaultDesk(chaos, (sentence) => this.announcer.say(sentence));
    this.tests = new Tests(exporter, chaos);
  }

  /** What the page shows: live, or the moment that is replayed. null: nothing is known yet. */
  readonly scene: Scene | null = $derived.by(() => this.#past() ?? this.#live());

  /**
   * The same for the charts. Live, it only follows a few times a second: drawing them must not delay
   * the texts, and snapshots often come in bursts.
   */
  readonly chartScene: Scene | null = $derived.by(() => {
    if (this.replay.tape || !this.#hasSnapshot) return this.scene;
    void [this.#chartsAt, this.recorded.history];
    return untrack(() => this.scene);
  });

  readonly headline: Headline = $derived.by(() => {
    const { scene, cluster } = this;
    if (scene?.past) return headlineOf(scene);
    if (this.offline) return kOpening;
    if (!scene || cluster.stale) return contactHeadline(cluster);
    if (scene.snapshot.nodes.length === 0) return withoutNodes(scene.snapshot);
    if (this.view.tab === 'tests') return forTester(headlineOf(scene), scene);
    return this.#operates ? forOperator(headlineOf(scene), scene) : headlineOf(scene);
  });
  readonly tone: PageTone = $derived.by(() =>
    this.scene && (this.scene.past || !this.cluster.stale) ? this.headline.tone : 'unknown',
  );
  readonly title: string = $derived(pageTitle(this.tone, this.headline));
  /** There is no chaosd, so the page monitors a cluster and teaches nothing. */
  readonly monitors: boolean = $derived(this.scene !== null && isWatchOnly(this.scene.snapshot));
  /** The page offers nothing that changes the cluster: it monitors, may not, or its address says so. */
  readonly watchOnly: boolean = $derived.by(
    () => isWatchLink(location.search) || this.monitors || this.faults.needsToken,
  );
  /** Why nothing can be broken now; null if it can. */
  readonly whyNoFaults: string | null = $derived.by(() => {
    if (this.watchOnly && !this.monitors) return 'This is a watch-only link.';
    return !this.cluster.live || this.cluster.stale
      ? 'Faults are disabled, because the web UI has no current data to show their effects.'
      : whyNoFaults(this.cluster.snapshot, this.faults.capabilities);
  });

  /** The tab that an address without one opens. */
  readonly homeTab: Tab = $derived.by(() =>
    this.monitors && !this.offline ? 'operate' : 'cluster',
  );
  /** Changes whenever an answer about stopping nodes may be outdated; null: none can be asked. */
  readonly situation: string | null = $derived.by(() => {
    const { snapshot, stale } = this.cluster;
    return snapshot && !stale && !this.isPast ? situationOf(snapshot) : null;
  });

  readonly isPast: boolean = $derived(this.scene?.past ?? false);
  /** The page shows the present, and may offer to change it. */
  readonly canAct: boolean = $derived.by(() => !this.isPast && !this.watchOnly && !this.offline);
  /** What is shown as live may be out of date. */
  readonly isOld: boolean = $derived.by(() => !this.isPast && this.cluster.stale);
  /** What an operator should do now, if the page speaks to one. */
  readonly action: NextAction | null = $derived.by(() =>
    this.#operates && !this.isPast && !this.isOld
      ? (this.scene?.snapshot.judgement?.action ?? null)
      : null,
  );
  /** The run that the tab Tests shows: one that goes on, or the last one until the user chooses. */
  readonly testRun: Run | null = $derived.by(() => {
    const { scene, tests } = this;
    if (!scene?.run || tests.pane !== 'scenario') return null;
    const { experiment } = scene.run;
    const goesOn = isRunning(experiment) || isActive(scene);
    return tests.chosen === null || (goesOn && tests.chosen === experiment.name) ? scene.run : null;
  });
  readonly fitsMap: boolean = $derived.by(() => {
    const nodes = membersOf(this.followed.snapshot?.nodes ?? []).length;
    return nodes > 0 && nodes <= kMapNodesMax;
  });
  readonly showsMap: boolean = $derived(this.fitsMap && !this.view.grid);
  readonly hasLesson: boolean = $derived.by(
    () => this.fitsMap && !this.offline && !this.monitors && !this.isPast,
  );
  /** In a maintenance or an outage, an unopened lesson would invite somebody to kill another node. */
  readonly showsLesson: boolean = $derived.by(() => {
    const { view, scene, followed } = this;
    const isIllTimed = scene?.maintenance?.ended_at_ms === null || followed.unavailable !== null;
    const isFree = view.tab === 'cluster' && view.panel === 'story' && !this.faults.isRunning;
    return this.hasLesson && this.preferences.lesson && isFree && (!isIllTimed || !!this.lesson?.hasBegun);
  });
  /** The page shows only what the lesson needs. An incident outside of its chapters brings the rest. */
  readonly teaches: boolean = $derived.by(() => {
    if (!this.showsLesson || !this.showsMap || !this.scene) return false;
    const { incident, snapshot } = this.scene;
    if (!incident || this.lesson?.hasBegun || incident.started_at_ms < (this.lesson?.changedAtMs ?? 0)) return true;
    const matters = incident.has_report || goneNodes(snapshot).size > 0;
    return !matters || (!isActive(this.scene) && incident.started_at_ms < this.#openedMs);
  });

  /** Receives what the feed reads. */
  readonly listener: FeedListener = {
    status: (status) => {
      if (status.phase === 'live') void this.recorded.load();
      else if (status.phase !== 'connecting') this.recorded.expire();
      this.cluster.setStatus(status, this.#now());
      this.announcer.connection(status.phase);
    },
    snapshot: (snapshot) => {
      if (!this.cluster.apply(snapshot)) return;
      this.#openedMs = Math.min(this.#openedMs, snapshot.timestamp);
      this.recorded.add(snapshot);
      this.faults.observe(snapshot);
      this.announcer.observe(snapshot);
    },
    ranges: (ranges) => {
      this.cluster.applyRanges(ranges);
      this.#onRanges();
    },
    serverTime: (atMs) => this.cluster.setServerTime(atMs, this.#now()),
  };

  /** When the history and the ranges have arrived; they follow the first snapshot. */
  async ready(): Promise<void> {
    const ranges = new Promise<void>((resolve) => (this.#onRanges = resolve));
    await Promise.all([this.recorded.load(), ranges]);
  }

  tick(): void {
    const now = this.#now();
    this.cluster.tick(now);
    this.replay.tick(now);
    const isQuiet = this.scene === null || !isActive(this.scene);
    if (!isQuiet || Math.abs(now - this.#chartsAt) >= kQuietChartsMs) this.#chartsAt = now;
  }

  show(view: Partial<View>): void {
    this.view = { ...this.view, ...view };
  }

  open(panel: Panel, nodes: number[] = []): void {
    this.show({ panel, nodes });
  }

  /** Shows a tab with its own side column. A report has no server, and so no tab Tests. */
  openTab(tab: Tab): void {
    if (tab !== 'tests' || !this.offline) this.show({ tab, panel: 'story', nodes: [] });
  }

  saveAsScenario(incident: string): void {
    this.tests.included = [incident];
    this.tests.pane = 'by_hand';
    this.tests.wantsFile = true;
    this.openTab('tests');
  }

  /** The same again closes it. */
  toggle(panel: Panel): void {
    this.open(this.view.panel === panel ? 'story' : panel);
  }

  /** Makes the lesson from its class, which the second script brings. */
  addLesson(Made: typeof Lesson): Lesson {
    return (this.lesson ??= new Made(this));
  }

  /** The map shows a client on each side of a cut. */
  readonly showsClients: boolean = $derived.by(
    () => this.showsMap && !this.isPast && this.view.tab === 'cluster' && !!this.lesson?.clients.cut,
  );

  openLesson(): void {
    this.preferences.showLesson(true);
    this.show({ tab: 'cluster', panel: 'story', nodes: [], grid: false });
  }

  /** Only hides the card, because other browsers may follow the lesson and its faults. */
  closeLesson(): void {
    this.preferences.showLesson(false);
  }

  async heal(): Promise<void> {
    if (!this.watchOnly) await this.faults.healAll();
  }

  mark(marks: Marks): void {
    if (!isSame(marks, this.marked)) this.marked = marks;
  }

  /** Replays the moment `at` of the exporter's recording. `until`: the end of what is of interest. */
  async goTo(at: number, until = at + kOlder.afterMs): Promise<void> {
    await this.recorded.load();
    const { history } = this.recorded;
    const nodes = this.cluster.snapshot?.nodes.length ?? 0;
    if (at >= (history.from ?? Infinity)) await this.replay.openIn(history, at, nodes);
    else await this.replay.open(at, at - kOlder.beforeMs, until, nodes);
  }

  /** Another moment of what the page shows now: of the replay, or else of the last 15 minutes. */
  moveTo(at: number): void {
    if (this.replay.tape) this.replay.seek(at);
    else void this.goTo(Math.max(at, this.recorded.history.from ?? at));
  }

  backToLive(): void {
    if (this.offline) return;
    this.replay.close();
    this.show({ at: null, span: null });
  }

  #live(): Scene | null {
    const { snapshot, ranges } = this.cluster;
    if (!snapshot) return null;
    // Without current data, time stands still.
    const now = this.cluster.stale ? snapshot.timestamp : this.cluster.serverNow;
    const given = { snapshot, ranges, history: this.recorded.history, now, past: false };
    return sceneOf(given, this.faults.definition);
  }

  #past(): Scene | null {
    const { history, moment, at } = this.replay;
    void this.recorded.history; // It may be the replay's, and get the figures of nodes later.
    const scene = history && moment && sceneOf({ ...moment, history, now: at, past: true });
    // A report is about its incident, and has recorded no more than that.
    return scene && this.offline ? { ...scene, maintenance: null } : scene;
  }
}
