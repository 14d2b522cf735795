import rows from '../../../schema/fault-kinds.json';
import type { FaultKind, FaultOrder, Selector } from '../api/chaos_api';
import { count } from './format';

/** A number that a fault takes, with chaosd's limits. */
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
  family: string;
  /** On a button. */
  name: string;
  /** Before the name of a node, as in "Slow disk on n2". */
  word: string;
  /** What it does, in one sentence. */
  does: string;
  /** The node may well cope with it, although its plan counts the node as lost. */
  onlyHinders: boolean;
  /** It ends or freezes the node's process. */
  stopsNode: boolean;
  /** Whether it takes other nodes as its peers: none, optional or required. */
  peers: string;
  fields: Field[];
  choices: Choice[];
}

/** A kind as common/cluster/fault_kinds.cpp describes it. */
interface Row extends Pick<FaultEntry, 'family' | 'peers'> {
  effect: string;
  drains: boolean;
  numbers: Record<string, Pick<Field, 'min' | 'max' | 'value'>>;
  choices: Record<string, string[]>;
}

/** The label and the unit of each number of a kind. */
type Labels<Kind extends FaultKind> = Record<
  keyof (typeof rows)[Kind]['numbers'],
  [string, string]
>;

/** The words of each kind, in the order in which the kinds are offered. */
const kWords: { [Kind in FaultKind]: [name: string, word: string, does: string, Labels<Kind>] } = {
  kill: ['Kill', 'Kill', 'The process is killed at once, as in a crash.', {}],
  stop: ['Stop', 'Stop', 'The node drains and then shuts down.', {}],
  pause: ['Pause', 'Pause', 'The process freezes and does not respond.', {}],
  restart: ['Restart', 'Restart', 'The node drains, shuts down and starts again.', {}],
  'net.partition': ['Partition', 'Partition', 'The node cannot reach the peers that you choose.', {}],
  'net.isolate': ['Isolate', 'Isolate', 'The node cannot reach any other node.', {}],
  'net.loss': ['Loss', 'Packet loss on', 'Some packets are dropped.', { percent: ['Loss', '%'] }],
  'net.latency': [
    'Latency',
    'Latency on',
    'Every round trip takes longer.',
    { latency_ms: ['Delay', 'ms'], jitter_ms: ['Jitter', 'ms'] },
  ],
  'net.bandwidth': [
    'Bandwidth',
    'Low bandwidth on',
    'The node sends slowly.',
    { rate_kbit: ['Rate', 'kbit/s'] },
  ],
  'cpu.throttle': [
    'CPU',
    'Less CPU for',
    'The node gets less CPU time.',
    { percent: ['Limit', '% of a CPU'] },
  ],
  'memory.pressure': [
    'Memory',
    'Less memory for',
    'The node has little memory left, and may be killed.',
    { headroom_mb: ['Free', 'MB'] },
  ],
  'disk.fill': [
    'Fill',
    'Full disk on',
    'The disk of the store is full.',
    { leave_mb: ['Free', 'MB'] },
  ],
  'disk.slow': [
    'Slow',
    'Slow disk on',
    'Reads and writes of the store are slow.',
    { write_kb_s: ['Writes', 'KB/s'], read_kb_s: ['Reads', 'KB/s'], iops: ['IOPS', 'per second'] },
  ],
  'disk.stall': ['Stall', 'Stalled disk on', 'The disk does not respond, so the node exits after 20 s.', {}],
  'client.reset': [
    'Reset',
    'Reset clients of',
    'Open connections are reset; new ones work.',
    { every_s: ['Every', 's'] },
  ],
  'client.silence': [
    'Silence',
    'Silence clients of',
    'Open connections stop responding; new ones work.',
    {},
  ],
  'client.ambiguous': [
    'Commits',
    'Ambiguous commits on',
    'Some commits take effect, but their replies are lost.',
    { percent: ['Share', '%'] },
  ],
};

const kChoices: Choice[] = [
  {
    name: 'direction',
    label: 'Packets',
    options: { both: 'sent and received', in: 'received', out: 'sent' },
  },
  { name: 'path', label: 'Path', options: { all: 'all traffic', sql: 'only new SQL clients' } },
  {
    name: 'reply',
    label: 'Reply',
    options: { close: 'the connection closes', error: 'error 40003' },
  },
  {
    name: 'on_restart',
    label: 'Restart',
    options: { end: 'ends the fault', reapply: 'injects it again', ignore: 'leaves it active' },
  },
];
const kGrace: Field = {
  name: 'grace_s',
  label: 'Drain',
  unit: 's',
  min: 0,
  max: Infinity,
  value: null,
};

export const kFaults = (Object.keys(kWords) as FaultKind[]).map((kind): FaultEntry => {
  const { family, peers, effect, drains, numbers, choices }: Row = rows[kind];
  const [name, word, does, labels] = kWords[kind];
  const fields = Object.entries<[string, string]>(labels).map(
    ([key, [label, unit]]) => ({ name: key, label, unit, ...numbers[key] }) as Field,
  );
  const offered = kChoices.flatMap((one) => {
    const options = (choices[one.name] ?? []).map(
      (value) => [value, one.options[value] ?? value] as const,
    );
    return options.length > 1 ? [{ ...one, options: Object.fromEntries(options) }] : [];
  });
  const onlyHinders = effect === 'drops' || effect === 'slows';
  return {
    kind,
    family,
    name,
    word,
    does,
    onlyHinders,
    stopsNode: family === rows.stop.family,
    peers,
    fields: drains ? [kGrace] : fields,
    choices: offered,
  };
});

const kDurationsS = [15, 30, 60, 300];

export function entryOf(kind: FaultKind): FaultEntry {
  return kFaults.find((one) => one.kind === kind) ?? (kFaults[0] as FaultEntry);
}

/** The durations that chaosd allows. */
export function durationChoices(maxS: number): number[] {
  const left = kDurationsS.filter((one) => one <= maxS);
  return left.length > 0 ? left : [Math.max(1, Math.floor(maxS))];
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

export const kNoChoices = { role: null, peers: [], fields: {} } satisfies Partial<Draft>;

export function valueOf({ fields }: Draft, { name, value }: Field): number | string | null {
  const given = fields[name];
  return given === undefined ? value : given;
}

/** What a button does to its target, where a kind's word is no verb. */
const kOrders: Partial<Record<FaultKind, string>> = {
  'net.loss': 'Drop packets of',
  'net.bandwidth': 'Limit the bandwidth of',
  'cpu.throttle': 'Limit the CPU of',
  'memory.pressure': 'Limit the memory of',
  'disk.fill': 'Fill the disk of',
  'disk.slow': 'Slow the disk of',
  'disk.stall': 'Stall the disk of',
  'client.ambiguous': 'Lose commit replies of',
};

/** Returns the words on the button of a fault: "Kill n2", or with its delay "Add 100 ms to n4". */
export function orderName(draft: Draft, targets: string): string {
  const { word, fields } = entryOf(draft.kind);
  const field = fields.find(({ name }) => name === 'latency_ms');
  const delay = field ? valueOf(draft, field) : null;
  if (typeof delay === 'number') return `Add ${count(delay)} ms to ${targets}`;
  return `${kOrders[draft.kind] ?? word} ${targets}`;
}

/** The order for chaosd; null while something is missing. */
export function orderOf(draft: Draft, allNodes: number[]): FaultOrder | null {
  const [first] = draft.nodes;
  if (first === undefined && draft.role === null) return null;
  const { fields, choices, peers: rule } = entryOf(draft.kind);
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
  if (rule !== 'none' && peers.length > 0) order['peers'] = peers;
  if (rule !== 'required') return order;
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
      return `${one.label} must be an integer, ${limitsOf(one)}.`;
  }
  return null;
}
