// A scenario in words: its steps and its expectations, before and during a run.
import type { ExperimentOrder, StepOrder } from '../api/chaos_api';
import type { Check, Snapshot } from '../stream/types';
import { alertPromise } from './alerts';
import { entryOf } from './catalogue';
import { kShortNames, type Limit } from './expectations';
import { count, duration, list, plural } from './format';
import { isRunning, stepsNear, waitName, whom, type Run } from './run';
import { capital } from './words';

/** A line of a list. Without a state, it has its number in front. */
export interface Row {
  text: string;
  state?: Check['state'] | 'done' | 'running' | 'planned';
  /** Stands at the end of the line. */
  note?: string;
}

const kLastStep = 'Revert, and wait until the cluster has healed';

function steadyRows({ steady_state: steady }: ExperimentOrder): Row[] {
  if (!steady) return [];
  const spare = steady.can_lose_nodes;
  return [
    {
      text: spare
        ? `Check that ${spare === 1 ? 'one node' : plural(spare, 'node')} can fail`
        : 'Check that the cluster is in its steady state',
    },
  ];
}

function stepText(step: StepOrder, snapshot: Snapshot): string {
  const parts = (step.faults ?? []).map((one) => {
    const target = step.for_each ? `each ${step.for_each} in turn` : whom(one, snapshot);
    const limit = step.revert_when ? 'for up to' : 'for';
    const end =
      step.revert_when === 'rebuilt'
        ? 'until re-replication is complete'
        : `${one.kind === 'restart' ? 'within' : limit} ${duration(one.duration_s * 1_000)}`;
    const start = one.after_s ? `, starting ${duration(one.after_s * 1_000)} into the step` : '';
    const { word, fields } = entryOf(one.kind);
    const values: Record<string, unknown> = { ...one };
    const given = fields.flatMap(({ name, label, unit }) =>
      values[name] ? `${label.toLowerCase()} ${count(Number(values[name]))} ${unit}` : [],
    );
    if (Array.isArray(one.peers))
      given.push(`toward ${list(one.peers.map((id) => (typeof id === 'number' ? `n${id}` : id)))}`);
    return `${word} ${target}${given.length > 0 ? ` (${given.join(', ')})` : ''} ${end}${start}`;
  });
  if (step.wait_s || step.until) parts.push(waitName(step));
  return parts.join('. ');
}

/** Names the node that a step would choose now, if it takes the one with the most leases of all. */
function choiceNow({ faults }: StepOrder, { nodes }: Snapshot): string {
  const select = faults?.[0]?.select;
  if (select?.role !== 'most_leases' || Object.keys(select).length > 2) return '';
  const most = Math.max(...nodes.map((node) => node.leader_ranges ?? 0));
  const [first, second] = nodes.filter((node) => node.leader_ranges === most);
  return first && !second ? `now n${first.node_id}` : '';
}

/** Describes a scenario that was moved to another locality, which its own summary does not name. */
export function movedSummary({ steps }: ExperimentOrder, snapshot: Snapshot): string {
  return `${steps.map((step) => stepText(step, snapshot)).join('. ')}.`;
}

export function plannedRows(order: ExperimentOrder, snapshot: Snapshot): Row[] {
  const steps = order.steps.map((step) => ({
    text: stepText(step, snapshot),
    note: choiceNow(step, snapshot),
  }));
  return [...steadyRows(order), ...steps, { text: kLastStep }];
}

/** Returns the same lines for a run that goes on, or after which the cluster is still healing. */
export function runningRows(order: ExperimentOrder, run: Run, now: number): Row[] {
  const { experiment } = run;
  const goesOn = isRunning(experiment);
  const steps = stepsNear(run).map(({ number, name: text, state, from, to, onlyWaits }): Row => {
    const length = duration(to - from + 500);
    const time = state === 'open' ? `${duration(Math.min(now, to) - from)} of ${length}` : length;
    const other = state === 'planned' ? 'planned' : 'done';
    return {
      text,
      state: goesOn && number === experiment.step ? 'running' : other,
      note: onlyWaits ? '' : time,
    };
  });
  return [
    ...steadyRows(order).map((row): Row => ({ ...row, state: 'done' })),
    ...steps,
    { text: kLastStep, state: goesOn ? 'planned' : 'running' },
  ];
}

const kNoneAllowed: Partial<Record<Limit, string>> = {
  ranges_without_quorum: 'No range loses quorum',
  writes_lost: 'No acknowledged write is lost',
  stale_reads: 'No read is stale',
};

function limitText(name: Limit, limit: number): string {
  const [none, short] = [kNoneAllowed[name], kShortNames[name](limit)];
  if (!none) return capital(short);
  return limit === 0 ? none : `At most ${short}`;
}

export function expectedRows({ expect }: ExperimentOrder): Row[] {
  const limits = (Object.keys(kShortNames) as Limit[]).flatMap((name) => {
    const limit = expect?.[name] ?? null;
    return limit === null ? [] : limitText(name, limit);
  });
  return [...limits, ...(expect?.alerts ?? []).map(alertPromise)].map((text) => ({
    text: capital(text),
    state: 'open',
  }));
}

/** Returns an expectation of a run, with its value so far. */
export function checkRow(check: Check): Row {
  const { name, title, actual } = check;
  const state = check.met_so_far ? 'met' : check.state;
  const text = title
    ? capital(title)
    : limitText(name as Limit, check.expected_exact ?? check.expected);
  const isTime = name.endsWith('_within_s');
  if (actual === null) return { text, state, note: isTime ? 'not yet' : '' };
  const value = isTime ? duration(actual * 1_000 + 500) : count(Math.round(actual * 100) / 100);
  if (state === 'open') return { text, state, note: `${value} so far` };
  return { text, state, note: isTime ? `after ${value}` : value };
}
