import { expect, test } from 'vitest';
import { failedFor, lanesOf, type More } from '../src/view/lanes';
import { clockTicksOf, spanOf } from '../src/view/span';
import { absencesOf, outagesOf } from '../src/view/trouble_bars';
import { node } from './fixtures';
import { at, incident, kZero, line, measured, outage, sceneOf } from './scenes';

const kSpan = { from: kZero - 10_000, to: kZero + 60_000 };

test('there are two lanes, and more on request', () => {
  const names = (more: More) =>
    lanesOf(sceneOf([at(0)]), kSpan, null, more).map((lane) => lane.name);
  expect(names('none')).toEqual(['Unavailable ranges', 'Failed test writes']);
  expect(names('all').slice(2)).toEqual([
    'Under-replicated',
    'Latency, p99',
    'No leaseholder',
    'Test writes',
  ]);
});

test('an outage that was only measured brings the lane Tables', () => {
  expect(lanesOf(sceneOf([measured(5, 'silent')]), kSpan, null).at(-1)?.name).toBe('Tables');
});

test('a lane names its peak, and a lane that stayed at zero names none', () => {
  const peaks = (...snapshots: Parameters<typeof sceneOf>[0]) =>
    lanesOf(sceneOf(snapshots), kSpan, null, 'all')
      .slice(1, 4)
      .map((lane) => lane.peak?.text);
  expect(peaks(at(0))).toEqual([undefined, undefined, 'Up to 21 ms']);
  const slow = outage(2, (it) => (it.judgement.clients.p99_ms = 900));
  expect(peaks(at(-1), slow, outage(3))).toEqual(['Up to 20 % for 5 s', '65 ranges', '900 ms']);
});

test('how long writes failed is the judge’s figure, for each side of a partition', () => {
  const sides = [
    { nodes: [3], where: 'in region us', affected_ms: 28_000 },
    { nodes: [1, 2], where: 'in region eu', affected_ms: 5_000 },
  ];
  const split = Object.assign(incident(), { all_clients: { sides } });
  expect(failedFor(split, kZero)).toBe(' for 28 s in region us, 5 s in region eu');
  expect(failedFor(incident({ at_least: true }), kZero)).toBe(' for at least 5 s');
});

test('the peak of an earlier incident does not get the duration of this one', () => {
  expect(failedFor(incident(), kZero - 1)).toBe('');
});

test('the axis holds still during a fault, and grows before now reaches its end', () => {
  const spanAt = (second: number) => spanOf(sceneOf([outage(second)]));
  expect(spanAt(40)).toEqual(spanAt(1));
  expect(spanAt(59).to).toBeGreaterThan(kZero + 70_000);
});

test('the lane Tables tells answers, a pause, an outage and no measurement apart', () => {
  const all = [
    measured(0),
    ...(['answers', 'paused', 'silent', 'answers'] as const).map((state, index) =>
      measured(index + 1, state, 'answers'),
    ),
  ];
  const texts = all.map(
    (_, last) => lanesOf(sceneOf(all.slice(0, last + 1)), kSpan, null, 'all').at(-1)?.peak?.text,
  );
  expect(texts).toEqual([
    'No table is being checked',
    '2 of 4 tables responded to every check',
    '1 paused',
    'At least 1 of 4 does not respond',
    '1 did not respond',
  ]);
  expect(sceneOf(all).history.column('silent')).toEqual([null, 0, null, 1, 0]);
});

test('the ticks of the clock are round times of day', () => {
  const from = new Date(2027, 0, 2, 11, 33, 20).getTime();
  expect(clockTicksOf({ from, to: from + 150_000 }, 3).map(({ name }) => name)).toEqual([
    '11:34',
    '11:35',
  ]);
});

test('a node that failed by itself has a bar, also after its return, and one that we killed has none', () => {
  const story = [line(0, 'node_gone', ''), line(20, 'node_back', '')].map((one) => ({
    ...one,
    nodes: [2],
  }));
  const down = at(9, (it) => {
    node(it, 2).status = {
      code: 'down',
      gone: true,
      unsure: false,
      ours: false,
      gone_since_ms: kZero,
    };
    it.judgement.incident = incident({ story: story.slice(0, 1) });
  });
  const back = at(30, (it) => (it.judgement.incident = incident({ story })));
  expect(absencesOf(sceneOf([down]), kSpan)).toMatchObject([{ name: 'n2 down for 0:09' }]);
  expect(absencesOf(sceneOf([back]), kSpan)).toMatchObject([{ from: kZero, to: kZero + 20_000 }]);
  const twice = story.flatMap((one) => [one, { ...one, nodes: [3], at_ms: one.at_ms + 500 }]);
  const both = at(30, (it) => (it.judgement.incident = incident({ story: twice })));
  expect(absencesOf(sceneOf([both]), kSpan)).toMatchObject([{ name: 'Loss of n2 and n3' }]);
  expect(absencesOf(sceneOf([outage(9), back]), kSpan)).toEqual([]);
});

test('the bar of an outage has the judge’s span', () => {
  const unavailable = { at_least_ms: 26_000, at_most_ms: 31_000, text: '26 to 31 s' };
  const periods = [{ began_after_ms: 0, from_ms: 3_000, to_ms: 29_000, ended_by_ms: 31_000 }];
  const downtime = {
    unavailable,
    periods,
    paused: null,
    sentence: '',
    basis: '',
    disagreement: '',
  };
  const snapshot = at(40, (it) => (it.judgement.incident = incident({ downtime })));
  expect(outagesOf(sceneOf([snapshot]))).toEqual([
    {
      from: 3_000,
      to: 29_000,
      name: 'Data unavailable for 26 to 31 s',
      bounds: { from: 0, to: 31_000 },
    },
  ]);
});
