import type { Snapshot } from '../stream/types';
import { duration } from './format';

/** CockroachDB's default of `server.time_until_store_dead`. */
export const kDefaultTimeUntilDeadMs = 5 * 60_000;
/** The cluster counts that time from the end of the node's liveness, some seconds after a kill. */
const kLivenessS = 15;
/** The room for the copying. It is generous, because the user can end the fault at any time. */
const kCopyingS = { least: 240, eachReplica: 3 };

/** The deadline of a kill that lets the cluster declare a node dead and rebuild its copies. */
export interface LeaveDead {
  durationS: number;
  /** False if chaosd would start the node again before the cluster declares it dead. */
  fits: boolean;
  /** Says why the deadline does not fit, or may be too short. Empty if it has room enough. */
  caveat: string;
}

/** Returns how long to kill `nodes` for "Leave it dead". `maxS` is chaosd's longest duration. */
export function leaveDeadOf(snapshot: Snapshot, nodes: number[], maxS = Infinity): LeaveDead {
  const setting = snapshot.cluster.time_until_store_dead_ms ?? null;
  const untilDeadMs = setting ?? kDefaultTimeUntilDeadMs;
  const replicas = snapshot.nodes
    .filter((node) => nodes.includes(node.node_id))
    .reduce((sum, node) => sum + (node.ranges ?? 0), 0);
  const deadS = untilDeadMs / 1_000 + kLivenessS;
  const copyingS = Math.max(kCopyingS.least, replicas * kCopyingS.eachReplica);
  const durationS = Math.min(60 * Math.ceil((deadS + copyingS) / 60), Math.floor(maxS));
  const fits = durationS > deadS;
  const limit = `chaosd ends every fault after ${duration(durationS * 1_000)}`;
  const waits = `${duration(untilDeadMs)}${setting === null ? ' by default' : ''}`;
  if (!fits) {
    const caveat = `The cluster declares a node dead after ${waits}, but ${limit}. Raise FAULTLINE_FAULT_MAX_DURATION, or lower server.time_until_store_dead.`;
    return { durationS, fits, caveat };
  }
  const caveats = [
    setting === null && `The time until a node is declared dead cannot be read; it is ${waits}.`,
    durationS < deadS + copyingS && `Re-replication may not finish, because ${limit}.`,
  ];
  return { durationS, fits, caveat: caveats.filter(Boolean).join(' ') };
}
