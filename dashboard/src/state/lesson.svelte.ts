import { untrack } from 'svelte';
import type { Outcome } from '../api/call';
import type { FaultOrder, LessonRecord } from '../api/chaos_api';
import type { ExporterApi } from '../api/exporter_api';
import type { Snapshot } from '../stream/types';
import { nodeNames } from '../view/format';
import { leaveDeadOf } from '../view/leave_dead';
import { leavingPage, pageOf } from '../view/lesson';
import { clientsToRead } from '../view/lesson_cap';
import { ForwardOnly, type Notes, type Page, type Seen } from '../view/lesson_page';
import { refillBarOf, RefillWatch, type Refill } from '../view/lesson_refill';
import { backOf, kStep, progressOf, type Action, type Progress } from '../view/lesson_steps';
import type { Place } from '../view/places';
import type { RebuildBar } from '../view/rebuild_bar';
import { kCounterTable, votersOf, worstRange } from '../view/tables';
import { isOpen } from '../view/words';
import { CutClients } from './cut_clients.svelte';
import type { FaultDesk } from './fault_desk.svelte';
import type { Followed } from './followed.svelte';
import { SharedStep, type Position } from './shared_step.svelte';
import { TabMemory } from './tab_memory.svelte';

/** The faults of the later steps last long enough to read and discuss them. */
const kFaultS = 300;
/** The cut lasts for a guess and five statements. */
const kCutS = 1_200;
/** chaosd keeps a step this much longer than its fault, and then begins the lesson anew. */
const kKeepS = 600;
const kKeepSMax = 86_400;
const kConflict = 409;

interface Parts {
  faults: FaultDesk;
  exporter: ExporterApi;
  followed: Followed;
  follow: (table: string | null) => void;
}

/**
 * Runs the lesson for a first visit. chaosd keeps the step and the stream has the faults, so a
 * browser holds only its reader's guesses and recap. Each click first changes chaosd's record, which
 * only one of several clicks can do, and then injects or ends faults. On a cluster that is not
 * simulated, each fault shows its plan and asks first.
 */
export class Lesson {
  readonly #parts: Parts;
  readonly #shared: SharedStep;
  readonly #notes = new TabMemory<Notes>('lesson');
  readonly #forward = new ForwardOnly();
  readonly #refills = new RefillWatch();
  /** They also serve a cut that the lesson has not made. */
  readonly clients: CutClients;
  /** The page that stays while a click is carried out. */
  #leaving = $state.raw<Page | null>(null);
  isShown = $state.raw(false);
  /** A click of this browser is being carried out. */
  readonly busy: boolean = $derived(this.#leaving !== null);
  problem = $state.raw<string | null>(null);

  constructor(parts: Parts) {
    this.#parts = parts;
    this.#shared = new SharedStep(parts.faults.api);
    const keepsClients = () => {
      if (!this.isShown) return null;
      // Once the cluster has recovered, the other steps need the map for their own table.
      const isRecovering = parts.followed.snapshot?.judgement?.headline.unsure;
      return this.step === kStep.healed || (isRecovering ? null : false);
    };
    this.clients = new CutClients(parts.exporter, parts.followed, keepsClients);
  }

  readonly #progress: Progress | null = $derived.by(() => {
    const [{ record }, { snapshot }] = [this.#shared, this.#parts.followed];
    return record && snapshot && progressOf(record, snapshot);
  });
  readonly #openCount: number = $derived.by(
    () => this.#parts.followed.snapshot?.faults.filter(isOpen).length ?? 0,
  );

  /** One of `kStep`. */
  readonly step: number = $derived(this.#progress?.step ?? kStep.write);
  readonly hasBegun: boolean = $derived(this.step > kStep.write);
  /** The table that the lesson is about; null before it has begun and while it is not shown. */
  readonly table: string | null = $derived.by(() => {
    const name = this.isShown && this.#shared.record?.table;
    if (!name || this.step !== kStep.majority || this.#progress?.phase !== 'held')
      return name || null;
    const [range, { nodes }] = [worstRange(this.#parts.followed.ranges, name), this.#progress];
    if (range && nodes.every((id) => votersOf(range).includes(id))) return name;
    // The cluster may have moved a copy just before the kills. Then another table shows the point.
    const stopped = this.#parts.followed.tables.filter(({ state }) => state === 'unavailable');
    return (stopped.find((one) => one.name === name) ?? stopped[0])?.name ?? name;
  });
  /** What the lesson wants under the nodes: a write's path or the rebuilding. null: no wish. */
  readonly picture: 'path' | 'bar' | null = $derived.by(() => {
    if (!this.isShown || !this.hasBegun) return null;
    return this.step === kStep.dead ? 'bar' : 'path';
  });
  readonly back: Action | null = $derived.by(() => {
    const { snapshot } = this.#parts.followed;
    return this.#progress && snapshot && backOf(this.#progress, snapshot);
  });

  /** The table that the map follows unless the reader chooses another. */
  readonly followedTable: string | null = $derived.by(() =>
    this.clients.cut && this.clients.voters.length > 0 ? kCounterTable : this.table,
  );

  readonly #refill: Refill | null = $derived.by(() => {
    const { snapshot, ranges } = this.#parts.followed;
    const [{ emptied }, beganMs] = [this.#notes.value, this.#shared.record?.changed_at_ms];
    const offersFault =
      this.#progress?.phase === 'none' && (this.step === kStep.majority || this.step === kStep.cut);
    if (!this.isShown || !offersFault || !emptied || !snapshot || !ranges || !beganMs) return null;
    return this.#refills.follow(emptied, ranges, beganMs, snapshot.timestamp);
  });
  readonly refillBar: RebuildBar | null = $derived(this.#refill && refillBarOf(this.#refill));

  /** What the step explains, or a text that says why that is not known. */
  readonly #seen: Seen | string = $derived.by(() => {
    const { followed, faults } = this.#parts;
    const { snapshot, table, tables, writes } = followed;
    const [progress, { failure }] = [this.#progress, this.#shared];
    if (failure !== null) return `Its step cannot be read: ${failure}.`;
    if (!progress || !snapshot) return '';
    const [write] = writes;
    if (!table || !write) return 'It is not known where the replicas are.';
    const { counter, cut, results, isRefused } = this.clients;
    const facts = {
      subject: tables.find(({ name }) => name === this.table) ?? null,
      canCut: faults.supports('net.partition'),
      leaveDead: this.#leaveDead(snapshot, progress.nodes),
      refill: this.#refill,
      counter: isRefused || counter?.problem ? null : counter,
    };
    return {
      ...this.#notes.value,
      ...progress,
      ...facts,
      snapshot,
      table,
      write,
      writes,
      cut,
      results,
    };
  });

  readonly page: Page = $derived.by(() => {
    if (this.#leaving) return this.#leaving;
    const [seen, page] = [this.#seen, pageOf(this.step, this.#seen)];
    if (typeof seen === 'string') return page;
    const down = seen.snapshot.nodes.filter((node) => node.status?.code === 'down').length;
    const situation = [this.#shared.record?.revision, seen.step, this.#openCount, down].join();
    return this.#forward.follow(page, situation, seen.snapshot.timestamp);
  });

  /** Replaces the banner's sentence about the lesson's cut, which would give the answer away. */
  readonly banner: { text: string } | null = $derived.by(() => {
    const { headline, partition } = this.#parts.followed.snapshot?.judgement ?? {};
    const isAsking = this.isShown && this.step === kStep.cut && this.clients.cut !== null;
    if (!isAsking || !partition || headline?.text !== partition.sentence) return null;
    return {
      text: `${nodeNames(partition.sides.at(-1)?.nodes ?? [])} cannot reach the other nodes.`,
    };
  });

  /** Notes what later steps need of this one. Call it in an effect. */
  takeNotes(): void {
    const [seen, { finding }, notes] = [this.#seen, this.page, this.#notes.value];
    if (typeof seen === 'string' || this.busy) return;
    const { step, phase, nodes, snapshot } = seen;
    if (step === kStep.write) return this.#notes.set({});
    const [findings, guesses] = [{ ...notes.findings }, { ...notes.guesses }];
    if (finding) findings[step] = finding;
    if (findings[kStep.kill])
      findings[kStep.write] = ['A write needs a majority.', 'Two of three copies were enough.'];
    // A step that is taken again asks again.
    if (phase === 'none') delete guesses[step];
    let emptied = notes.emptied ?? null;
    if (phase === 'held') {
      const lost =
        snapshot.healing?.replacement?.lost.filter(
          (one) => nodes.includes(one.node_id) && one.left < one.replicas,
        ) ?? [];
      const had = lost.reduce((sum, one) => sum + one.replicas, 0);
      emptied = had > 0 ? { nodes: lost.map((one) => one.node_id), had } : null;
    }
    this.#notes.set({ findings, guesses, emptied });
  }

  /** Has both clients read once the cut has healed. Call it in an effect. */
  readAfterHealing(): void {
    const seen = this.#seen;
    if (typeof seen === 'string' || this.clients.problem) return;
    for (const { node } of clientsToRead(seen))
      void untrack(() => this.clients.press(node, 'read'));
  }

  /** Follows chaosd's step while the card is shown. Call it in an effect. */
  show(): () => void {
    // A fault that begins or ends often means a new step, so the effect reads again at once.
    void this.#openCount;
    this.isShown = true;
    const stop = untrack(() => this.#shared.poll());
    return () => {
      stop();
      this.isShown = false;
    };
  }

  /** Returns whether the lesson has done what `action` says, or asks for consent to do it. */
  async act(action: Action): Promise<boolean> {
    const { record } = this.#shared;
    const notes = this.#notes.value;
    if (action.does === 'follow') this.#parts.follow(null);
    else if (action.does === 'press') await this.clients.press(action.node, action.action);
    else if (action.does === 'guess')
      this.#notes.set({ ...notes, guesses: { ...notes.guesses, [this.step]: action.choice } });
    else if (this.busy || !record) return false;
    else {
      this.problem = null;
      this.#leaving = leavingPage(this.page, action);
      try {
        if (action.does === 'kill') await this.#kill(record, action.step, action.nodes);
        else if (action.does === 'cut') await this.#cut(record);
        else if (action.does === 'keep') await this.#move(record, { ...record, step: action.step });
        else await this.#endFaults(record, action.step);
      } finally {
        this.#leaving = null;
      }
    }
    return this.problem === null;
  }

  #leaveDead(snapshot: Snapshot, nodes: number[]) {
    return leaveDeadOf(snapshot, nodes, this.#parts.faults.capabilities?.max_duration_s);
  }

  /** Returns the new record, or null. That another browser was faster is no problem. */
  async #move({ revision }: LessonRecord, to: Position): Promise<LessonRecord | null> {
    const { snapshot } = this.#parts.followed;
    const faultS =
      snapshot && to.step !== kStep.cut ? this.#leaveDead(snapshot, to.nodes).durationS : kCutS;
    const outcome = await this.#shared.move(revision, to, Math.min(faultS + kKeepS, kKeepSMax));
    if (outcome.ok) return outcome.value;
    if (outcome.status !== kConflict)
      this.problem = `The lesson cannot go on: ${outcome.sentence}.`;
    return null;
  }

  /** Ends the step's faults and goes to `step`. The record names their nodes until they end. */
  async #endFaults(record: LessonRecord, step: number): Promise<void> {
    const own = this.#progress?.faults ?? [];
    const claimed = own.length > 0 ? await this.#move(record, record) : record;
    if (!claimed) return;
    const ended = await Promise.all(own.map((fault) => this.#parts.faults.undo(fault)));
    if (ended.includes(false)) this.problem = 'A fault of the lesson has not ended. Try again.';
    else
      await this.#move(claimed, { step, table: step > kStep.write ? record.table : '', nodes: [] });
  }

  async #kill(record: LessonRecord, step: number, nodes: number[]): Promise<void> {
    const { snapshot, table } = this.#parts.followed;
    if (!snapshot || !table) return;
    const seconds = step <= kStep.dead ? this.#leaveDead(snapshot, nodes).durationS : kFaultS;
    const to = { step, table: table.name, nodes };
    await this.#inject(
      `Kill ${nodeNames(nodes)}`,
      { kind: 'kill', duration_s: seconds },
      record,
      to,
    );
  }

  async #cut(record: LessonRecord): Promise<void> {
    const place = await this.#pickCut();
    if (!place) {
      this.problem = 'No part of this cluster can be cut off while a table goes on in the rest.';
      return;
    }
    const { name, nodes, table } = place;
    const peers = this.#parts.followed.order.filter((id) => !nodes.includes(id));
    const fault = { kind: 'net.partition', peers, duration_s: kCutS } as const;
    await this.#inject(`Cut off ${name}`, fault, record, { step: kStep.cut, table, nodes });
  }

  /**
   * Picks what to cut off: the smallest region, or else a node, with a replica of a table that the
   * exporter predicts will stay available without it. Prefers the followed table.
   */
  async #pickCut(): Promise<(Place & { table: string }) | null> {
    const { followed, exporter } = this.#parts;
    const voters = [...(followed.writes[0]?.voters ?? []), ...this.clients.voters].filter(
      (id, index, all) => all.indexOf(id) === index,
    );
    const places: Place[] = [
      ...followed.regions
        .filter(({ nodes }) => 2 * nodes.length < followed.order.length)
        .reverse()
        .sort((a, b) => a.nodes.length - b.nodes.length)
        .map(({ name, nodes }) => ({ name: `region ${name}`, nodes })),
      ...voters.map((id) => ({ name: `n${id}`, nodes: [id] })),
    ];
    // The clients need a copy of the counter on the smaller side, and its majority on the other.
    const suits = ({ nodes }: Place) =>
      this.clients.voters.filter((id) => nodes.includes(id)).length === 1;
    places.sort((a, b) => Number(suits(b)) - Number(suits(a)));
    for (const place of places) {
      const outcome = await exporter.impact({ nodes: place.nodes, from: [], forecast: true });
      if (!outcome.ok || outcome.value.system_ranges?.includes('liveness')) continue;
      const table = [followed.table, ...followed.tables].find((one) => {
        const range = one && worstRange(followed.ranges, one.name);
        if (!range || outcome.value.tables.includes(range.table)) return false;
        // The forecast names only the user's tables, so the probe's need this count.
        const there = votersOf(range).filter((id) => place.nodes.includes(id)).length;
        return there > 0 && 2 * there < votersOf(range).length;
      });
      if (table) return { ...place, table: table.name };
    }
    return null;
  }

  /**
   * Plans a fault on the nodes of `to`, moves the lesson there, and only then injects the fault.
   * If chaosd refuses the fault, the lesson moves back. Without an answer it stays, because the
   * fault may have begun.
   */
  async #inject(
    title: string,
    fault: Pick<FaultOrder, 'kind' | 'duration_s' | 'peers'>,
    record: LessonRecord,
    to: Position,
  ): Promise<void> {
    const { faults, followed, follow } = this.#parts;
    const order: FaultOrder = {
      ...fault,
      select: { node_ids: to.nodes, mode: 'all' },
      duration_s: Math.min(fault.duration_s, faults.capabilities?.max_duration_s ?? Infinity),
    };
    let from = record;
    const around = async (inject: () => Promise<Outcome<unknown>>): Promise<Outcome<unknown>> => {
      const moved = await this.#move(from, to);
      if (!moved) return { ok: true, value: null };
      follow(null);
      const outcome = await inject();
      const isRefused = !outcome.ok && outcome.status !== null && outcome.status < 500;
      if (isRefused) from = (await this.#move(moved, from)) ?? from;
      return outcome;
    };
    const isWanted = () => this.#shared.record?.revision === record.revision;
    const asks = followed.snapshot?.cluster.simulated !== true;
    await faults.planAndInject(title, order, { asks, isWanted, around });
  }
}
