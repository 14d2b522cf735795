import { failingNow, failingOf, loadOf } from './load';
import type { Experiment, Fault, Incident, Maintenance, Partition, Snapshot } from './types';

/** What is kept of every snapshot; for nodes under `nodeColumn`. */
export type Column =
  'failing' | 'p99' | 'rate' | 'unavailable' | 'underreplicated' | 'unled' | 'leases' | 'silent' | 'paused';
export type Values = (number | null)[];

/** While the numbers of the whole cluster do not change, there is one row a second. */
const kRowEveryMs = 1_000;
/** The exporter sends a snapshot at least every ten seconds. A longer pause is a gap, not a line. */
export const kGapMs = 12_000;

export function nodeColumn(nodeId: number, column: Column): string {
  return `${nodeId}.${column}`;
}

/** Returns the index of the last item at or before `at`, or -1. The items are sorted by time. */
export function lastIndexAt<T>(items: T[], at: number, timeOf: (item: T) => number): number {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (timeOf(items[middle] as T) <= at) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

/**
 * The numbers of all snapshots in a time, as columns for the charts, with the faults and the
 * incidents of that time. Independent of Svelte.
 */
export class History {
  keepMs: number;
  readonly gapMs: number;
  readonly #columns = new Map<string, Values>();
  #at: number[] = [];
  #last = '';
  readonly faults = new Map<string, Fault>();
  readonly experiments = new Map<string, Experiment>();
  /** Each as the last snapshot had it. One that an ended exporter left open is closed there. */
  readonly incidents = new Map<string, Incident>();
  /** The same, by their start. */
  readonly maintenances = new Map<number, Maintenance>();
  /** The last partition, and when it was last seen. */
  partition: (Partition & { until_ms: number }) | null = null;

  /** `gapMs`: a longer time between two snapshots means that some are missing. */
  constructor({ keepMs = Infinity, gapMs = kGapMs } = {}) {
    this.keepMs = keepMs;
    this.gapMs = gapMs;
  }

  /** The times of the rows. */
  get at(): readonly number[] {
    return this.#at;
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

  /** The times in which a column is above zero. */
  spells(name: string): { from: number; to: number }[] {
    const values = this.column(name);
    const spells: { from: number; to: number }[] = [];
    this.#at.forEach((at, row) => {
      const last = spells.at(-1);
      if (last && values[row - 1]) last.to = at;
      else if (values[row]) spells.push({ from: at, to: at });
    });
    return spells;
  }

  /** The last row at or before `at`; -1 if there is none. */
  rowAt(at: number): number {
    return lastIndexAt(this.#at, at, (time) => time);
  }

  add(snapshot: Snapshot): void {
    this.#addCauses(snapshot);
    const before = this.to;
    const at = snapshot.timestamp;
    if (before !== null && at <= before) return;
    const row = clusterRow(snapshot);
    const numbers = [...row.values()].join();
    if (before !== null && numbers === this.#last && at - before < kRowEveryMs) return;
    this.#last = numbers;
    if (before !== null && at - before > this.gapMs) this.#push(before + 1, new Map());
    addNodes(row, snapshot);
    this.#push(at, row);
    this.#forget(at - this.keepMs);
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

  /** What chaosd no longer lists has ended, even if no snapshot of its end has arrived. */
  #addCauses({ faults, experiments = [], sources, judgement, timestamp: at }: Snapshot): void {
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
    if (judgement?.partition) this.partition = { ...judgement.partition, until_ms: at };
    for (const [id, one] of this.incidents)
      if (one.closed_at_ms === null) this.incidents.set(id, { ...one, closed_at_ms: this.to ?? at });
    if (judgement?.incident) this.incidents.set(judgement.incident.id, judgement.incident);
    if (judgement?.maintenance)
      this.maintenances.set(judgement.maintenance.started_at_ms, judgement.maintenance);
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
    for (const [id, one] of this.incidents)
      if (one.closed_at_ms !== null && one.closed_at_ms < before) this.incidents.delete(id);
    // Each lasts until the next begins, at most.
    const starts = [...this.maintenances.keys()].filter((start) => start < before);
    for (const start of starts) if (start < Math.max(...starts)) this.maintenances.delete(start);
  }
}

type Row = Map<string, number | null>;

function clusterRow(snapshot: Snapshot): Row {
  const { judgement } = snapshot;
  const checks = snapshot.table_checks?.tables_measured ? snapshot.table_checks : null;
  return new Map<Column, number | null>([
    // A pause is no outage, but neither is it a time in which every table answered.
    ['silent', checks && (checks.tables_silent || (checks.tables_paused ? null : 0))],
    ['paused', checks && (checks.tables_silent ? 0 : checks.tables_paused)],
    ['failing', failingNow(snapshot)],
    ['p99', judgement?.clients.p99_ms ?? null],
    ['rate', judgement?.clients.rate ?? null],
    ['unavailable', judgement?.ranges_without_quorum ?? null],
    ['underreplicated', snapshot.ranges_underreplicated],
    ['unled', snapshot.ranges_without_lease ?? null],
  ]);
}

function addNodes(row: Row, snapshot: Snapshot): void {
  for (const node of snapshot.nodes) {
    const load = loadOf(node, snapshot);
    row.set(nodeColumn(node.node_id, 'failing'), failingOf(load));
    row.set(nodeColumn(node.node_id, 'p99'), load?.valid ? load.p99_ms : null);
    row.set(nodeColumn(node.node_id, 'rate'), load?.valid ? load.rate : null);
    row.set(nodeColumn(node.node_id, 'leases'), node.leader_ranges);
  }
}
