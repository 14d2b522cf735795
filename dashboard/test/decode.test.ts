import { describe, expect, test } from 'vitest';
import { decodeFrame } from '../src/stream/decode';
import { applyDelta, applyRanges, mergePatch } from '../src/stream/merge';
import type { RangesFrame, TableRanges } from '../src/stream/types';
import { fixtureFrames, fixtureSnapshot, frameOf, node } from './fixtures';
import { rangesOn } from './scenes';

const decoded = (frame: unknown) => decodeFrame(JSON.stringify(frame));

describe('decodeFrame', () => {
  test('accepts every frame of the shared fixture', () => {
    const frames = fixtureFrames();
    expect(frames.length).toBeGreaterThan(4);
    for (const frame of frames) expect(decoded(frame)).toEqual(frame);
  });

  test('refuses data that is not a JSON frame', () => {
    for (const data of [new ArrayBuffer(4), '{"v":1', '[]', 'null'])
      expect(decodeFrame(data)).toBe('refused');
  });

  test('refuses another protocol version', () => {
    expect(decoded({ ...frameOf('heartbeat'), v: 2 })).toBe('refused');
    expect(decoded({ v: 2, type: 'timeline' })).toBe('refused');
  });

  test('refuses a missing or invalid member', () => {
    const changed = (change: (snapshot: any) => void) => {
      const frame = structuredClone(frameOf('snapshot'));
      change(frame.snapshot);
      return decoded(frame);
    };
    expect(changed((it) => (it.ranges_total = 0))).toHaveProperty('type', 'snapshot');
    expect(changed((it) => delete it.nodes[1].liveness)).toBe('refused');
    expect(changed((it) => (it.ranges_total = '65'))).toBe('refused');
    expect(changed((it) => (it.ranges_total = -1))).toBe('refused');
    expect(changed((it) => (it.verdict.state = 'fine'))).toBe('refused');
    expect(changed((it) => (it.verdict.sentence = ''))).toBe('refused');
    expect(changed((it) => (it.nodes[0].ranges = 1.5))).toBe('refused');
  });

  test('accepts members and frame types of newer exporters', () => {
    const newer = { ...frameOf('heartbeat'), novelty: { a: 1 } };
    expect(decoded(newer)).toEqual(newer);
    expect(decoded({ v: 1, type: 'timeline' })).toBe('unknown');
    expect(decoded({ v: 1, type: 'constructor' })).toBe('unknown');
  });
});

describe('applyDelta', () => {
  test('patches the top level and one node, and keeps other nodes', () => {
    const base = fixtureSnapshot();
    const snapshot = applyDelta(base, frameOf('delta'));
    if (!snapshot) throw new Error('the delta was refused');
    expect(snapshot.seq).toBe(4712);
    expect(snapshot.timestamp).toBe(1795423340200);
    expect(node(snapshot, 2).container).toEqual({
      ...node(base, 2).container,
      state: 'running',
      since_ms: 1795423340150,
      read_at_ms: 1795423340160,
    });
    expect(node(snapshot, 2).liveness).toBe(node(base, 2).liveness);
    expect(node(snapshot, 1)).toBe(node(base, 1));
    expect(snapshot.faults).toBe(base.faults);
  });

  test('adds and removes nodes', () => {
    const base = fixtureSnapshot();
    const newcomer = { ...node(base, 1), node_id: 9 };
    const merged = applyDelta(base, {
      ...frameOf('delta'),
      set: {},
      nodes: { '9': newcomer },
      removed_nodes: [2],
    });
    expect(merged?.nodes.map((one) => one.node_id)).toEqual([1, 3, 9]);
  });

  test('null in a patch sets a value to unknown', () => {
    expect(mergePatch({ a: 1, b: { c: 2, d: 3 } }, { a: null, b: { c: null } })).toEqual({
      a: null,
      b: { c: null, d: 3 },
    });
    expect(mergePatch({ list: [1, 2] }, { list: [3] })).toEqual({ list: [3] });
  });

  test('refuses a patch with an invalid result', () => {
    const base = fixtureSnapshot();
    const delta = frameOf('delta');
    expect(
      applyDelta(base, { ...delta, nodes: { '2': { process: { state: 'gone' } } } }),
    ).toBeNull();
    expect(applyDelta(base, { ...delta, nodes: { '7': { ranges: 3 } } })).toBeNull();
    expect(applyDelta(base, { ...delta, set: { cluster: { nodes_up: null } } })).toBeNull();
  });
});

test('a table that was dropped and created again is one table', () => {
  const ranges = rangesOn('123');
  const [table] = ranges.tables as [TableRanges];
  const tables = [
    { ...table, ranges: 2, replicas: { '1': 2 }, leases: { '1': 1 } },
    { ...table, unavailable: 1, replicas: { '1': 1, '3': 1 }, leases: { '3': 1 } },
  ];
  const frame: RangesFrame = {
    v: 1,
    boot: 'b',
    seq: 1,
    type: 'ranges',
    whole: true,
    removed: [],
    ranges: { ...ranges, tables },
  };
  expect(applyRanges(null, frame)?.tables).toEqual([
    {
      ...table,
      ranges: 3,
      unavailable: 1,
      replicas: { '1': 3, '3': 1 },
      leases: { '1': 1, '3': 1 },
    },
  ]);
});
