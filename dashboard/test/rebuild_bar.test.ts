import { describe, expect, test } from 'vitest';
import { leaveDeadOf } from '../src/view/leave_dead';
import { emptyPlaceOf, rebuildBarOf } from '../src/view/rebuild_bar';
import { node } from './fixtures';
import { five, rebuilding } from './map_scenes';
import { kZero } from './scenes';

describe('the bar', () => {
  test('counts down to the death, and says that the demo has shortened the time', () => {
    expect(rebuildBarOf(rebuilding('waiting'), kZero + 27_000)).toMatchObject({
      figure: '0:18',
      text: 'until the cluster declares n2 dead',
      share: 0.6,
    });
    const snapshot = rebuilding('waiting');
    snapshot.cluster.simulated = true;
    expect(rebuildBarOf(snapshot, kZero + 50_000)).toMatchObject({
      figure: '0:00',
      note: 'The demo declares a node dead after 45 s. CockroachDB’s default is 5 minutes.',
    });
  });

  test('does not count down if the setting is not known', () => {
    const snapshot = rebuilding('waiting');
    delete snapshot.cluster.time_until_store_dead_ms;
    const bar = rebuildBarOf(snapshot, kZero);
    expect(bar).toMatchObject({ figure: 'Waiting', share: null });
    expect(bar?.note).toContain('5 minutes by default');
  });

  test('names the time that is left only once a rate was measured', () => {
    const measured = rebuilding('copying', 38, { done_at_ms: kZero + 21_000 });
    expect(rebuildBarOf(rebuilding('copying', 38), kZero)?.outlook).toBe('');
    expect(rebuildBarOf(measured, kZero)).toMatchObject({
      figure: '38 of 66',
      outlook: 'about 20 s left',
    });
  });

  test('ends with the writes that were checked', () => {
    const evidence = '0 of 412 acknowledged writes were lost';
    expect(rebuildBarOf(rebuilding('rebuilt', 66, { evidence }), kZero)).toMatchObject({
      share: 1,
      finding: `${evidence}.`,
    });
  });

  test('gives the advice from the start', () => {
    const advice = '44 copies have no free node.';
    expect(rebuildBarOf(rebuilding('waiting', 0, { advice }), kZero)?.finding).toBe(advice);
  });

  test.each(['nowhere', 'no_quorum', 'unknown'] as const)('does not start in %s', (stage) => {
    const bar = rebuildBarOf(rebuilding(stage), kZero);
    expect(bar).toMatchObject({ figure: '0 of 66', share: null });
    expect(bar?.tone).not.toBe('good');
  });

  test('is not there in a recording of an earlier release', () => {
    expect(rebuildBarOf(five(), kZero)).toBeNull();
  });
});

test('the empty place is kept beside three nodes, and is needed if no node is free', () => {
  expect(emptyPlaceOf(five(), 5)).toBeNull();
  expect(emptyPlaceOf(five(), 3)?.isNeeded).toBe(false);
  expect(emptyPlaceOf(rebuilding('nowhere', 0, { nodes_needed: 1 }), 3)).toMatchObject({
    isNeeded: true,
    text: 'A fourth node would take the copies',
  });
});

describe('the deadline of "Leave it dead"', () => {
  const deadline = (settingS: number | null, replicas: number, maxS: number) => {
    const snapshot = five((it) => {
      it.cluster.time_until_store_dead_ms = settingS && settingS * 1_000;
      node(it, 2).ranges = replicas;
    });
    return leaveDeadOf(snapshot, [2], maxS);
  };

  test('follows the setting and the number of replicas', () => {
    expect(deadline(45, 55, 1_800)).toEqual({ durationS: 300, fits: true, caveat: '' });
    expect(deadline(300, 200, 1_800).durationS).toBe(960);
  });

  test('says so if chaosd ends the fault before the copying, or before the death', () => {
    expect(deadline(300, 2_000, 1_800)).toMatchObject({ durationS: 1_800, fits: true });
    expect(deadline(300, 2_000, 1_800).caveat).toContain('may not finish');
    expect(deadline(3_600, 55, 1_800).fits).toBe(false);
  });

  test('takes the default if the setting is not known, and says so', () => {
    expect(deadline(null, 55, 1_800).durationS).toBe(600);
    expect(deadline(null, 55, 1_800).caveat).toContain('by default');
  });
});
