import { expect, test } from 'vitest';
import { History } from '../src/stream/history';
import type { AlertFindings, Incident } from '../src/stream/types';
import { alertLanesOf, alertPromise } from '../src/view/alerts';
import { forTester, type Headline } from '../src/view/headline';
import type { Scene } from '../src/view/scene';
import { kScenarios, whyNotHere } from '../src/view/scenarios';

const kMissed: AlertFindings = {
  outcome: 'missed',
  title: 'Data was unavailable for 9 s. No alert fired.',
  text: '',
  delay: null,
  unalerted_ms: 9_000,
  outages: [{ from_ms: 1_000, to_ms: 10_000 }],
  alerts: [
    {
      name: 'Down',
      severity: 'page',
      summary: '',
      hold_ms: 600_000,
      sentence: 'pending for 9 s of its 10 min',
      spans: [{ state: 'pending', from_ms: 3_000, to_ms: null }],
    },
  ],
  unseen: [],
  read_until_ms: 12_000,
};

/** Returns as much of a scene as the alerts need. */
function sceneWith(expectations: { title?: string }[]): Scene {
  const incident = { id: 'e-1.1', closed_at_ms: 12_000, alerts: kMissed, expectations } as Incident;
  const history = new History();
  history.incidents.set(incident.id, incident);
  return { history, incident } as Scene;
}

test('an alert that has not ended is drawn only as far as it was read, under the outage', () => {
  const lanes = alertLanesOf(sceneWith([]), { from: 0, to: 60_000 });
  expect(lanes.map(({ name, bars }) => [name, bars])).toEqual([
    ['Data unavailable', [{ from: 1_000, to: 10_000, look: 'outage' }]],
    ['Down', [{ from: 3_000, to: 12_000, look: 'pending' }]],
  ]);
  expect(alertLanesOf(sceneWith([]), { from: 20_000, to: 60_000 })).toEqual([]);
});

test("a drill's finding holds the banner until there is new trouble", () => {
  const well = { title: 'All is well', colour: 'good' } as Headline;
  const down = { title: 'n2 is down', colour: 'risk' } as Headline;
  const drill = sceneWith([{ title: 'Down fires within 60 s' }]);
  expect(forTester(well, drill)).toMatchObject({ title: kMissed.title, colour: 'hurt' });
  expect(forTester(down, drill)).toBe(down);
  expect(forTester(well, sceneWith([{}]))).toBe(well);
});

test('the shipped drill is offered only with a Prometheus, and says what it expects', () => {
  const [drill] = kScenarios.filter(({ title }) => title === 'Alert drill');
  if (!drill) throw new Error('the drill is not shipped');
  expect(whyNotHere(drill, null, false)).toContain('--prometheus.address');
  expect(whyNotHere(drill, null, true)).toBeNull();
  expect(drill.order.expect?.alerts?.map(alertPromise)[0]).toBe(
    'a paging alert does not fire in step 1',
  );
});
