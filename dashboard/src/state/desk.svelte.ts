import { untrack } from 'svelte';
import type { ChaosApi, ExperimentOrder } from '../api/chaos_api';
import type { ExporterApi, Impact } from '../api/exporter_api';
import type { FeedListener } from '../stream/feed';
import type { NextAction } from '../stream/types';
import { contactHeadline, kNotRead, kOpening, notRecorded, withoutNodes } from '../view/contact';
import { forOperator, forTester, headlineOf, type Headline } from '../view/headline';
import { kStartView, shownView, type Panel, type Tab, type View } from '../view/address';
import { kMapNodesMax } from '../view/map';
import { kNoMarks, marksOf, type Marks } from '../view/marks';
import { goneNodes, membersOf } from '../view/node_state';
import { situationOf } from '../view/operate';
import { pageTitle, type PageTone } from '../view/page_title';
import { isRunning, type Run } from '../view/run';
import {
  isActive,
  isBeingJudged,
  isPlanned,
  isWatchOnly,
  sceneOf,
  whyNoFaults,
  type Scene,
} from '../view/scene';
import { isWatchLink, kWhyWatching } from '../view/watch_link';
import { Announcer } from './announcer.svelte';
import { ChaosdState } from './chaosd_state.svelte';
import { ClusterState } from './cluster_state.svelte';
import { Controls } from './controls.svelte';
import { Diagnosis } from './diagnosis.svelte';
import { Followed } from './followed.svelte';
import type { Lesson } from './lesson.svelte';
import { LiveHistory } from './live_history.svelte';
import { NodeSwitches } from './node_switches.svelte';
import { Preferences } from './preferences.svelte';
import { Replay } from './replay.svelte';
import { Tests } from './tests.svelte';

/** Outside of an incident the axis is long, and moves by less than a pixel in this time. */
const kQuietChartsMs = 1_000;
/** After an incident has been closed for this time, the lesson's first screen returns. */
const kStoryMs = 60_000;

/** Everything that components share. Built once, in main.ts or in a test. */
export class Desk {
  readonly cluster: ClusterState;
  readonly announcer = new Announcer();
  readonly preferences = new Preferences();
  readonly recorded: LiveHistory;
  readonly replay: Replay;
  readonly chaosd: ChaosdState;
  readonly #controls: Controls;
  readonly #diagnosis: Diagnosis;
  readonly #switches: NodeSwitches;
  readonly followed: Followed = new Followed(this);
  /** null until the second script has arrived, and always in a report. */
  lesson = $state.raw<Lesson | null>(null);
  readonly tests: Tests;
  readonly exporter: Omit<ExporterApi, 'sendToCounter'>;
  /** There is no server, only a recording. */
  readonly offline: boolean;
  readonly #now: () => number;
  #chartsAt = $state.raw(0);
  readonly #hasSnapshot = $derived.by(() => this.cluster.snapshot !== null);
  #onRanges = () => {};
  #asked = $state.raw<View>(kStartView);
  readonly view: View = $derived.by(() => shownView(this.#asked, this.mode === 'live'));
  /** The name of the table that the lesson or the reader has chosen. */
  readonly follow: string | null = $derived.by(() => {
    const taught = this.isPast ? null : (this.lesson?.followedTable ?? null);
    return this.teaches ? taught : (this.view.follow ?? taught);
  });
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
    this.replay = new Replay(exporter, this.recorded);
    this.#diagnosis = new Diagnosis(exporter);
    this.chaosd = new ChaosdState(chaos);
    this.#controls = new Controls(this, chaos, exporter, (text) => this.announcer.say(text));
    this.#switches = new NodeSwitches(this, this.#controls);
    this.tests = new Tests(exporter, chaos);
  }

  /** The page is in the past from when a moment is asked for, also if that cannot be shown. */
  readonly mode: 'live' | 'past' | 'watching' = $derived.by(() => {
    if (this.offline || this.replay.isOpen || this.#asked.at !== null) return 'past';
    return this.watchOnly ? 'watching' : 'live';
  });
  /** The means to change the cluster. Only a live page has them. */
  readonly controls: Controls | null = $derived.by(() =>
    this.mode === 'live' ? this.#controls : null,
  );
  readonly switches: NodeSwitches | null = $derived.by(() => this.controls && this.#switches);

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
    if (this.replay.missing !== null && !scene && this.replay.error) return kNotRead;
    if (this.replay.missing !== null) return notRecorded(this.replay.missing, scene !== null);
    if (scene?.past) return headlineOf(scene);
    if (!scene && this.mode === 'past' && cluster.retryInMs === null) return kOpening;
    if (!scene || cluster.stale) return contactHeadline(cluster, this.#diagnosis.cause);
    if (scene.snapshot.nodes.length === 0) return withoutNodes(scene.snapshot);
    if (this.view.tab === 'tests') return forTester(headlineOf(scene), scene);
    return this.#operates ? forOperator(headlineOf(scene), scene) : headlineOf(scene);
  });
  readonly tone: PageTone = $derived.by(() =>
    this.scene && (this.scene.past || !this.cluster.stale) ? this.headline.tone : 'unknown',
  );
  readonly title: string = $derived(pageTitle(this.tone, this.headline));
  /** There is no chaosd, so the page monitors a cluster and teaches nothing. */
  readonly monitors: boolean = $derived.by(() => {
    const { snapshot } = this.scene ?? this.cluster;
    return snapshot !== null && isWatchOnly(snapshot);
  });
  /** Why the page offers nothing that changes the cluster; null if it does. */
  readonly whyWatching: string | null = $derived.by(() => {
    if (this.monitors) return kWhyWatching.chaosd;
    if (isWatchLink(location.search)) return kWhyWatching.link;
    return this.chaosd.needsToken ? kWhyWatching.token : null;
  });
  readonly watchOnly: boolean = $derived(this.whyWatching !== null);
  /** Why even a live page can break nothing now; null if it can. */
  readonly whyNoFaults: string | null = $derived.by(() => {
    return !this.cluster.live || this.cluster.stale
      ? 'Faults are disabled, because the web UI has no current data to show their effects.'
      : (this.chaosd.refusal ?? whyNoFaults(this.cluster.snapshot, this.chaosd.capabilities));
  });

  /** No run can begin now. One that began before the last is judged would cut its report short. */
  readonly cannotRun: boolean = $derived.by(() => {
    const isTaken =
      this.chaosd.running !== null || isBeingJudged(this.cluster.snapshot?.judgement?.incident);
    return isTaken || this.whyNoFaults !== null || this.#controls.busy;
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
  /** What is shown may not be true of its moment. */
  readonly isOld: boolean = $derived.by(() =>
    this.isPast ? this.replay.missing !== null : this.cluster.stale,
  );
  /** What an operator should do now, if the page speaks to one. */
  readonly action: NextAction | null = $derived.by(() =>
    this.#operates && !this.isPast && !this.isOld
      ? (this.scene?.snapshot.judgement?.action ?? null)
      : null,
  );
  /** The run that the tab Tests shows: one that goes on, or the last one until the user chooses. */
  readonly testRun: Run | null = $derived.by(() => {
    const { scene, view } = this;
    if (!scene?.run || view.pane !== 'scenario') return null;
    const { experiment } = scene.run;
    const goesOn = isRunning(experiment) || isActive(scene);
    return view.scenario === null || (goesOn && view.scenario === experiment.name)
      ? scene.run
      : null;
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
    const isFree = view.tab === 'cluster' && view.panel === 'story' && !this.chaosd.running;
    return (
      this.hasLesson &&
      this.preferences.lesson &&
      isFree &&
      (!isIllTimed || !!this.lesson?.hasBegun)
    );
  });
  /** The page shows only what the lesson needs. An incident outside of its chapters brings the rest. */
  readonly teaches: boolean = $derived.by(() => {
    if (!this.showsLesson || !this.showsMap || !this.scene) return false;
    const { incident, snapshot } = this.scene;
    if (
      !incident ||
      this.lesson?.hasBegun ||
      incident.started_at_ms < (this.lesson?.changedAtMs ?? 0)
    )
      return true;
    const matters = isPlanned(incident) || goneNodes(snapshot).size > 0;
    return !matters || snapshot.timestamp - (incident.closed_at_ms ?? Infinity) > kStoryMs;
  });

  /** Receives what the feed reads. */
  readonly listener: FeedListener = {
    status: (status) => {
      if (status.phase === 'live') void this.recorded.load();
      else if (status.phase !== 'connecting') this.recorded.expire();
      this.cluster.setStatus(status, this.#now());
      void this.#diagnosis.observe(status);
      this.announcer.connection(status.phase);
    },
    snapshot: (snapshot) => {
      if (!this.cluster.apply(snapshot)) return;
      this.recorded.add(snapshot);
      this.chaosd.observe(snapshot);
      this.#controls.observe(snapshot);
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
    this.#asked = { ...this.view, ...view };
  }

  open(panel: Panel, nodes: number[] = []): void {
    this.show({ panel, nodes });
  }

  /** Shows a tab with its own side column. A report has no server, and so no tab Tests. */
  openTab(tab: Tab): void {
    if (tab !== 'tests' || !this.offline) this.show({ tab, panel: 'story', nodes: [] });
  }

  /** Shows the scenario that repeats the manual faults of a report, to run it or to save it. */
  repeatAsScenario(report: string, wantsFile: boolean): void {
    this.tests.wantsFile = wantsFile;
    this.show({ tab: 'tests', panel: 'story', pane: 'manual', reports: [report] });
  }

  /** Runs an experiment, and shows its scenario before the stream tells of that run. */
  async run(order: ExperimentOrder): Promise<void> {
    if (this.cannotRun || !(await this.controls?.run(order))) return;
    await this.tests.loadSaved();
    this.show({ pane: 'scenario', scenario: order.name });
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
    () =>
      this.showsMap && !this.isPast && this.view.tab === 'cluster' && !!this.lesson?.clients.cut,
  );

  openLesson(): void {
    this.preferences.showLesson(true);
    this.show({ tab: 'cluster', panel: 'story', nodes: [], grid: false });
  }

  /** Only hides the card, because other browsers may follow the lesson and its faults. */
  closeLesson(): void {
    this.preferences.showLesson(false);
  }

  /** Marks the ranges of an impact until the returned function is called. Call it in an effect. */
  mark(impact: Impact | null = null): () => void {
    this.marked = impact ? marksOf(impact) : kNoMarks;
    return () => (this.marked = kNoMarks);
  }

  /** Replays the moment `at` of the exporter's recording. `until`: the end of what is of interest. */
  async goTo(at: number, until?: number): Promise<void> {
    await this.replay.open(at, until, this.cluster.snapshot?.nodes.length ?? 0);
  }

  /** Another moment of what the page shows now: of the replay, or else of the last 15 minutes. */
  moveTo(at: number): void {
    const { span } = this.view;
    if (span && (at < span.from || at > span.to)) this.show({ span: null });
    if (this.replay.tape) this.replay.seek(at);
    else void this.goTo(Math.max(at, this.recorded.history.from ?? at));
  }

  openFile(file: File): void {
    this.show({ at: null, span: null });
    void this.replay.openFile(file);
  }

  backToLive(): void {
    if (this.offline) return;
    this.show({ at: null, span: null });
    this.replay.close();
  }

  #live(): Scene | null {
    const { snapshot, ranges } = this.cluster;
    if (!snapshot || this.#asked.at !== null || this.replay.missing !== null) return null;
    // Without current data, time stands still.
    const now = this.cluster.stale ? snapshot.timestamp : this.cluster.serverNow;
    const given = { snapshot, ranges, history: this.recorded.history, now, past: false };
    return sceneOf(given, this.chaosd.definition);
  }

  #past(): Scene | null {
    const { history, moment, at } = this.replay;
    void this.recorded.history; // It may be the replay's, and get the figures of nodes later.
    const scene = history && moment && sceneOf({ ...moment, history, now: at, past: true });
    // A report is about its incident, and has recorded no more than that.
    return scene && this.offline ? { ...scene, maintenance: null } : scene;
  }
}
