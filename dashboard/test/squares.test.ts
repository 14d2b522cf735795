import { describe, expect, test } from 'vitest';
import type { Ranges, Snapshot } from '../src/stream/types';
import { layoutOf } from '../src/view/map_layout';
import { kNoMarks } from '../src/view/marks';
import { hindranceOf, toneOf } from '../src/view/node_card';
import { stateOf } from '../src/view/node_state';
import { keyOf, squaresOf, type Squares } from '../src/view/squares';
import { node } from './fixtures';
import { five, rebuilding, split } from './map_scenes';
import { down, kill, rangesOn } from './scenes';

/** 66 ranges on n1, n2 and n3. The first `rebuilt` have a new replica on n5 in place of n2's. */
function rangesWith(rebuilt: number): Ranges {
  const all = rangesOn(...Array.from({ length: 66 }, (_, at) => (at < rebuilt ? '135' : '123')));
  for (const range of all.ranges.slice(0, rebuilt)) range.rebuilt_on = [5];
  return all;
}
const drawn = (snapshot: Snapshot, ranges: Ranges | null, followed = 65) =>
  squaresOf(snapshot, ranges, {
    range: ranges?.ranges[followed] ?? null,
    leaseholders: [1],
    marked: kNoMarks,
  });

/** Returns a node's squares as runs, such as "28 hollow, 38 gone". */
function runsOf({ nodes }: Squares, id: number): string {
  const fills = nodes.get(id)?.squares.map(({ fill }) => fill) ?? [];
  const amount = (fill: string) => fills.filter((one) => one === fill).length;
  return [...new Set(fills)].map((fill) => `${amount(fill)} ${fill}`).join(', ');
}

describe('the squares', () => {
  test('leave a dead node from the end, and appear with a plus where they are rebuilt', () => {
    const squares = drawn(rebuilding('copying', 38), rangesWith(38));
    expect([1, 2, 5].map((id) => runsOf(squares, id))).toEqual([
      '66 copy',
      '28 hollow, 38 gone',
      '38 new',
    ]);
  });

  test('keep their scale, their room and the place of the followed range while copies move', () => {
    const steady = (rebuilt: number) => {
      const { per, room, nodes } = drawn(rebuilding('copying', rebuilt), rangesWith(rebuilt));
      return [per, room, nodes.get(2)?.squares.findIndex((square) => square.followed)];
    };
    expect(steady(30)).toEqual(steady(0));
  });

  test('of a node that has returned are whole again, without dots', () => {
    const snapshot = rebuilding('returned', 38);
    node(snapshot, 2).status = { code: 'back', gone: false, unsure: false, ours: false };
    expect(runsOf(drawn(snapshot, rangesWith(38)), 2)).toBe('28 copy');
  });

  test('are hollow on a node that is down, also in a recording without the rebuilding', () => {
    const snapshot = five((it) => down(it, 2));
    expect(runsOf(drawn(snapshot, rangesWith(0)), 2)).toBe('66 hollow');
  });

  test('are red where a range has no quorum', () => {
    const ranges = rangesOn('123', '145');
    Object.assign(ranges.ranges[0] ?? {}, { state: 'unavailable' });
    const snapshot = five((it) => [2, 3].forEach((id) => down(it, id)));
    expect(runsOf(drawn(snapshot, ranges), 1)).toBe('1 stuck, 1 copy');
  });

  test('of a large cluster come from the counts, and no new or lost one is rounded away', () => {
    const lost = [{ node_id: 2, replicas: 1_260, left: 1, dead_at_ms: null }];
    const snapshot = rebuilding('copying', 1, { counted_by: 'gauges', lost });
    for (const one of snapshot.nodes) one.ranges = 1_251;
    const squares = drawn(snapshot, { ...rangesOn(), total: 5_040 });
    expect([2, 5].map((id) => runsOf(squares, id))).toEqual([
      '1 hollow, 51 gone',
      '50 copy, 1 new',
    ]);
    expect(keyOf(squares, 'accounts')[0]?.[1]).toBe('= 25 replicas');
  });

  test('are not drawn, and not counted as 0, while nothing is known of the replicas', () => {
    const snapshot = five((it) => (node(it, 1).ranges = null));
    expect(drawn(snapshot, null).nodes.get(1)).toMatchObject({ replicas: null, squares: [] });
  });

  test('have a key with only those that are on the screen', () => {
    const key = (squares: Squares) => keyOf(squares, 'accounts').map(([, text]) => text);
    expect(key(drawn(five(), rangesWith(0)))).toEqual(['replica', 'accounts']);
    expect(key(drawn(rebuilding('rebuilt', 66), rangesWith(66)))).toEqual([
      'replica',
      'accounts',
      'new replica',
    ]);
  });
});

describe('a card', () => {
  const toneWith = (change: (snapshot: Snapshot) => void, seconds = 0) => {
    const snapshot = five((it) => {
      node(it, 2).status = { code: 'down', gone: true, unsure: false, ours: false };
      change(it);
    }, seconds);
    return toneOf(node(snapshot, 2), snapshot);
  };

  test('is red if its node failed by itself, and violet if we did it', () => {
    expect(toneWith(() => {})).toBe('hurt');
    expect(toneWith((it) => down(it, 2))).toBe('did');
  });

  test('turns red only if its node stays away after our fault has ended', () => {
    const ended = (it: Snapshot) => (it.faults = [kill(2, 0, 30, true)]);
    expect([toneWith(ended, 32), toneWith(ended, 55)]).toEqual(['did', 'hurt']);
  });

  test('is violet if our partition of other nodes has cut it off', () => {
    const snapshot = five(split);
    snapshot.faults = [{ ...kill(1, 0, 60), kind: 'net.partition' }];
    Object.assign(node(snapshot, 4).status ?? {}, { ours: false });
    expect(toneOf(node(snapshot, 4), snapshot)).toBe('did');
  });

  test('says Dead when the exporter does, as the command line does', () => {
    const one = node(
      five((it) => down(it, 2)),
      2,
    );
    expect(stateOf(one).word).toBe('Down');
    Object.assign(one.status ?? {}, { code: 'dead' });
    expect(stateOf(one).word).toBe('Dead');
  });

  test('does not take a moved replica for a death', () => {
    expect(stateOf(node(rebuilding('waiting', 1), 2)).word).toBe('Down');
  });

  test('names a delay, or without one the fault', () => {
    const snapshot = five();
    snapshot.faults = [
      { ...kill(1, 0, 60), kind: 'net.latency', delay_ms: 1_500 },
      { ...kill(2, 0, 60), kind: 'net.latency' },
    ];
    const words = [1, 2, 3].map((id) => hindranceOf(node(snapshot, id), snapshot));
    expect(words).toEqual(['+1,500 ms', 'Latency', '']);
  });

  const kRoom = { width: 900, height: 390, em: 13 };
  test.each([[[4]], [[3, 2]], [[2, 2, 2]], [[3, 2, 2]], [[5, 5, 5]]])(
    'fits the room of a small screen in regions of %j, and keeps its height when it overflows',
    (regions) => {
      const layout = layoutOf(regions, { room: 80, most: 66 }, kRoom);
      const full = layoutOf(regions, { room: 80, most: 130 }, kRoom);
      expect((layout.middles.at(-1) ?? Infinity) + layout.cardWidth / 2).toBeLessThan(900.5);
      expect(full.squaresHeight).toBe(layout.squaresHeight);
      expect(Math.ceil(130 / full.columns) * full.pitch).toBeLessThanOrEqual(full.squaresHeight);
    },
  );

  test('says when the room is too low, so that the map scrolls and covers nothing', () => {
    const isCramped = (height: number) =>
      layoutOf([2, 2, 2], { room: 80, most: 66 }, { ...kRoom, height }).isCramped;
    expect([250, 420].map(isCramped)).toEqual([true, false]);
  });
});
