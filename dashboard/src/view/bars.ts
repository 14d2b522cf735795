import { entryOf } from './catalogue';
import { faultNameIn } from './places';
import type { Scene } from './scene';
import type { Span } from './span';
import type { Trouble } from './trouble_bars';
import { groupsOf, isOpen, startOf } from './words';

/** On the time axis: faults of one kind that start and end together, a step to come, or trouble. */
export interface Bar extends Pick<Trouble, 'bounds'> {
  key: string;
  name: string;
  /** Where there is no room for the name. */
  word: string;
  state: 'over' | 'open' | 'planned' | 'trouble';
  from: number;
  to: number;
  row: number;
}

/** With more rows, there is no room for the effects: then names are left out. */
const kNamedRowsMax = 3;

function allBars({ snapshot, history, now, past, run }: Scene): Omit<Bar, 'row'>[] {
  const shown = [...history.faults.values()].filter(
    (fault) => fault.state !== 'failed' && (past || startOf(fault) <= now),
  );
  const begun = groupsOf(shown).flatMap((faults) => {
    const [first] = faults;
    if (!first) return [];
    return {
      key: first.id,
      name: faultNameIn(snapshot.nodes, faults) + (first.delay_ms ? `, ${first.delay_ms} ms` : ''),
      word: entryOf(first.kind).name,
      state: !past && isOpen(first) ? ('open' as const) : ('over' as const),
      from: startOf(first),
      to: first.ended_at_ms ?? Math.max(first.expires_at_ms, past ? 0 : now),
    };
  });
  // A replay has the faults of the later steps.
  const planned = past
    ? []
    : (run?.steps.filter((step) => step.state === 'planned' && !step.onlyWaits) ?? []);
  return [...begun, ...planned.map((step) => ({ ...step, word: '', key: `step-${step.number}` }))];
}

/** Each bar is in the first row that has room for it and its name. `room`: the time that a name covers. */
export function barsOf(scene: Scene, span: Span, room: (name: string) => number, troubles: Trouble[] = []): Bar[] {
  const rows: { barEnd: number; nameEnd: number }[] = [];
  const red = troubles.map((one, index) => ({ ...one, key: `trouble-${index}`, word: '', state: 'trouble' as const }));
  const all = [...allBars(scene), ...red].sort((a, b) => a.from - b.from);
  return all.flatMap((bar) => {
    const { name, from, to } = bar;
    if (to < span.from || from > span.to) return [];
    let row = rows.findIndex((one) => one.nameEnd <= from);
    if (row < 0 && rows.length >= kNamedRowsMax) row = rows.findIndex((one) => one.barEnd <= from);
    if (row < 0) row = rows.length;
    // The name of a short bar stands behind it.
    rows[row] = { barEnd: to, nameEnd: to - from > room(name) ? to : to + room(name) };
    return [{ ...bar, row }];
  });
}

/** A bar in pixels, and how wide its name is. */
export interface Box {
  row: number;
  left: number;
  end: number;
  name: number;
}

export type Place = 'inside' | 'after' | 'before' | 'none';

/** A bar that goes on ends at its last reading, which is a little before `now`. */
const kLagPx = 40;

/** Names stand in their bars, or beside them where the row is free. They avoid the line of `now`. */
export function namePlaces(boxes: Box[], now: number, width: number): Place[] {
  const taken: number[] = [];
  return boxes.map(({ row, left, end, name }, index) => {
    const next = boxes.slice(index + 1).find((one) => one.row === row)?.left ?? width;
    const after = Math.min(next, now > end + kLagPx ? now : width) - end;
    const before = left - Math.max(taken[row] ?? 0, now <= left ? now : 0);
    const place =
      name <= end - left ? 'inside' : name <= after ? 'after' : name <= before ? 'before' : 'none';
    taken[row] = place === 'after' ? end + name : end;
    return place;
  });
}
