import { expect, test } from 'vitest';
import { capital, stop } from '../src/view/words';

test('a sentence begins with a capital, except with the name of a node', () => {
  expect(capital('draining')).toBe('Draining');
  expect(capital('n5 reports it not live')).toBe('n5 reports it not live');
});

test("chaosd's sentences lose its ids and the names of its fields", () => {
  expect(stop('n2 has an active fault: f-6b3b-1 (kill)')).toBe('n2 has an active fault (kill).');
  expect(stop('f-6b3b-12 failed: jitter_ms is above latency_ms in bank.order_lines')).toBe(
    'A fault failed: jitter is above delay in bank.order_lines.',
  );
});
