import type { Expectations } from '../stream/types';
import { duration, plural } from './format';
import { spellsOf } from './incident';
import { isRunning, type Run } from './run';
import type { Scene } from './scene';
import { startOf } from './words';

/** What a run must keep to pass. */
export interface Expectation {
  name: keyof Expectations;
  limit: number;
  sentence: string;
  /** In a few words: "quorum kept". */
  short: string;
}

export interface Check extends Expectation {
  /** open: it can only be judged later. */
  state: 'held' | 'broken' | 'open';
  /** By when it must be true; null: at all times. */
  due: number | null;
}

export const kCheckSign = { held: '✓', broken: '✕', open: '…' } as const;

/** Clients are back while no more than this share of their writes fails, as in reports. */
const kFailingPercentMax = 20;

const kWords: Record<keyof Expectations, (limit: number) => [sentence: string, short: string]> = {
  ranges_without_quorum: (most) => {
    const some = `${plural(most, 'range')} without quorum`;
    return most === 0 ? ['Every range keeps its quorum', 'quorum kept'] : [`At most ${some}`, some];
  },
  writes_lost: (most) => {
    const some = `${plural(most, 'write')} lost`;
    return most === 0
      ? ['No acknowledged write is lost', 'no write lost']
      : [`At most ${some}`, some];
  },
  clients_back_within_s: (seconds) => {
    const time = duration(seconds * 1_000);
    return [`Clients are back within ${time} after a fault`, `clients back within ${time}`];
  },
  healed_within_s: (seconds) => {
    const time = duration(seconds * 1_000);
    return [`All replicas are back within ${time} after the last fault`, `healed within ${time}`];
  },
};

export function expectationsOf(expect: Partial<Expectations> | null | undefined): Expectation[] {
  return (Object.keys(kWords) as (keyof Expectations)[]).flatMap((name) => {
    const limit = expect?.[name] ?? null;
    if (limit === null) return [];
    const [sentence, short] = kWords[name](limit);
    return { name, limit, sentence, short };
  });
}

type Judgement = Pick<Check, 'state' | 'due'>;
type Judge = (limit: number, run: Run, scene: Scene) => Judgement;

/** The values of a column from the start of the run until now. */
function during(column: string, { experiment }: Run, { history, now }: Scene): number[] {
  const first = Math.max(0, history.rowAt(experiment.started_at_ms ?? now));
  const values = history.column(column).slice(first, history.rowAt(now) + 1);
  return values.filter((value) => value !== null);
}

const atMost = (limit: number, values: number[]): Judgement => {
  const kept = values.every((value) => value <= limit);
  return { state: values.length === 0 ? 'open' : kept ? 'held' : 'broken', due: null };
};

const kJudges: Record<keyof Expectations, Judge> = {
  ranges_without_quorum: (limit, run, scene) => atMost(limit, during('unavailable', run, scene)),
  writes_lost: (limit, _, { snapshot }) => atMost(limit, [snapshot.ledger?.lost ?? []].flat()),
  clients_back_within_s: (seconds, run, scene) => {
    const { history, now } = scene;
    const limit = seconds * 1_000;
    const [first, last] = [Math.min, Math.max].map((of) => of(...run.faults.map(startOf)));
    if (run.faults.length === 0 || during('failing', run, scene).length === 0)
      return { state: 'open', due: null };
    // Each dip counts from the start or the end of the fault before it.
    const changes = run.faults.flatMap((fault) => [startOf(fault), fault.ended_at_ms ?? Infinity]);
    const dips = spellsOf(history, ['failing'], first as number, now, kFailingPercentMax);
    const dueOf = (dip: { from: number }) =>
      Math.max(first as number, ...changes.filter((at) => at <= dip.from)) + limit;
    const missed = dips.find((dip) => dip.to > dueOf(dip));
    if (missed) return { state: 'broken', due: dueOf(missed) };
    const open = dips.find((dip) => dip.to >= now);
    const due = open ? dueOf(open) : (last as number) + limit;
    return { state: open ? 'open' : 'held', due };
  },
  healed_within_s: (seconds, { experiment, steps }, { history, now }) => {
    const last = steps.at(-1);
    if (!last || (isRunning(experiment) && last.number < experiment.steps_total))
      return { state: 'open', due: null };
    const due = last.to + seconds * 1_000;
    if (last.state !== 'over') return { state: 'open', due };
    const rows = [history.rowAt(last.to) + 1, history.rowAt(Math.min(now, due)) + 1] as const;
    const isHealed = history
      .column('underreplicated')
      .slice(...rows)
      .includes(0);
    return { state: isHealed ? 'held' : now > due ? 'broken' : 'open', due };
  },
};

/** What has held so far. The report of the run judges at its end. */
export function checksOf(run: Run, scene: Scene): Check[] {
  // A run that was cut short proves nothing.
  if (!isRunning(run.experiment) && run.experiment.state !== 'done') return [];
  return expectationsOf(run.experiment.expect).map((one) => {
    return { ...one, ...kJudges[one.name](one.limit, run, scene) };
  });
}

type Steps = { faults: { duration_s: number }[]; wait_s?: number | null }[];

/** How long its faults and pauses take, in seconds. */
export function lengthOf(steps: Steps): number {
  return steps.reduce(
    (sum, step) =>
      sum + (step.wait_s ?? 0) + Math.max(0, ...step.faults.map((fault) => fault.duration_s)),
    0,
  );
}

/** "4 steps, 2 min" of a scenario. */
export function sizeOf(steps: Steps): string {
  return `${plural(steps.length, 'step')}, ${duration(lengthOf(steps) * 1_000)}`;
}
