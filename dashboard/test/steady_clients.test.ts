import { expect, test } from 'vitest';
import type { ClientLoad, ClientsOfNode, Snapshot } from '../src/stream/types';
import { clientsAt } from '../src/view/map';
import { SteadyClients } from '../src/view/steady_clients';
import { node } from './fixtures';
import { five } from './map_scenes';

/** In this second, this share of n1's writes fails, or its clients are in this state. */
function second(at: number, failed: number | ClientsOfNode['code'], ms = 4): Snapshot {
  const share = typeof failed === 'number' ? failed : null;
  const code = share === null ? failed : ['succeed', 'some_fail', 'all_fail'][2 * share];
  const clients = { code, failed_share: share, left_out: false };
  return five((it) => {
    Object.assign(node(it, 1).status ?? {}, { clients, clients_now: clients });
    node(it, 1).clients = { valid: true, p50_ms: ms } as ClientLoad;
  }, at);
}

/** Returns n1's label at each of these snapshots. */
function labels(snapshots: Snapshot[]): string[] {
  const steady = new SteadyClients();
  return snapshots.map((one) => clientsAt(node(one, 1), one, [], steady.follow(one).get(1)).text);
}
const changes = (texts: string[]) => texts.filter((text, at) => at > 0 && text !== texts[at - 1]);

test('in a steady outage the label never says that all is well, and holds still', () => {
  const shown = labels(Array.from({ length: 20 }, (_, at) => second(at, [0.5, 0, 1][at % 3] ?? 0)));
  expect(shown.every((text) => text.endsWith('fail'))).toBe(true);
  expect(changes(shown).length).toBeLessThanOrEqual(1);
});

test('a failure shows at once, and good news takes 5 s without one', () => {
  const shown = labels([0, 1, 0, 0, 0, 0, 0].map((failed, at) => second(at, failed)));
  expect(shown).toEqual(['clients, 4 ms', ...Array(5).fill('writes fail'), 'clients, 4 ms']);
});

test('a node that goes down has no clients at once', () => {
  expect(labels([second(0, 0), second(1, 'not_connected')])[1]).toBe('no clients');
});

test('the latency ignores noise, and follows a real change', () => {
  const times = [4, 5, 3, 4, 5, 4, 3, 5, 104, 105, 103, 104, 106];
  expect(changes(labels(times.map((ms, at) => second(at, 0, ms))))).toEqual(['clients, 103 ms']);
});

test('a jump in a replay forgets what was shown before', () => {
  expect(labels([second(60, 1), second(10, 0), second(59, 1)])).toEqual([
    'writes fail',
    'clients, 4 ms',
    'writes fail',
  ]);
});
