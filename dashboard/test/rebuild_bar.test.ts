import { describe, expect, test } from 'vitest';
import { leaveDeadOf } from '../src/view/leave_dead';
import { rebuildBarOf } from '../src/view/rebuild_bar';
import { node } from './fixtures';
import { five, rebuilding, startOfCopying } from './map_scenes';
import { kZero } from './scenes';

describe('the bar', () => {
  test('counts down to the rebuilding, and says that the demo has shortened the time', () => {
    expect(rebuildBarOf(rebuilding('waiting'), kZero + 15_000)).toMatchObject({
      figure: '0:18',
      lead: 'Re-replication starts in about',
      share: 0.6,
    });
    const snapshot = rebuilding('waiting');
    snapshot.cluster.simulated = true;
    expect(rebuildBarOf(snapshot, kZero + 50_000)).toMatchObject({
      figure: 'soon',
      note: 'The demo declares a node dead after 45 s. CockroachDB’s default is 5 minutes.',
    });
  });

  test('ends at the first rebuilt replica, although the node is not dead yet', () => {
    expect(rebuildBarOf(rebuilding('waiting', 1), kZero)).toMatchObject({
      figure: '1 of 66',
      text: 'replicas re-replicated',
    });
  });

  test('gives each node its own time', () => {
    const snapshot = rebuilding('waiting');
    snapshot.healing?.replacement?.lost.push({
      node_id: 4,
      replicas: 9,
      left: 9,
      dead_at_ms: kZero + 73_000,
    });
    snapshot.judgement?.next.push(startOfCopying(4, kZero + 61_000));
    expect(rebuildBarOf(snapshot, kZero)).toMatchObject({
      figure: '0:33',
      text: 'for n2’s replicas',
      outlook: 'n4’s in about 1:01',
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
