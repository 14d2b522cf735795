import { untrack } from 'svelte';
import type { Outcome } from '../api/call';
import type { FaultOrder, LessonRecord } from '../api/chaos_api';
import type { ExporterApi } from '../api/exporter_api';
import type { View } from '../view/address';
import { nodeNames } from '../view/format';
import { leaveDeadOf } from '../view/leave_dead';
import { invitationOf, kChapters, placeToCut, stepAfter, weakestOf } from '../view/lesson';
import { clientsToRead } from '../view/lesson_cap';
import { kStep, type Action, type Notes, type Page, type Seen } from '../view/lesson_page';
import { membersOf } from '../view/node_state';
import { switchOf } from '../view/node_switch';
import { awaitsRemoval } from '../view/operate';
import { kCounterTable, votersOf, worstRange } from '../view/tables';
import { tripOf, type Trip } from '../view/trip';
import { CutClients } from './cut_clients.svelte';
import type { FaultDesk } from './fault_desk.svelte';
import type { Followed } from './followed.svelte';
import type { NodeSwitches } from './node_switches.svelte';
import { SharedStep, type Position } from './shared_step.svelte';
import { TabMemory } from './tab_memory.svelte';

/** The partition lasts for a guess and five statements. */
const kCutS = 1_200;
/** chaosd keeps a chapter open this much longer than its fault, and then begins the lesson anew. */
const kKeepS = 600;
const kKeepSMax = 86_400;
/** A fault that the stream does not show within this time after its order was never injected. */
const kStartingMsMax = 15_000;
const kConflict = 409;

/** What the lesson needs of the desk. */
interface Parts {
  faults: FaultDesk;
  exporter: ExporterApi;
  followed: Followed;
  switches: NodeSwitches;
  view: View;
  teaches: boolean;
  canAct: boolean;
}

/**
 * Runs the lesson. chaosd keeps the open chapter, and its page follows from the stream. A click
 * that injects a fault first changes chaosd's record, which only one of several clicks can do. A
 * fault asks first if its plan has a risk, or if the cluster is not simulated.
 */
export class Lesson {
  readonly #desk: Parts;
  readonly #shared: SharedStep;
  readonly #memory = new TabMemory<Notes & { record: string; step: number }>('lesson');
  /** They also serve a partition that the lesson has not made. */
  readonly clients: CutClients;
  /** The page that stays while a click is carried out. */
  #leaving = $state.raw<Page | null>(null);
  problem = $state.raw<string | null>(null);
  /** This browser has ended the last chapter. */
  isFinished = $state.raw(false);

  constructor(desk: Parts) {
    this.#desk = desk;
    this.#shared = new SharedStep(desk.faults.api);
    this.clients = new CutClients(desk.exporter, desk.followed, {
      keeps: () => (desk.teaches ? this.step === kStep.cut && this.#notes.isDone === true : null),
      reads: () => desk.teaches && (this.step === kStep.write || this.step === kStep.cut),
    });
  }

  readonly #record: string = $derived.by(
    () => `${this.#shared.record?.revision}/${this.#shared.record?.step}`,
  );
  readonly changedAtMs: number = $derived.by(() => this.#shared.record?.changed_at_ms ?? 0);
  /** One of `kStep`. A fault that somebody makes by hand opens the chapter that explains it. */
  readonly step: number = $derived.by(() => {
    const [{ record }, { snapshot }, noted] = [
      this.#shared,
      this.#desk.followed,
      this.#memory.value,
    ];
    const step = noted.record === this.#record ? noted.step : record?.step;
    const known = kChapters.find((one) => one.step === step)?.step ?? kStep.none;
    return record && snapshot ? stepAfter(known, this.changedAtMs, snapshot) : known;
  });
  readonly hasBegun: boolean = $derived(this.step !== kStep.none);
  /** The chapter is about a node that is down, and so needs the time axis. */
  readonly showsTime: boolean = $derived(this.step === kStep.lose || this.step === kStep.rebuild);
  readonly showsRebuild: boolean = $derived(this.step === kStep.rebuild);
  readonly #notes: Partial<Notes> = $derived.by(() => {
    const { record, step, ...notes } = this.#memory.value;
    return record === this.#record && step === this.step ? notes : {};
  });
  readonly #down: number[] = $derived.by(() => {
    const { snapshot } = this.#desk.followed;
    return membersOf(snapshot?.nodes ?? [])
      .filter(
        (node) => snapshot && !awaitsRemoval(node) && switchOf(node, snapshot).word === 'Start',
      )
      .map((node) => node.node_id);
  });

  /** The table that the map follows in the open chapter, or in a partition; null: any. */
  readonly followedTable: string | null = $derived.by(() => {
    const { followed, teaches, view } = this.#desk;
    const counts = this.clients.cut || (teaches && this.hasBegun && !this.showsTime);
    if (counts && this.clients.voters.length > 0) return kCounterTable;
    if (!teaches || this.#down.length === 0) return null;
    const names = followed.tables.map(({ name }) => name);
    const chosen = names.filter((name) => name === view.follow);
    return weakestOf([...chosen, ...names], followed.ranges, this.#down);
  });

  readonly #seen: Seen | null = $derived.by(() => {
    const { followed, faults } = this.#desk;
    const { snapshot, ranges, regions, writes } = followed;
    if (!snapshot) return null;
    const { counter, cut, results, isRefused, voters } = this.clients;
    const [down, [write], { sinceMs = Infinity }] = [this.#down, writes, this.#notes];
    const holders = voters.length > 0 ? voters : (write?.voters ?? []);
    return {
      ...this.#notes,
      ...{ snapshot, down, write, cut, results },
      place: faults.supports('net.partition')
        ? placeToCut(regions, holders, ranges?.ranges ?? [])
        : undefined,
      leaveDead: leaveDeadOf(snapshot, down, faults.capabilities?.max_duration_s),
      counter: isRefused || counter?.problem ? null : counter,
      added: counter?.results.findLast((one) => one.action === 'add' && one.sent_at_ms >= sinceMs),
    };
  });

  /** The last write to the counter in this chapter. */
  readonly added = $derived(this.#seen?.added);

  /** What the open chapter says; null if none is open. */
  readonly page: Page | null = $derived.by(() => {
    const [seen, { record }] = [this.#seen, this.#shared];
    const page = seen && kChapters.find(({ step }) => step === this.step)?.pageOf(seen);
    if (this.#leaving || !page) return this.#leaving;
    const { faults, timestamp } = seen.snapshot;
    const hasBegun = (id: number) =>
      faults.some(
        (one) =>
          one.node_id === id &&
          one.created_at_ms >= this.changedAtMs &&
          one.state !== 'queued' &&
          one.state !== 'injecting',
      );
    const isStarting =
      !record?.nodes.every(hasBegun) && timestamp - this.changedAtMs < kStartingMsMax;
    return isStarting ? { text: page.text, button: 'Wait a moment…', action: null } : page;
  });

  /** The picture of the counter, in the chapters that have one. */
  readonly trip: Trip | null = $derived.by(() => {
    const { followed, teaches } = this.#desk;
    const isShown = teaches && this.hasBegun && followed.table?.name === kCounterTable;
    return isShown && !this.showsTime && this.#seen ? tripOf(this.#seen, followed.writes) : null;
  });

  /** Invites on the first screen. In a partition, the judge's sentence would give the answer away. */
  readonly banner: { title?: string; text: string } | null = $derived.by(() => {
    const { snapshot, order, tables, ranges } = this.#desk.followed;
    const { headline, partition } = snapshot?.judgement ?? {};
    if (!this.hasBegun && headline?.code === 'all_well' && !headline.unsure) {
      const ownRanges = tables.map(({ name }) => worstRange(ranges, name));
      return invitationOf(
        order.length,
        ownRanges.map((range) => (range ? votersOf(range).length : 0)),
      );
    }
    if (this.step !== kStep.cut || !partition || headline?.text !== partition.sentence) return null;
    return {
      text: `${nodeNames(partition.sides.at(-1)?.nodes ?? [])} cannot reach the other nodes.`,
    };
  });

  /** Why chaosd's record cannot be read; null if it can. */
  get failure(): string | null {
    return this.#shared.failure;
  }

  /** Follows chaosd's record until the returned function is called. */
  poll(): () => void {
    return untrack(() => this.#shared.poll());
  }

  /** Notes how far the chapter has come, and has both clients read after healing. For an effect. */
  observe(): void {
    const seen = this.#seen;
    if (!seen || !this.#shared.record || this.#leaving) return;
    this.note({
      sinceMs: seen.sinceMs ?? seen.snapshot.timestamp,
      ...(this.page?.isDone && { isDone: true }),
    });
    if (this.step !== kStep.cut || !this.#desk.canAct || this.clients.problem) return;
    for (const { node } of clientsToRead(seen))
      void untrack(() => this.clients.press(node, 'read'));
  }

  note(notes: Partial<Notes>): void {
    this.#memory.set({ record: this.#record, step: this.step, ...this.#notes, ...notes });
  }

  async act(action: Action): Promise<void> {
    const [{ record }, { faults, switches }] = [this.#shared, this.#desk];
    if (action.does === 'press') return this.clients.press(action.node, action.action);
    if (this.#leaving || !record) return;
    this.problem = null;
    this.isFinished = action.does === 'finish';
    if (action.does === 'open')
      return void (await this.#move(record, { step: action.step, nodes: [] }));
    const button = 'step' in action ? 'Checking the plan…' : 'Wait a moment…';
    this.#leaving = { text: [], ...this.page, button, action: null };
    try {
      if (action.does === 'end') await Promise.all(action.faults.map((one) => faults.undo(one)));
      else if ('step' in action) await this.#inject(record, action);
      else await Promise.all(action.nodes.map((id) => switches.press(id)));
      if (action.does === 'finish' && !faults.error)
        await this.#move(record, { step: kStep.none, nodes: [] });
    } finally {
      this.#leaving = null;
    }
  }

  /** Returns the new record, or null. That another browser was faster is no problem. */
  async #move(
    { revision }: LessonRecord,
    to: Position,
    faultS = kCutS,
  ): Promise<LessonRecord | null> {
    const outcome = await this.#shared.move(revision, to, Math.min(faultS + kKeepS, kKeepSMax));
    if (outcome.ok) return outcome.value;
    if (outcome.status !== kConflict)
      this.problem = `The lesson cannot continue: ${outcome.sentence}.`;
    return null;
  }

  /**
   * Plans a fault, opens its chapter, and only then injects it. If chaosd refuses the fault, the
   * lesson moves back. Without an answer it stays, because the fault may have begun.
   */
  async #inject(record: LessonRecord, action: Action & { does: 'kill' | 'cut' }): Promise<void> {
    const { faults, followed } = this.#desk;
    const { snapshot, order: all } = followed;
    if (!snapshot) return;
    const maxS = faults.capabilities?.max_duration_s ?? Infinity;
    const { name, nodes } =
      'place' in action ? action.place : { ...action, name: nodeNames(action.nodes) };
    const order: FaultOrder = {
      select: { node_ids: nodes, mode: 'all' },
      ...(action.does === 'kill'
        ? { kind: 'kill', duration_s: leaveDeadOf(snapshot, nodes, maxS).durationS }
        : {
            kind: 'net.partition',
            peers: all.filter((id) => !nodes.includes(id)),
            duration_s: Math.min(kCutS, maxS),
          }),
    };
    let from = record;
    const before = { step: this.step, nodes: [] };
    const around = async (inject: () => Promise<Outcome<unknown>>): Promise<Outcome<unknown>> => {
      const moved = await this.#move(from, { step: action.step, nodes }, order.duration_s);
      if (!moved) return { ok: true, value: null };
      const outcome = await inject();
      const isRefused = !outcome.ok && outcome.status !== null && outcome.status < 500;
      if (isRefused) from = (await this.#move(moved, before)) ?? from;
      return outcome;
    };
    const isWanted = () => this.#shared.record?.revision === record.revision;
    const title = `${action.does === 'kill' ? 'Kill' : 'Isolate'} ${name}`;
    await faults.planAndInject(title, order, {
      asks: snapshot.cluster.simulated !== true,
      isWanted,
      around,
    });
  }
}
