import type { LessonRecord } from '../api/chaos_api';
import type { CounterAction } from '../api/exporter_api';
import type { Fault, Snapshot } from '../stream/types';
import { isOpen } from './words';

/** The lesson's steps, as chaosd keeps them. The last one only says what came of the others. */
export const kStep = { write: 1, kill: 2, dead: 3, majority: 4, cut: 5, healed: 6 } as const;
export const kStepsCount = kStep.cut;

/** A fault that the stream does not show within this time after its step was never injected. */
const kStartingMsMax = 15_000;

/** What a button of the lesson does. `keep` leaves the faults of the step, and `end` ends them. */
export type Action =
  | { does: 'kill'; step: number; nodes: number[] }
  | { does: 'keep' | 'end'; step: number }
  | { does: 'cut' }
  | { does: 'guess'; choice: string }
  | { does: 'press'; node: number; action: CounterAction }
  | { does: 'follow' };

export const kStartOver: Action = { does: 'end', step: kStep.write };

/** Where the lesson stands, by chaosd's record and the faults in the stream. */
export interface Progress {
  step: number;
  /** The nodes that the step has killed or cut off. */
  nodes: number[];
  /** The step's faults that are still to be ended. */
  faults: Fault[];
  /** none: the step has ordered no fault. over: one has run out, or somebody has ended it. */
  phase: 'none' | 'starting' | 'held' | 'over';
}

export function progressOf(record: LessonRecord, snapshot: Snapshot): Progress {
  const { nodes, changed_at_ms: changedAt } = record;
  const kind = record.step === kStep.cut ? 'net.partition' : 'kill';
  const own = snapshot.faults.filter(
    (one) =>
      one.kind === kind &&
      !one.experiment &&
      nodes.includes(one.node_id ?? 0) &&
      (one.ended_at_ms ?? Infinity) >= (changedAt ?? 0),
  );
  const faults = own.filter((one) => isOpen(one) && !one.state.startsWith('revert'));
  const isNew = snapshot.timestamp - (changedAt ?? 0) < kStartingMsMax;
  let phase: Progress['phase'] = 'over';
  if (nodes.length === 0) phase = 'none';
  else if (faults.length >= nodes.length) phase = 'held';
  else if (isNew && own.length === faults.length) phase = 'starting';
  // "Leave it dead" begins without a click once the node is being replaced, or has returned.
  const isPast =
    record.step === kStep.kill && (phase === 'over' || isBeingReplaced(nodes, snapshot));
  return { step: isPast ? kStep.dead : record.step, nodes, faults, phase };
}

/** Returns whether the cluster has declared one of these nodes dead, or replaces its copies. */
function isBeingReplaced(ids: number[], { nodes, healing }: Snapshot): boolean {
  if (
    healing?.replacement?.lost.some(
      (one) => ids.includes(one.node_id) && !one.back_at_ms && one.left < one.replicas,
    )
  )
    return true;
  return nodes.some((node) => ids.includes(node.node_id) && node.liveness.state === 'dead');
}

/** Returns what Back does. It never injects a fault: a step that needs one offers it again. */
export function backOf({ step, nodes, phase }: Progress, snapshot: Snapshot): Action | null {
  if (step === kStep.write || phase === 'starting') return null;
  if (step !== kStep.dead) return { does: 'end', step: step - 1 };
  const isWaiting = phase === 'held' && !isBeingReplaced(nodes, snapshot);
  return isWaiting ? { does: 'keep', step: kStep.kill } : kStartOver;
}
