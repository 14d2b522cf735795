import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { History, nodeColumn } from '../src/stream/history';
import { loadOf } from '../src/stream/load';
import { Tape } from '../src/stream/tape';
import type { Snapshot } from '../src/stream/types';
import { frameOf, node } from './fixtures';
import { at, kill, kZero, load } from './scenes';

function historyOf(...snapshots: Snapshot[]): History {
  const history = new History();
  for (const snapshot of snapshots) history.add(snapshot);
  return history;
}

describe('History', () => {
  test('has one row a second, and one more for each change of the cluster', () => {
    const history = new History();
    for (const second of [0, 0.2, 0.4, 1]) history.add(at(second));
    history.add(at(1.2, (it) => (it.ranges_unavailable = 4)));
    expect(history.at.map((time) => time - kZero)).toEqual([0, 1_000, 1_200]);
    expect(history.column('unavailable')).toEqual([0, 0, 4]);
  });

  test('a missing minute is a gap and not a line', () => {
    const history = new History();
    history.add(at(0));
    history.add(at(60));
    expect(history.column('unavailable')).toEqual([0, null, 0]);
  });

  test('errors go on while ranges have no quorum, though not every second has one', () => {
    const failing = (lost: number) => {
      const history = new History();
      for (const [second, share] of [8, 0, 0, 0, 8, 0].entries())
        history.add(
          at(second, (it) => {
            it.clients = load(share);
            it.ranges_unavailable = lost;
          }),
        );
      return history.column('failing');
    };
    expect(failing(0)).toEqual([8, 0, 0, 0, 8, 0]);
    expect(failing(4)).toEqual([8, 8, 8, 0, 8, 8]);
  });

  test('what is unknown is null and not zero', () => {
    const history = new History();
    history.add(
      at(0, (it) => {
        it.ranges_unavailable = null;
        it.clients = { ...load(0), valid: false, reason: 'the probe is off' };
      }),
    );
    expect([history.column('unavailable'), history.column('failing')]).toEqual([[null], [null]]);
  });

  test('puts the recording in front of what the page has seen itself', () => {
    const live = new History();
    live.add(at(10));
    const recorded = new History();
    for (const second of [8, 9]) recorded.add(at(second, (it) => (it.ranges_unavailable = second)));
    live.merge(recorded);
    expect(live.column('unavailable')).toEqual([8, 9, 0]);
    expect(live.column(nodeColumn(2, 'leases'))).toHaveLength(3);
  });

  test('fills a gap from the recording, and leaves one where that has nothing either', () => {
    const merged = (...seconds: number[]) => {
      const live = historyOf(at(0), at(20), at(100));
      live.merge(historyOf(...seconds.map((second) => at(second))));
      return live.column('unavailable');
    };
    expect(merged(0, 10, 20)).toEqual([0, 0, 0, null, 0]);
    expect(merged(-60)).toEqual([0, null, 0, null, 0, null, 0]);
  });

  test('gets the figures of nodes from the whole recording', () => {
    const summary = historyOf(...[0, 1, 2, 3].map((second) => at(second, (it) => (it.nodes = []))));
    const leases = (second: number) => at(second, (it) => (node(it, 2).leader_ranges = second));
    summary.fillNodes(historyOf(leases(1), leases(3)));
    expect(summary.column(nodeColumn(2, 'leases'))).toEqual([null, 1, 1, 3]);
  });

  test('a fault whose end was missed does not stay open', () => {
    const history = historyOf(
      at(0, (it) => (it.faults = [kill(2, 0, 30)])),
      at(200),
    );
    expect(history.faults.get('f-2')?.ended_at_ms).toBe(kZero + 30_000);
  });

  test('quorum was back while the gauges lagged, if they agree in the end', () => {
    const lost = (second: number) => at(second, (it) => (it.ranges_unavailable = 4));
    const settling = at(1, (it) => {
      it.verdict.state = 'settling';
      it.verdict.computed = { valid: true, ranges_unavailable: 0, reason: '', read_at_ms: kZero };
    });
    expect(historyOf(lost(0), settling).column('unavailable')).toEqual([4, null]);
    expect(historyOf(lost(0), settling, at(2)).column('unavailable')).toEqual([4, 0, 0]);
    expect(historyOf(lost(0), settling, lost(2)).column('unavailable')).toEqual([4, null, 4]);
  });

  test('forgets what is too old', () => {
    const history = new History({ keepMs: 60_000 });
    for (let second = 0; second <= 200; second += 1) history.add(at(second));
    expect(history.at.length).toBeLessThan(130);
    expect(history.column('p99')).toHaveLength(history.at.length);
  });

  test('lists events by their time and each only once', () => {
    const history = new History();
    const event = (id: number, time: number) => ({ ...frameOf('event').event, id, at_ms: time });
    const added = [event(1, 1), event(3, 3), event(2, 2), event(3, 3)].map((one) =>
      history.addEvent(one, 'a'),
    );
    expect(added).toEqual([true, true, true, false]);
    expect(history.events.map((one) => one.key)).toEqual(['a-1', 'a-2', 'a-3']);
  });
});

test("without the probe, the cluster's own numbers are used and named", () => {
  expect(loadOf({ clients: load(7), traffic: load(1) })).toMatchObject({
    source: 'probe',
    failing: 7,
  });
  const off = { ...load(0), valid: false, reason: 'the probe is off' };
  expect(loadOf({ clients: off, traffic: load(1) })).toMatchObject({
    source: 'cluster',
    failing: 1,
  });
  expect(loadOf({ clients: off })).toMatchObject({ failing: null, reason: 'the probe is off' });
  expect(loadOf({ clients: load(50), clients_balanced: load(0) }).failing).toBe(0);
});

test('if no write of the probe ends, all hang; a cluster without statements is only idle', () => {
  const none = { ...load(0), rate: 0 };
  expect([loadOf({ clients: none }).failing, loadOf({ traffic: none }).failing]).toEqual([
    100,
    null,
  ]);
});

describe('Tape', () => {
  const text = readFileSync(resolve('../schema/fixtures/recording.ndjson'), 'utf8');

  test('shows the cluster as of any moment of the recording', async () => {
    const tape = await Tape.read(text);
    const seqAt = (time: number) => tape?.at(time).snapshot.seq;
    const { from, to } = tape as Tape;
    expect([seqAt(from - 1), seqAt(from), seqAt(to - 1), seqAt(to)]).toEqual([
      4711, 4711, 4712, 4713,
    ]);
    expect(tape?.step(from, 1)).toBe(tape?.at(to - 1).snapshot.timestamp);
    expect(tape?.history.events).toHaveLength(1);
  });

  test('is null for a text that is no recording', async () => {
    expect(await Tape.read('hello\n{}')).toBeNull();
  });
});
