import { failingOf, loadOf } from '../stream/load';
import type { Node, Snapshot } from '../stream/types';
import { ago, count, countdown, duration, percent } from './format';
import { capital, clientsOf, type Term } from './words';

/** One of the five things that are easily confused, with its source and age. */
export interface Fact {
  name: string;
  term?: Term;
  value: string;
  source: string;
  /** It does not agree with the others. */
  odd: boolean;
}

export interface Disagreement {
  sinceMs: number;
  text: string;
}

const TARGET_NAMES = { docker: 'Container', process: 'Target', kubernetes: 'Pod', systemd: 'Unit' };

export function factsOf(node: Node, snapshot: Snapshot, now: number): Fact[] {
  const { liveness, process, container, replication } = node;
  const age = (at: number | null) => (at === null ? 'never read' : ago(now - at));
  const up = new Set([node.is_live === true, process.state === 'reachable']);
  if (container.name !== null) up.add(container.state === 'running');
  const odd = up.size > 1 && liveness.state !== 'unknown' && process.state !== 'unknown';
  const witness =
    liveness.witness_node_id === null ? 'gossip' : `gossip of n${liveness.witness_node_id}`;
  const runtime = snapshot.targets.find((target) => target.name === container.name)?.runtime;
  return [
    {
      name: 'Liveness',
      term: 'liveness',
      value: `${capital(liveness.state)}${liveness.reason && `: ${liveness.reason}`}`,
      source: `${witness}, ${age(liveness.read_at_ms)}`,
      odd: odd && node.is_live === true,
    },
    {
      name: 'Process',
      value: capital(process.state),
      source: `the exporter, ${age(process.read_at_ms)}${process.reason && `: ${process.reason}`}`,
      odd: odd && process.state === 'reachable',
    },
    {
      name: TARGET_NAMES[runtime ?? 'docker'],
      value:
        container.name === null
          ? 'None'
          : `${capital(container.state)}${container.since_ms === null ? '' : ` for ${duration(now - container.since_ms)}`}`,
      source:
        container.name === null
          ? 'chaosd does not know this node'
          : `chaosd, ${age(container.read_at_ms)}`,
      odd: odd && container.state === 'running',
    },
    {
      name: 'Replicas',
      term: 'replica',
      value: `${count(node.ranges)}, leaseholder of ${count(node.leader_ranges)}`,
      source: replication.valid
        ? `its metrics, ${age(replication.read_at_ms)}`
        : `not current: ${replication.reason || 'never read'}`,
      odd: false,
    },
    clients(node, snapshot, age),
  ];
}

function clients(node: Node, snapshot: Snapshot, age: (at: number | null) => string): Fact {
  const load = loadOf(node, snapshot);
  if (!load?.valid)
    return { name: 'Clients', value: 'Unknown', source: load?.reason ?? '', odd: false };
  const { name, term } = clientsOf(snapshot);
  const failing = failingOf(load);
  const slow = load.p99_ms === null ? '' : `, p99 ${Math.round(load.p99_ms)} ms`;
  return {
    name: 'Clients',
    term,
    value: `${name}: ${failing === null ? 'none has finished' : `${percent(failing)} fail`}${slow}`,
    source: `${term === 'probe' ? 'the probe' : 'its metrics'}, ${age(load.at_ms)}`,
    odd: false,
  };
}

/** Since when the facts do not agree, and what changes next. */
export function disagreementOf(node: Node, facts: Fact[], now: number): Disagreement | null {
  if (!facts.some((fact) => fact.odd)) return null;
  const { liveness, process, container } = node;
  const changes = [liveness.since_ms, process.since_ms, container.since_ms].filter(
    (at) => at !== null,
  );
  return { sinceMs: Math.max(0, now - Math.max(...changes)), text: nextOf(node, now) };
}

/** The next expected change of the node's liveness. */
export function nextOf({ liveness }: Node, now: number): string {
  const { state, expires_at_ms: expires, next_state: next, next_at_ms: at } = liveness;
  if (next !== null && at !== null && at > now)
    return `It will be marked ${next} in ${countdown(at - now)}.`;
  if (next !== null) return `Next state: ${next}.`;
  if (state === 'live' && expires !== null && expires > now)
    return `Its liveness record expires in ${countdown(expires - now)}. Then other nodes take over its leases.`;
  return '';
}
