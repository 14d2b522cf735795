import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { History, nodeColumn } from '../src/stream/history';
import { Tape } from '../src/stream/tape';
import type { Snapshot } from '../src/stream/types';
import { node } from './fixtures';
import { at, kill, kZero, outage } from './scenes';

function historyOf(...snapshots: Snapshot[]): History {
  const history = new History();
  for (const snapshot of snapshots) history.add(snapshot);
  return history;
}

describe('History', () => {
  test('has one row a second, and one more for each change of the cluster', () => {
    const history = new History();
    for (const second of [0, 0.2, 0.4, 1]) history.add(at(second));
    history.add(at(1.2, (it) => (it.judgement.ranges_without_quorum = 4)));
    expect(history.at.map((time) => time - kZero)).toEqual([0, 1_000, 1_200]);
    expect(history.column('unavailable')).toEqual([0, 0, 4]);
  });

  test('a missing minute is a gap and not a line', () => {
    const history = new History();
    history.add(at(0));
    history.add(at(60));
    expect(history.column('unavailable')).toEqual([0, null, 0]);
  });

  test('knows the times in which writes failed', () => {
    const hurt = (second: number) => at(second, (it) => (it.judgement.clients.failed_share = 0.2));
    expect(historyOf(at(0), hurt(1), hurt(2), at(3), hurt(4)).spells('failing')).toEqual([
      { from: kZero + 1_000, to: kZero + 3_000 },
      { from: kZero + 4_000, to: kZero + 4_000 },
    ]);
  });

  test('what is unknown is null and not zero', () => {
    const history = new History();
    history.add(
      at(0, (it) => {
        it.judgement.ranges_without_quorum = null;
        it.judgement.clients.failed_share = null;
      }),
    );
    expect([history.column('unavailable'), history.column('failing')]).toEqual([[null], [null]]);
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

  test('an incident that a restarted exporter does not know ends where it was last seen', () => {
    const history = historyOf(outage(1), outage(5), at(100));
    expect(history.incidents.get('f-2')?.closed_at_ms).toBe(kZero + 5_000);
  });

  test('forgets what is too old', () => {
    const history = new History({ keepMs: 60_000 });
    for (let second = 0; second <= 200; second += 1) history.add(at(second));
    expect(history.at.length).toBeLessThan(130);
    expect(history.column('p99')).toHaveLength(history.at.length);
  });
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
  });

  test('is null for a text that is no recording', async () => {
    expect(await Tape.read('hello\n{}')).toBeNull();
  });
});
