import type { ExperimentOrder, FaultOrder, StepOrder } from '../api/chaos_api';
import type { History } from '../stream/history';
import type { Experiment, Snapshot } from '../stream/types';
import { entryOf } from './catalogue';
import { lengthOf } from './expectations';
import { duration, list, plural } from './format';
import { placeName } from './locality';
import { faultNameIn, placeNames } from './places';
import { groupsOf, isOpen, startOf } from './words';

/** A step of a run. The times of one that has not begun are estimates. */
export interface Step {
  number: number;
  name: string;
  state: 'over' | 'open' | 'planned';
  from: number;
  to: number;
  /** It has no faults, so nothing shows when it began and ended. */
  onlyWaits?: boolean;
}

/** A run of a scenario, as of one moment. */
export interface Run {
  experiment: Experiment;
  steps: Step[];
}

/** chaosd goes on when the cluster has been healed for so long. */
const kHealingLeastMs = 10_000;

/** The faults of a step begin within this time of when they are due. */
const kTogetherMs = 900;

interface Known {
  snapshot: Snapshot;
  history: History;
  now: number;
}

export function isRunning({ state }: Experiment): boolean {
  return state === 'running' || state === 'stopping';
}

/** The run that goes on, or else the one that the incident belongs to. */
function experimentOf({ snapshot, history }: Known): Experiment | undefined {
  const id = snapshot.judgement?.incident?.id ?? '';
  return snapshot.experiments?.find(isRunning) ?? history.experiments.get(id);
}

/** `definition` has the steps that are still to come; null: it is not known. */
export function runOf(known: Known, definition: ExperimentOrder | null): Run | null {
  const { snapshot, history, now } = known;
  const experiment = experimentOf(known);
  if (!experiment) return null;
  const all = [...history.faults.values()].filter(
    (fault) => fault.experiment?.id === experiment.id && fault.experiment.run === experiment.run,
  );
  const steps: Step[] = [];
  let next = experiment.started_at_ms ?? now;
  for (let number = 1; number <= experiment.steps_total; number += 1) {
    const own = all.filter((fault) => fault.experiment?.step === number);
    const order = definition?.steps[number - 1];
    const faults = order?.faults ?? [];
    let step: Step;
    if (own.length > 0) {
      const from = Math.min(...own.map(startOf));
      // chaosd lists a fault with `after_s` only once it has begun.
      const isCurrent = experiment.state === 'running' && number === experiment.step;
      const delayOf = (one: FaultOrder) => 1_000 * (one.after_s ?? 0);
      const zero = from - Math.min(...faults.map(delayOf));
      const begun = Math.max(...own.map(startOf)) - zero + kTogetherMs;
      const later = isCurrent ? faults.filter((one) => delayOf(one) > begun) : [];
      const to = Math.max(
        ...own.map((fault) => fault.ended_at_ms ?? fault.expires_at_ms),
        ...later.map((one) => zero + delayOf(one) + 1_000 * one.duration_s),
      );
      const names = groupsOf(own).map((group) => faultNameIn(snapshot.nodes, group));
      names.push(...namesOf(later, snapshot));
      const isDone = to <= now && !own.some(isOpen) && later.length === 0;
      const state = from > now ? 'planned' : isDone ? 'over' : 'open';
      step = { number, name: list(names, 3), state, from, to };
    } else if (order && faults.length === 0 && experiment.state === 'running') {
      const state =
        number < experiment.step ? 'over' : number === experiment.step ? 'open' : 'planned';
      const from = state === 'planned' ? Math.max(now, next) : Math.min(now, next);
      step = { number, name: waitName(order), state, from, to: from, onlyWaits: true };
    } else if (order && experiment.state === 'running' && number >= experiment.step) {
      const from = Math.max(now, next);
      const to = from + 1_000 * lengthOf([{ faults }]);
      step = { number, name: list(namesOf(faults, snapshot), 3), state: 'planned', from, to };
    } else continue;
    steps.push(step);
    next = step.to + 1_000 * (order?.wait_s ?? 0) + (order?.until ? kHealingLeastMs : 0);
  }
  return { experiment, steps };
}

function namesOf(faults: FaultOrder[], snapshot: Snapshot): string[] {
  return faults.map((one) => `${entryOf(one.kind).word} ${whom(one, snapshot)}`);
}

export function waitName({ wait_s: wait, until }: StepOrder): string {
  const parts = [wait ? duration(wait * 1_000) : '', until ? 'until healed' : ''];
  return `Wait ${parts.filter(Boolean).join(', then ')}`;
}

/** Of a long run, the steps around the current one. */
export function stepsNear({ experiment, steps }: Run): Step[] {
  const kShownMax = 16;
  const first = Math.max(0, Math.min(experiment.step - 4, steps.length - kShownMax));
  return steps.slice(first, first + kShownMax);
}

export function whom({ node_id: id, target, select }: FaultOrder, snapshot: Snapshot): string {
  const ids = id ? [id] : select?.node_ids;
  if (ids) return placeNames(snapshot.nodes, ids);
  if (select?.role === 'most_leases') return 'the node with the most leases';
  if (select?.role === 'quorum') return 'enough nodes to lose quorum';
  const some =
    select?.mode === 'percent'
      ? `${select.percent} % of the nodes`
      : select?.mode === 'random' && plural(select.count ?? 1, 'node');
  if (select?.locality) return `${some ? `${some} in ` : ''}${placeName(String(select.locality))}`;
  if (some && some !== '1 node') return some;
  if (select?.names) return list(select.names);
  if (select?.mode === 'all' && Object.values(select).filter(Boolean).length === 1)
    return 'all nodes';
  return typeof target === 'string' ? target : 'a node';
}
