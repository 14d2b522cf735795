// Figures of different ages stand on one screen, and must not contradict each other.
import { expect, test } from 'vitest';
import type { Snapshot } from '../src/stream/types';
import { clientsAt } from '../src/view/map';
import { figuresOf } from '../src/view/numbers';
import { writesOf } from '../src/view/write';
import { node } from './fixtures';
import { accounts, five } from './map_scenes';
import { sceneOf } from './scenes';

const noteOf = (id: string, snapshot: Snapshot, ranges = accounts()) =>
  figuresOf({ ...sceneOf([snapshot]), ranges }).find((one) => one.id === id)?.note;
const writes = (snapshot: Snapshot, ranges = accounts()) =>
  ranges.ranges.flatMap((range) => writesOf(snapshot, ranges, range, [1, 2, 3, 4, 5]));
const n1CutOff = () =>
  five((it) => (node(it, 1).status = { code: 'cut_off', gone: false, unsure: true, ours: true }));

test('missing replicas that the map does not show are those of the last count', () => {
  const snapshot = five((it) => (it.ranges_underreplicated = 1));
  expect(noteOf('ranges', snapshot)).toBe('at the last count');
  expect(noteOf('ranges', snapshot, accounts({ state: 'underreplicated' }))).toBe('');
});

test('the margin says what it counts on', () => {
  const returned = five((it) =>
    Object.assign(it, { healing: { catch_up: { state: 'checking' } } }),
  );
  expect(noteOf('margin', five())).toBe('');
  expect(noteOf('margin', returned)).toBe('after catching up');
  expect(noteOf('margin', n1CutOff())).toBe('ignoring the partition');
  const slowed = five((it) =>
    Object.assign(it, {
      faults: [{ kind: 'net.latency', state: 'active', node_id: 3, ended_at_ms: null }],
    }),
  );
  expect(noteOf('margin', slowed)).toBe('counting on n3');
  const drained = five((it) => Object.assign(node(it, 2), { status: { code: 'draining' } }));
  expect(noteOf('margin', drained)).toBe('counting on n2');
});

test('a write does not enter through a node that is still reconnecting', () => {
  expect(writes(n1CutOff())[0]?.gateway).toBe(5);
});

test('clients whose test writes succeed are not called well in an outage', () => {
  const stateWith = (in_outage: boolean) => {
    const snapshot = five();
    Object.assign(snapshot.judgement ?? {}, { recent_clients: { failed_share: 0, in_outage } });
    Object.assign(node(snapshot, 1).status ?? {}, { clients: { code: 'succeed' } });
    return clientsAt(node(snapshot, 1), snapshot).state;
  };
  expect([false, true].map(stateWith)).toEqual(['well', 'partly']);
});

test('the banner and the nodes show the same seconds, also in an old recording', () => {
  const snapshot = five();
  const share = (failed_share: number) => ({ code: 'some_fail', failed_share });
  const shown = () => [
    figuresOf(sceneOf([snapshot]))[2]?.value,
    clientsAt(node(snapshot, 1), snapshot).text,
  ];
  Object.assign(node(snapshot, 1).status ?? {}, { clients: share(0.4), clients_now: share(0.7) });
  Object.assign(snapshot.judgement ?? {}, { all_clients: share(0.7) });
  expect(shown()).toEqual(['70', '70 % fail']);
  Object.assign(snapshot.judgement ?? {}, { recent_clients: share(0.4) });
  expect(shown()).toEqual(['40', '40 % fail']);
});

test('a write is not said to lack a majority once most replicas answer again', () => {
  expect(writes(five(), accounts({ state: 'unavailable' }))[0]?.outcome).toBe('unsure');
});

test('a replica that is still shown as cut off is not counted as answering', () => {
  const [write] = writes(n1CutOff(), accounts({ replicas: [1, 2, 3], leaseholder: 2 }));
  expect(write).toMatchObject({ answering: [2, 3], outcome: 'commits' });
});
