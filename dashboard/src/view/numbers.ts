import { loadOf } from '../stream/load';
import { rangesWithoutQuorum } from '../stream/history';
import { affectedMs, usualBefore } from './incident';
import type { Ranges } from '../stream/types';
import { ago, count, countdown, kUnknown, percent, plural } from './format';
import { failingNow, isActive, type Scene } from './scene';
import type { Term, Tone } from './words';

/** One of the five. Each keeps its place and its subject: clients, speed, ranges, duration, margin. */
export interface Figure {
  id: 'clients' | 'speed' | 'ranges' | 'duration' | 'margin';
  label: string;
  term: Term;
  value: string;
  unit: string;
  tone: Tone;
  /** What it was before, how old it is, or why it is unknown; otherwise empty. */
  note: string;
}

export function figuresOf(scene: Scene): Figure[] {
  return [clients(scene), speed(scene), ranges(scene), affected(scene), margin(scene)];
}

function clients(scene: Scene): Figure {
  const { snapshot, history, incident } = scene;
  const load = loadOf(snapshot);
  const failing = failingNow(scene);
  const term: Term = load.source === 'cluster' ? 'cluster' : 'probe';
  const name = load.source === 'cluster' ? 'Statements' : 'Writes';
  const from = load.source === 'cluster' ? 'by the nodes’ metrics' : '';
  const base = { id: 'clients', term, note: load.reason || from } as const;
  if (!failing && !isActive(scene))
    return {
      ...base,
      label: name,
      value: load.rate === null ? kUnknown : count(Math.round(load.rate)),
      unit: load.rate === null ? '' : 'per second',
      tone: 'none',
    };
  const before = incident && usualBefore(history, 'failing', incident.start);
  return {
    ...base,
    label: `${name} that fail`,
    value: percent(failing).replace(' %', ''),
    unit: failing === null ? '' : '%',
    tone: failing ? 'hurt' : 'none',
    note: base.note || (before === failing || before === null ? '' : `was ${percent(before)}`),
  };
}

function speed(scene: Scene): Figure {
  const { snapshot, history, incident } = scene;
  const { p99, source, rate, reason } = loadOf(snapshot);
  const before = isActive(scene) && incident ? usualBefore(history, 'p99', incident.start) : null;
  const was = before === null ? '' : `was ${milliseconds(before)}`;
  const why = source === 'cluster' && rate === 0 ? 'no statements' : 'none succeeded';
  return {
    id: 'speed',
    label: `Slow ${source === 'cluster' ? 'statements' : 'writes'} (p99)`,
    term: 'p99',
    value: p99 === null ? kUnknown : milliseconds(p99),
    unit: p99 === null ? '' : 'ms',
    tone: 'none',
    note: p99 === null && source !== null ? why : reason || was,
  };
}

function milliseconds(ms: number): string {
  return count(ms < 10 ? Math.round(ms * 10) / 10 : Math.round(ms));
}

function ranges({ snapshot, ranges: known }: Scene): Figure {
  const lost = rangesWithoutQuorum(snapshot);
  const missing = snapshot.ranges_underreplicated ?? 0;
  const total = snapshot.ranges_total === null ? '' : `of ${count(snapshot.ranges_total)}`;
  if (lost === 0 && missing > 0)
    return {
      id: 'ranges',
      label: 'Under-replicated ranges',
      term: 'underreplicated',
      value: count(missing),
      unit: total,
      tone: 'risk',
      note: '',
    };
  return {
    id: 'ranges',
    label: 'Ranges without quorum',
    term: 'quorum',
    value: count(lost),
    unit: lost === null ? '' : total,
    tone: lost ? 'hurt' : 'none',
    note: lost === null ? 'not known now' : lost > 0 ? tablesWithout(known) : '',
  };
}

/** Longer names of tables are shown without the database. */
const kNameMax = 16;

/** "in bank.accounts": which part of the data suffers. */
function tablesWithout(ranges: Ranges | null): string {
  const names = (ranges?.tables ?? []).filter((one) => one.unavailable > 0).map((one) => one.name);
  if (names.length === 0) return '';
  const [only = ''] = names;
  const fits = only.length <= kNameMax ? only : only.replace(/.*\./, '');
  return names.length === 1 ? `in ${fits}` : `in ${plural(names.length, 'table')}`;
}

function affected(scene: Scene): Figure {
  const { incident, history, now } = scene;
  const active = isActive(scene);
  const base = { id: 'duration', term: 'clients', tone: 'none' } as const;
  const end = Math.min(now, incident?.end ?? now);
  const ms = affectedMs(history, incident?.start ?? history.from ?? now, end);
  const when = incident
    ? `${ms ? 'ended' : 'last fault'} ${ago(now - end)}`
    : ms
      ? 'without a fault'
      : '';
  const [value = kUnknown, unit = ''] = ms === null ? [] : spent(ms);
  return {
    ...base,
    label: 'Clients had errors for',
    value,
    unit,
    tone: active && ms !== null && failingNow(scene) ? 'hurt' : 'none',
    note: active || ms === null ? '' : when,
  };
}

/** "31 s", "2:05 min": never 0 s if there were any errors. */
function spent(ms: number): [string, string] {
  const seconds = ms === 0 ? 0 : Math.max(1, Math.round(ms / 1_000));
  return seconds < 100 ? [String(seconds), 's'] : [countdown(ms), 'min'];
}

function margin({ snapshot }: Scene): Figure {
  const nodes = snapshot.verdict.can_lose_nodes;
  return {
    id: 'margin',
    label: 'Can still lose',
    term: 'margin',
    value: count(nodes),
    unit: nodes === null ? '' : nodes === 1 ? 'node' : 'nodes',
    tone: nodes === 0 ? 'risk' : 'none',
    note: nodes === null ? 'not known now' : '',
  };
}

/** Before anything is known: the places are there already. */
export const kNoFigures: Figure[] = (
  [
    ['clients', 'Writes that fail', 'probe'],
    ['speed', 'Slow writes (p99)', 'p99'],
    ['ranges', 'Ranges without quorum', 'quorum'],
    ['duration', 'Clients had errors for', 'clients'],
    ['margin', 'Can still lose', 'margin'],
  ] as const
).map(([id, label, term]) => ({
  id,
  label,
  term,
  value: kUnknown,
  unit: '',
  tone: 'none',
  note: '',
}));
