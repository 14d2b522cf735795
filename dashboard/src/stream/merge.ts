import { isObject } from './conform';
import { conformance } from './decode';
import type { DeltaFrame, Node, Ranges, RangesFrame, Snapshot, TableRanges } from './types';

/**
 * RFC 7396, except that null sets a member to null (unknown) instead of removing it.
 */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch;
  const merged: Record<string, unknown> = isObject(target) ? { ...target } : {};
  for (const name in patch) merged[name] = mergePatch(merged[name], patch[name]);
  return merged;
}

/**
 * The snapshot after `delta`; null if it does not continue `base`, or if the result is invalid, as
 * it can be after a valid patch. Only what was patched is checked again. Unchanged nodes stay the
 * same objects, so that only changed cards are rendered.
 */
export function applyDelta(base: Snapshot | null, delta: DeltaFrame): Snapshot | null {
  if (!base || delta.boot !== base.boot || delta.base_seq !== base.seq) return null;
  const top = mergePatch(base, delta.set) as Snapshot & Record<string, unknown>;
  if (!conformance.acceptsMembers('Snapshot', top, Object.keys(delta.set))) return null;
  const byId = new Map<number, Node>(base.nodes.map((node) => [node.node_id, node]));
  for (const [key, patch] of Object.entries(delta.nodes)) {
    const id = Number(key);
    const before = byId.get(id);
    const node = mergePatch(before, patch) as Record<string, unknown>;
    const isValid = before
      ? conformance.acceptsMembers('Node', node, Object.keys(patch))
      : conformance.accepts('Node', node);
    if (!isValid) return null;
    byId.set(id, node as unknown as Node);
  }
  for (const id of delta.removed_nodes) byId.delete(id);
  const nodes = [...byId.values()].sort((a, b) => a.node_id - b.node_id);
  return Object.assign(top, { seq: delta.seq, boot: delta.boot, nodes });
}

/** The ranges after `frame`; null if it does not continue `base`. Unchanged ranges stay the same objects. */
export function applyRanges(base: Ranges | null, frame: RangesFrame): Ranges | null {
  const tables = byName(frame.ranges.tables);
  if (frame.whole) return { ...frame.ranges, tables };
  if (!base) return null;
  const removed = new Set(frame.removed);
  const changed = new Map(frame.ranges.ranges.map((range) => [range.id, range]));
  const kept = base.ranges.filter((range) => !removed.has(range.id));
  const ranges = kept.map((range) => changed.get(range.id) ?? range);
  for (const range of kept) changed.delete(range.id);
  return { ...frame.ranges, tables, ranges: [...ranges, ...changed.values()] };
}

/** A table that was dropped has ranges for a while. With a new one of its name, it is one table. */
function byName(tables: TableRanges[]): TableRanges[] {
  const named = new Map<string, TableRanges>();
  for (const table of tables) {
    const same = named.get(table.name);
    named.set(table.name, same ? sumOf(same, table) : table);
  }
  return [...named.values()];
}

function sumOf(a: TableRanges, b: TableRanges): TableRanges {
  const all = (one: Record<string, number>, other: Record<string, number>) => {
    const sums = { ...one };
    for (const [id, amount] of Object.entries(other)) sums[id] = (sums[id] ?? 0) + amount;
    return sums;
  };
  const shared = b.shared_range ?? a.shared_range;
  return {
    ...(shared && { shared_range: shared }),
    name: a.name,
    ranges: a.ranges + b.ranges,
    underreplicated: a.underreplicated + b.underreplicated,
    unavailable: a.unavailable + b.unavailable,
    replicas: all(a.replicas, b.replicas),
    leases: a.leases && b.leases && all(a.leases, b.leases),
  };
}
