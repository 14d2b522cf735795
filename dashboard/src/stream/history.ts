import { loadOf } from './load';
import type { Event, Experiment, Fault, Snapshot } from './types';

/** What is kept of every snapshot; for nodes under `nodeColumn`. */
export type Column =
  'failing' | 'p99' | 'rate' | 'unavailable' | 'underreplicated' | 'unled' | 'leases';
export type Values = (number | null)[];

export interface LoggedEvent extends Event {
  /** Unique across restarts of the exporter, which numbers events from 1 again. */
  key: string;
}

const kEventsMax = 1_000;
/** While the numbers of the whole cluster do not change, there is one row a second. */
const kRowEveryMs = 1_000;
/** The exporter sends a snapshot at least every ten seconds. A longer pause is a gap, not a line. */
export const kGapMs = 12_000;

/** So long a range without quorum may go without a write of the probe. */
const kNoWriteMs = 3_000;

export function nodeColumn(nodeId: number, column: Column): string {
  return `${nodeId}.${column}`;
}

/**
 * The numbers of all snapshots in a time, as columns for the charts, with the events and the
 * faults of that time. Independent of Svelte.
 */
export class History {
  readonly #keepMs: number;
  readonly #gapMs: number;
  readonly #columns = new Map<string, Values>();
  #at: number[] = [];
  #last = '';
  #errors = { at: 0, failing: 0 };
  #unconfirmedSince: number | null = null;
  readonly #events: LoggedEvent[] = [];
  readonly #eventKeys = new Set<string>();
  readonly faults = new Map<string, Fault>();
  readonly experiments = new Map<string, Experiment>();

  /** `gapMs`: a longer time between two snapshots means that some are missing. */
  constructor({ keepMs = Infinity, gapMs = kGapMs } = {}) {
    this.#keepMs = keepMs;
    this.#gapMs = gapMs;
  }

  /** The times of the rows. */
  get at(): readonly number[] {
    return this.#at;
  }
  /** Oldest first. */
  get events(): readonly LoggedEvent[] {
    return this.#events;
  }
  get from(): number | null {
    return this.#at[0] ?? null;
  }
  get to(): number | null {
    return this.#at.at(-1) ?? null;
  }

  column(name: string): Values {
    return this.#columns.get(name) ?? this.#at.map(() => null);
  }

  /** The highest value of a column in this time; 0 if none is known. */
  highest(name: string, from: number, to: number): number {
    const values = this.#columns.get(name) ?? [];
    const last = this.rowAt(to);
    let most = 0;
    for (let row = Math.max(0, this.rowAt(from)); row <= last; row += 1)
      most = Math.max(most, values[row] ?? 0);
    return most;
  }

  /** The last row at or before `at`; -1 if there is none. */
  rowAt(at: number): number {
    let low = 0;
    let high = this.#at.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#at[middle] as number) <= at) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  add(snapshot: Snapshot): void {
    this.#addCauses(snapshot);
    const before = this.to;
    const at = snapshot.timestamp;
    if (before !== null && at <= before) return;
    const row = clusterRow(snapshot);
    this.#bridge(row, at);
    this.#confirm(snapshot);
    const numbers = [...row.values()].join();
    if (before !== null && numbers === this.#last && at - before < kRowEveryMs) return;
    this.#last = numbers;
    if (before !== null && at - before > this.#gapMs) {
      this.#push(before + 1, new Map());
      this.#unconfirmedSince = null;
    }
    addNodes(row, snapshot);
    this.#push(at, row);
    this.#forget(at - this.#keepMs);
  }

  /** False for a known event: the exporter repeats the latest ones after a reconnect. */
  addEvent(event: Event, boot: string): boolean {
    const key = `${boot}-${event.id}`;
    if (this.#eventKeys.has(key)) return false;
    this.#insert({ ...event, key });
    return true;
  }

  /** Takes the rows of `recorded` for the time that it covers, and its faults and events. */
  merge(recorded: History): void {
    const { from, to } = recorded;
    if (from === null || to === null) return;
    const [head, tail] = [this.rowAt(from - 1) + 1, this.rowAt(to) + 1];
    const gap = (last?: number, next?: number) =>
      last !== undefined && next !== undefined && next - last > recorded.#gapMs ? [last + 1] : [];
    const [before, after] = [gap(this.#at[head - 1], from), gap(to, this.#at[tail])];
    const joined = <T>(own: T[], theirs: T[], inGap: (at: number) => T) =>
      own.slice(0, head).concat(before.map(inGap), theirs, after.map(inGap), own.slice(tail));
    for (const name of new Set([...recorded.#columns.keys(), ...this.#columns.keys()]))
      this.#columns.set(
        name,
        joined(this.column(name), recorded.column(name), () => null),
      );
    this.#at = joined(this.#at, recorded.#at, (at) => at);
    for (const [id, fault] of recorded.faults)
      if (fault.ended_at_ms !== null || !this.faults.has(id)) this.faults.set(id, fault);
    for (const [id, one] of recorded.experiments)
      if (one.ended_at_ms !== null || !this.experiments.has(id)) this.experiments.set(id, one);
    for (const event of recorded.#events) if (!this.#eventKeys.has(event.key)) this.#insert(event);
  }

  /** Fills in the columns of nodes, which the exporter's summary does not have. */
  fillNodes(recorded: History): void {
    const end = this.rowAt(recorded.to ?? -Infinity) + 1;
    const rows = this.#at.slice(0, end).map((at) => recorded.rowAt(at));
    for (const [name, theirs] of recorded.#columns) {
      if (!name.includes('.')) continue;
      const own = this.column(name);
      rows.forEach((their, row) => (own[row] ??= theirs[their] ?? null));
      this.#columns.set(name, own);
    }
  }

  #insert(event: LoggedEvent): void {
    // The cluster's own log entries arrive later than newer events.
    const before = this.#events.findLastIndex((known) => known.at_ms <= event.at_ms);
    this.#events.splice(before + 1, 0, event);
    this.#eventKeys.add(event.key);
    if (this.#events.length > kEventsMax) this.#eventKeys.delete(this.#events.shift()?.key ?? '');
  }

  /** What chaosd no longer lists has ended, even if no snapshot of its end has arrived. */
  #addCauses({ faults, experiments = [], sources, timestamp: at }: Snapshot): void {
    if (sources.some(({ name, ok }) => name === 'containers' && ok)) {
      for (const [id, fault] of this.faults)
        if (fault.ended_at_ms === null) {
          const end = Math.min(at, fault.expires_at_ms);
          this.faults.set(id, { ...fault, state: 'reverted', ended_at_ms: end });
        }
      for (const [id, one] of this.experiments)
        if (one.ended_at_ms === null)
          this.experiments.set(id, { ...one, state: 'done', ended_at_ms: this.to ?? at });
    }
    for (const fault of faults) this.faults.set(fault.id, fault);
    for (const one of experiments) this.experiments.set(`${one.id}.${one.run}`, one);
  }

  /**
   * After an outage the nodes' gauges lag behind the descriptors, and the exporter settles. If they
   * come to agree, quorum was back all that time. Reports judge in the same way.
   */
  #confirm({ verdict, ranges_unavailable: lost, timestamp: at }: Snapshot): void {
    const since = this.#unconfirmedSince;
    const isSettling = verdict.state === 'settling';
    const seemsOver = verdict.computed.valid && verdict.computed.ranges_unavailable === 0;
    this.#unconfirmedSince = isSettling && seemsOver ? (since ?? at) : null;
    if (!isSettling && lost === 0 && since !== null)
      this.column('unavailable').fill(0, this.rowAt(since - 1) + 1);
  }

  /** A second in which no write was due for a range without quorum is no recovery. */
  #bridge(row: Row, at: number): void {
    const failing = row.get('failing') ?? null;
    if (failing) this.#errors = { at, failing };
    else if (failing === 0 && row.get('unavailable') && at - this.#errors.at < kNoWriteMs)
      row.set('failing', this.#errors.failing);
  }

  #push(at: number, row: Row): void {
    const rows = this.#at.length;
    for (const name of row.keys())
      if (!this.#columns.has(name)) this.#columns.set(name, new Array<null>(rows).fill(null));
    this.#at.push(at);
    for (const [name, values] of this.#columns) values.push(row.get(name) ?? null);
  }

  /** Now and then, because it moves all columns. */
  #forget(before: number): void {
    if (this.#at.length === 0 || (this.#at[0] as number) > before - kRowEveryMs * 60) return;
    const rows = this.rowAt(before);
    this.#at.splice(0, rows);
    for (const values of this.#columns.values()) values.splice(0, rows);
    for (const [id, fault] of this.faults)
      if (fault.ended_at_ms !== null && fault.ended_at_ms < before) this.faults.delete(id);
    for (const [id, one] of this.experiments)
      if (one.ended_at_ms !== null && one.ended_at_ms < before) this.experiments.delete(id);
  }
}

type Row = Map<string, number | null>;

function clusterRow(snapshot: Snapshot): Row {
  const row: Row = new Map();
  const { failing, p99, rate } = loadOf(snapshot);
  row.set('failing', failing).set('p99', p99).set('rate', rate);
  row.set('unavailable', rangesWithoutQuorum(snapshot));
  row.set('underreplicated', snapshot.ranges_underreplicated);
  return row.set('unled', snapshot.ranges_without_lease ?? null);
}

function addNodes(row: Row, snapshot: Snapshot): void {
  for (const node of snapshot.nodes) {
    const load = loadOf(node);
    row.set(nodeColumn(node.node_id, 'failing'), load.failing);
    row.set(nodeColumn(node.node_id, 'p99'), load.p99);
    row.set(nodeColumn(node.node_id, 'rate'), load.rate);
    row.set(nodeColumn(node.node_id, 'leases'), node.leader_ranges);
  }
}

/**
 * null while the exporter settles: gauges of nodes are up to 10 s old, and still count ranges that
 * have their quorum back.
 */
export function rangesWithoutQuorum({
  verdict,
  ranges_unavailable: lost,
}: Snapshot): number | null {
  return verdict.state === 'settling' ? null : lost;
}
