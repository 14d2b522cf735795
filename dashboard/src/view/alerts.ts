import type { AlertExpectation } from '../api/chaos_types';
import type { AlertFindings, Incident, TimeSpan } from '../stream/types';
import { duration } from './format';
import type { Scene } from './scene';
import type { Span } from './span';

/** One lane under the time axis: the outages, or the alerts of one name and severity. */
export interface AlertLane {
  name: string;
  summary: string;
  /** Lanes are sorted by it, because there may be room for only a few. */
  rank: number;
  /** What it did in its last incident. */
  note: string;
  bars: (Span & { look: 'outage' | 'unseen' | 'pending' | 'firing' })[];
}

/** Returns the lanes of all incidents in the span: the outages, then alerts that fired, then others. */
export function alertLanesOf({ history }: Scene, span: Span): AlertLane[] {
  const lanes = new Map<string, AlertLane>();
  const add = (key: string, lane: AlertLane) => {
    const bars = lane.bars.filter(({ from, to }) => to >= span.from && from <= span.to);
    if (bars.length > 0)
      lanes.set(key, { ...lane, bars: [...(lanes.get(key)?.bars ?? []), ...bars] });
  };
  const incidents = [...history.incidents.values()].sort(
    (a, b) => a.started_at_ms - b.started_at_ms,
  );
  for (const { alerts: found } of incidents) {
    if (!found) continue;
    const plain = (name: string, look: 'outage' | 'unseen', spans: TimeSpan[]) => {
      const bars = spans.map(({ from_ms: from, to_ms: to }) => ({ from, to, look }));
      add(look, { name, summary: '', note: '', bars, rank: 0 });
    };
    plain('Data unavailable', 'outage', found.outages);
    plain('Alerts not seen', 'unseen', found.unseen);
    for (const { name, severity, summary, sentence, spans } of found.alerts) {
      const bars = spans.map(({ state: look, from_ms: from, to_ms: to }) => {
        return { from, to: to ?? found.read_until_ms ?? from, look };
      });
      const fired = bars.filter(({ look }) => look === 'firing');
      const isFirst = fired.some(({ from }) => from === found.delay?.to_ms);
      const note = [severity, sentence].filter(Boolean).join(', ');
      const rank = isFirst ? 1 : fired.length > 0 ? 2 : 3;
      add(`${name} ${severity}`, { name, summary, note, bars, rank });
    }
  }
  return [...lanes.values()].sort((a, b) => a.rank - b.rank);
}

/** Returns the findings of a run that expects alerts, once data has been unavailable in it. */
export function drillOf(incident: Incident | null): AlertFindings {
  const isDrill = incident?.expectations.some(({ title }) => title);
  return isDrill && incident?.alerts?.outages.length ? incident.alerts : null;
}

/** Names what an entry of `expect.alerts` asks for, before the scenario runs. */
export function alertPromise(expected: AlertExpectation): string {
  const { alertname, ...others } = expected.match ?? {};
  const labels = Object.entries(others).map(([label, value]) => `${label}="${value}"`);
  const kind = expected.pages ? 'a paging alert' : 'an alert';
  const subject = [alertname ?? kind, labels.join(' and ')].filter(Boolean).join(' with ');
  const within = (verb: string, limit?: number | null) =>
    limit ? [`${verb} within ${duration(limit * 1_000)}`] : [];
  const what = expected.silent
    ? ['does not fire']
    : [
        ...within('fires', expected.fires_within_s),
        ...within('resolves', expected.resolves_within_s),
      ];
  return `${subject} ${what.join(' and ')}${expected.step ? ` in step ${expected.step}` : ''}`;
}
