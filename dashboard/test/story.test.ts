import { describe, expect, test } from 'vitest';
import type { Event } from '../src/stream/types';
import { affectedMs } from '../src/view/incident';
import { spanOf, ticksOf } from '../src/view/span';
import { outcomeOf, storyOf } from '../src/view/story';
import { frameOf } from './fixtures';
import { at, down, kill, kZero, load, outage, rangesOn, sceneOf } from './scenes';

const kRanges = rangesOn('123', '124', '134');

describe('an incident', () => {
  test('is not what a few errors of clients are', () => {
    const errors = (seconds: number) =>
      [...outage(90), ...[...Array(60).keys()].map((second) => at(91 + second))].map((snapshot) => {
        const since = (snapshot.timestamp - kZero) / 1_000;
        if (since > 110 && since <= 110 + seconds) snapshot.clients = load(5);
        return snapshot;
      });
    expect(sceneOf(errors(2)).incident?.start).toBe(kZero);
    expect(sceneOf(errors(5)).incident?.start).toBe(kZero + 111_000);
  });

  test('begins anew with a fault that follows when all is well again', () => {
    const next = at(66, (it) => (it.faults = [kill(2, 0, 60, true), kill(3, 66, 99)]));
    expect(sceneOf([...outage(65), next]).incident).toMatchObject({
      start: kZero + 66_000,
      faults: [{ node_id: 3 }],
    });
  });

  test('that began before the recording does not say when it began', () => {
    const texts = storyOf(sceneOf(outage(20).slice(40))).map((line) => line.text);
    expect(texts).toContain('65 ranges miss a replica (before the recording began)');
  });

  test('that ends in a gap is not said to be over', () => {
    const lines = storyOf(sceneOf([...outage(3), at(100)])).map((line) => line.text);
    expect(lines).not.toContain('All writes succeed again');
    expect(outcomeOf(sceneOf([...outage(3), at(100)]))).toContain('failed for at least 3 s');
  });

  test('lasts until everything has been well for a while', () => {
    expect(sceneOf(outage(70)).incident?.end).toBeNull();
    const over = sceneOf(outage(90));
    expect(over.incident).toMatchObject({ start: kZero, end: kZero + 60_000 });
    expect(affectedMs(over.history, kZero, over.now)).toBe(5_000);
  });

  test('is listed oldest first, with causes and effects', () => {
    const lines = storyOf(sceneOf(outage(90))).map(
      ({ at: time, did, text }) => `${(time - kZero) / 1_000} ${did ?? ''} ${text}`,
    );
    expect(lines).toEqual([
      '0 Kill n2 ',
      '0  20 % of writes fail',
      '0  65 ranges miss a replica',
      '5  All writes succeed again',
      '60  n2 starts again',
      '60  All ranges have all their replicas again',
    ]);
  });

  test('ends with what is planned', () => {
    const last = storyOf(sceneOf(outage(20))).at(-1);
    expect(last).toMatchObject({ text: 'n2 starts again', next: true, at: kZero + 60_000 });
  });

  test('says which of several ends gives quorum back', () => {
    const lines = storyOf(
      sceneOf(
        [
          at(14, (it) => {
            it.faults = [kill(2, 0, 60), kill(3, 6, 30)];
            it.faults.forEach((fault) => down(it, fault.node_id as number));
            it.ranges_unavailable = 2;
          }),
        ],
        kRanges,
      ),
    );
    expect(lines.filter((line) => line.next).map((line) => line.text)).toEqual([
      'n3 starts again, quorum expected',
      'n2 starts again',
    ]);
  });

  test('does not begin again after a gap in the data', () => {
    const withGap = outage(50).filter((_, index) => index < 40 || index > 60);
    const texts = storyOf(sceneOf(withGap)).map((line) => line.text);
    expect(texts.filter((text) => text === '65 ranges miss a replica')).toHaveLength(1);
  });

  test('fills the time axis, with its planned end to the right of now', () => {
    const scene = sceneOf(outage(20));
    const span = spanOf(scene);
    expect(span.from).toBeLessThan(kZero);
    expect(span.to).toBeGreaterThan(scene.now + 20_000);
    expect(ticksOf(span, scene, 5).map((tick) => tick.name)).toEqual([
      '0 s',
      '+10 s',
      '+20 s',
      '+30 s',
      '+40 s',
    ]);
  });
});

test('an incident that is over says what failed, for how long, and why', () => {
  expect(outcomeOf(sceneOf(outage(20)))).toBe('');
  expect(outcomeOf(sceneOf(outage(90)))).toBe(
    'Kill n2: writes failed for 5 s (up to 20 % of them).',
  );
  const worse = outage(90).map((snapshot, index) => {
    return { ...snapshot, ranges_unavailable: index >= 40 && index < 52 ? 4 : 0 };
  });
  expect(outcomeOf(sceneOf(worse))).toMatch(
    /^Kill n2: 4 ranges had no quorum for 12 s, and writes/,
  );
});

test('once clients are fine again, it says that nothing was lost', () => {
  const counts = { refused: 0, ambiguous: 0, landed: 0, absent: 0, unresolved: 0, phantom: 0 };
  const ledger = { on: true, acknowledged: 99, read_back: 90, lost: 0, ...counts };
  const latest = (until: number) =>
    storyOf(sceneOf(outage(until).map((one) => ({ ...one, ledger })))).findLast((one) => !one.next);
  expect(latest(3)?.key).not.toBe('ledger');
  expect(latest(20)?.text).toBe('No acknowledged write was lost: 90 of 90 read back.');
  expect(latest(90)?.text).toBe('No acknowledged write was lost');
});

test('the worst moment of clients has a line, if it is much worse than the first', () => {
  const snapshots = outage(20);
  snapshots[34]!.clients = load(100);
  const texts = storyOf(sceneOf(snapshots)).flatMap((line) => (line.hurt ? line.text : []));
  expect(texts).toEqual(['20 % of writes fail', '100 % of writes fail']);
});

describe('events', () => {
  const linesOf = (...events: [number, Event['kind'], string][]) => {
    const scene = sceneOf(outage(70));
    for (const [id, [second, kind, sentence]] of events.entries()) {
      const own = { id, kind, sentence, at_ms: kZero + second * 1_000 };
      scene.history.addEvent(
        { ...frameOf('event').event, ...own, node_id: Number(sentence[1]) },
        'b',
      );
    }
    return storyOf(scene).flatMap((line) => (line.key.startsWith('b-') ? line.text : []));
  };

  test('of several nodes at once are one line', () => {
    expect(
      linesOf(
        [3, 'liveness_state', 'n2 is suspect: n1 reports it not live'],
        [4, 'liveness_state', 'n3 is suspect: n1 reports it not live'],
        [6, 'leases_moved', 'n2 lost all of its leases; it had 16'],
        [7, 'leases_moved', 'n3 lost all of its leases; it had 9'],
        [7, 'liveness_state', 'n1 is suspect: n3 reports it not live'],
        [33, 'leases_moved', 'n1 lost all of its leases; it had 12'],
      ),
    ).toEqual([
      'n2 is suspect',
      'n1 and n3 are suspect too: liveness heartbeats fail',
      'n2 and n3 lost all of their leases',
      'n1 lost its 12 leases',
    ]);
  });

  test('do not say that a node that is back has lost leases', () => {
    expect(
      linesOf(
        [3, 'liveness_state', 'n2 is suspect'],
        [61, 'liveness_state', 'n2 is live'],
        [62, 'leases_moved', 'n2 lost all of its leases; it had 3'],
      ),
    ).toEqual(['n2 is suspect', 'n2 is live']);
  });
});
