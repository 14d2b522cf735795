import { expect, test } from 'vitest';
import { failedFor, lanesOf } from '../src/view/lanes';
import { spanOf } from '../src/view/span';
import { at, incident, kZero, outage, sceneOf } from './scenes';

const kSpan = { from: kZero - 10_000, to: kZero + 60_000 };

test('there are three lanes, which are the first three numbers, and more on request', () => {
  const names = (isAll: boolean) =>
    lanesOf(sceneOf([at(0)]), kSpan, null, isAll).map((lane) => lane.name);
  expect(names(false)).toEqual(['Failed writes', 'Latency, p99', 'Under-replicated']);
  expect(names(true).slice(3)).toEqual(['Without quorum', 'No leaseholder', 'Probe writes']);
});

test('a lane names its peak, and a lane that stayed at zero names none', () => {
  const peaks = (...snapshots: Parameters<typeof sceneOf>[0]) =>
    lanesOf(sceneOf(snapshots), kSpan, null).map((lane) => lane.peak?.text);
  expect(peaks(at(0))).toEqual([undefined, 'Up to 21 ms', undefined]);
  const slow = outage(2, (it) => (it.judgement.clients.p99_ms = 900));
  expect(peaks(at(-1), slow, outage(3))).toEqual(['Up to 20 % for 5 s', '900 ms', '65 ranges']);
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
