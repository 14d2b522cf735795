import type { FaultKind, FaultOrder, Selector } from '../api/chaos_api';
import { count } from './format';

/** A number that a fault takes. The limits are chaosd's; a test compares them with its schema. */
export interface Field {
  name: keyof FaultOrder;
  /** Before the input. */
  label: string;
  unit: string;
  min: number;
  max: number;
  /** null: it may be left empty. */
  value: number | null;
}

/** A parameter with some values, and their texts. The first is chaosd's default. */
export interface Choice {
  name: keyof FaultOrder;
  label: string;
  options: Record<string, string>;
}

export interface FaultEntry {
  kind: FaultKind;
  group: 'Process' | 'Network' | 'Machine' | 'Disk';
  /** On a button. */
  name: string;
  /** Before the name of a node, as in "Slow disk on n2". */
  word: string;
  /** What it does, in one sentence. */
  does: string;
  /** The node stops serving its replicas. */
  takesDown: boolean;
  /** It can be limited to the traffic with some other nodes. */
  hasPeers: boolean;
  fields: Field[];
  choices: Choice[];
}

const field = (
  name: keyof FaultOrder,
  label: string,
  unit: string,
  [min, max]: [number, number],
  value: number | null = null,
): Field => ({ name, label, unit, min, max, value });

const entry = (
  group: FaultEntry['group'],
  kind: FaultKind,
  [name, word = name]: [name: string, word?: string],
  does: string,
  more: Partial<FaultEntry>,
): FaultEntry => {
  const plain = { takesDown: false, hasPeers: false, fields: [], choices: [] };
  return { kind, group, name, word, does, ...plain, ...more };
};

const kDirections = { both: 'sent and received', in: 'received', out: 'sent' };
const direction = (first: keyof typeof kDirections): Choice => {
  return { name: 'direction', label: 'Packets', options: { [first]: '', ...kDirections } };
};
const kPath: Choice = {
  name: 'path',
  label: 'Path',
  options: { all: 'all traffic', sql: 'only new SQL clients' },
};
const kOnRestart: Choice = {
  name: 'on_restart',
  label: 'Restart',
  options: { end: 'ends the fault', reapply: 'injects it again', ignore: 'leaves it active' },
};

export const kFaults: FaultEntry[] = [
  entry('Process', 'kill', ['Kill'], 'The process ends at once, as in a crash.', {
    takesDown: true,
  }),
  entry('Process', 'stop', ['Stop'], 'The node drains, then it ends.', {
    takesDown: true,
    fields: [field('grace_s', 'Drain', 's', [0, Infinity])],
  }),
  entry('Process', 'pause', ['Pause'], 'The process stands still and does not answer.', {
    takesDown: true,
  }),
  entry('Process', 'restart', ['Restart'], 'The node drains, ends and starts again.', {
    takesDown: true,
  }),
  entry('Network', 'net.partition', ['Partition'], 'Cut off from the nodes that you choose.', {
    hasPeers: true,
    choices: [direction('both'), kOnRestart],
  }),
  entry('Network', 'net.isolate', ['Isolate'], 'Cut off from every other node.', {
    takesDown: true,
    choices: [direction('both'), kOnRestart],
  }),
  entry('Network', 'net.loss', ['Loss', 'Packet loss on'], 'Some packets are dropped.', {
    hasPeers: true,
    fields: [field('percent', 'Loss', '%', [1, 100], 30)],
    choices: [direction('in'), kOnRestart],
  }),
  entry('Network', 'net.latency', ['Latency', 'Latency on'], 'Every round trip takes longer.', {
    hasPeers: true,
    fields: [
      field('latency_ms', 'Delay', 'ms', [1, 60_000], 100),
      field('jitter_ms', 'Jitter', 'ms', [0, 60_000]),
    ],
    choices: [kPath, kOnRestart],
  }),
  entry('Network', 'net.bandwidth', ['Bandwidth', 'Low bandwidth on'], 'The node sends slowly.', {
    hasPeers: true,
    fields: [field('rate_kbit', 'Rate', 'kbit/s', [8, 10_000_000], 1_000)],
    choices: [kOnRestart],
  }),
  entry('Machine', 'cpu.throttle', ['CPU', 'Less CPU for'], 'The node gets less CPU time.', {
    fields: [field('percent', 'Limit', '% of a CPU', [1, 6_400], 20)],
  }),
  entry(
    'Machine',
    'memory.pressure',
    ['Memory', 'Less memory for'],
    'The node has little memory left, and may be killed.',
    { fields: [field('headroom_mb', 'Free', 'MB', [8, 1_000_000], 64)] },
  ),
  entry('Disk', 'disk.fill', ['Fill', 'Full disk on'], 'The disk of the store is full.', {
    fields: [field('leave_mb', 'Free', 'MB', [0, 1_073_741_824], 16)],
  }),
  entry('Disk', 'disk.slow', ['Slow', 'Slow disk on'], 'Reads and writes of the store are slow.', {
    fields: [
      field('write_kb_s', 'Writes', 'KB/s', [8, 100_000], 256),
      field('read_kb_s', 'Reads', 'KB/s', [8, 100_000]),
      field('iops', 'IOPS', 'per second', [2, 5_000]),
    ],
    choices: [kOnRestart],
  }),
  entry('Disk', 'disk.stall', ['Stall', 'Stalled disk on'], 'The disk does not answer.', {
    takesDown: true,
    choices: [kOnRestart],
  }),
];

export const kDurationsS = [15, 30, 60, 300] as const;

export function entryOf(kind: FaultKind): FaultEntry {
  return kFaults.find((one) => one.kind === kind) ?? (kFaults[0] as FaultEntry);
}

/** The durations that chaosd allows. */
export function durationChoices(maxS: number): number[] {
  const left = kDurationsS.filter((one) => one <= maxS);
  return left.length > 0 ? [...left] : [Math.max(1, Math.floor(maxS))];
}

/** A node that chaosd finds by what it does. */
export type Role = Pick<Selector, 'role' | 'table'>;

/** What is being put together in "Break…". */
export interface Draft {
  kind: FaultKind;
  nodes: number[];
  role: Role | null;
  /** The nodes on the other side. Empty: all others. */
  peers: number[];
  /** What was entered or chosen; null for an input that was emptied. */
  fields: Record<string, number | string | null>;
  durationS: number;
}

export function valueOf({ fields }: Draft, { name, value }: Field): number | string | null {
  const given = fields[name];
  return given === undefined ? value : given;
}

/** The order for chaosd; null while something is missing. */
export function orderOf(draft: Draft, allNodes: number[]): FaultOrder | null {
  const [first] = draft.nodes;
  if (first === undefined && draft.role === null) return null;
  const { fields, choices, hasPeers } = entryOf(draft.kind);
  const order: FaultOrder = { kind: draft.kind, duration_s: draft.durationS };
  if (draft.role !== null) order.select = { ...draft.role, mode: 'one' };
  else if (draft.nodes.length > 1) order.select = { node_ids: draft.nodes, mode: 'all' };
  else order.node_id = first as number;
  for (const one of fields)
    if (valueOf(draft, one) !== null) Object.assign(order, { [one.name]: valueOf(draft, one) });
  for (const { name } of choices)
    if (draft.fields[name]) Object.assign(order, { [name]: draft.fields[name] });
  const others = allNodes.filter((id) => !draft.nodes.includes(id));
  const peers = draft.peers.filter((id) => others.includes(id));
  if (hasPeers && peers.length > 0) order['peers'] = peers;
  if (draft.kind !== 'net.partition') return order;
  return draft.role === null && others.length > 0 ? { peers: others, ...order } : null;
}

/** "1 to 100 %". */
export function limitsOf({ min, max, unit }: Field): string {
  return max === Infinity
    ? `${count(min)} ${unit} or more`
    : `${count(min)} to ${count(max)} ${unit}`;
}

/** The first parameter that is out of its limits, as a sentence; null if all are fine. */
export function fieldProblem(draft: Draft): string | null {
  for (const one of entryOf(draft.kind).fields) {
    const given = valueOf(draft, one);
    if (given === null && one.value === null) continue;
    if (!Number.isInteger(given) || Number(given) < one.min || Number(given) > one.max)
      return `${one.label} must be a whole number, ${limitsOf(one)}.`;
  }
  return null;
}
