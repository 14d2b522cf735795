import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { RecordingReader } from '../src/stream/recording';
import type { Ranges, Snapshot } from '../src/stream/types';

// vitest runs in dashboard/.
const fixture = (name: string) => readFileSync(resolve('../schema/fixtures', name), 'utf8');

function read(text: string) {
  const snapshots: Snapshot[] = [];
  const ranges: (Ranges | null)[] = [];
  const reader = new RecordingReader({
    snapshot: (snapshot) => snapshots.push(snapshot),
    ranges: (one) => ranges.push(one),
  });
  for (const line of text.split('\n')) reader.read(line);
  return { snapshots, ranges };
}

test('the fixture ends in the snapshot that the exporter reads too', () => {
  const { snapshots } = read(fixture('recording.ndjson'));
  expect(snapshots.at(-1)).toEqual(JSON.parse(fixture('recording.end.json')));
  expect(snapshots.map((snapshot) => snapshot.seq)).toEqual([4711, 4712, 4713]);
});

test('the ranges come whole, then as what has changed', () => {
  const { ranges } = read(fixture('recording.ndjson'));
  const states = ranges.map((one) => one?.ranges.map((range) => [range.id, range.state]));
  expect(states).toEqual([
    [
      [1, 'healthy'],
      [45, 'underreplicated'],
      [46, 'underreplicated'],
    ],
    [
      [1, 'healthy'],
      [45, 'healthy'],
    ],
  ]);
});

test('after a damaged line nothing is shown until the next whole snapshot', () => {
  const lines = fixture('recording.ndjson').trimEnd().split('\n');
  const [snapshot, whole, delta, event, last, change] = lines as [
    string,
    string,
    string,
    string,
    string,
    string,
  ];
  const { snapshots, ranges } = read(
    [snapshot, whole, delta.slice(0, 50), event, last, change, snapshot, whole].join('\n'),
  );
  expect(snapshots.map((one) => one.seq)).toEqual([4711, 4711]);
  expect(ranges.map((one) => one?.total)).toEqual([3, undefined, 3]);
});
