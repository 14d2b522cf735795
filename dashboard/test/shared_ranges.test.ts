import { expect, test } from 'vitest';
import { applyRanges } from '../src/stream/merge';
import type { Range, Ranges, RangesFrame, TableRanges } from '../src/stream/types';
import { countsOf, gridOf } from '../src/view/grid';
import { looksOf, tablesIn, worstRange } from '../src/view/tables';
import { five } from './map_scenes';

const range: Range = {
  id: 7,
  table: 'system',
  replicas: [4],
  leaseholder: null,
  state: 'unavailable',
};
const table = (name: string, count: number): TableRanges => {
  return {
    name,
    ranges: count,
    underreplicated: count,
    unavailable: count,
    replicas: {},
    leases: null,
  };
};
const ranges: Ranges = {
  total: 1,
  read_at_ms: 1,
  leases_read_at_ms: null,
  reason: '',
  tables: [table('system', 1), { ...table('shop.small', 0), shared_range: range }],
  ranges: [range],
};

test('a table in the range of another is on the map, in the state of that range', () => {
  expect(looksOf(five(), ranges)).toMatchObject([{ name: 'shop.small', state: 'unavailable' }]);
  expect(worstRange(ranges, 'shop.small')).toMatchObject({ id: 7, table: 'shop.small' });
  expect(worstRange({ ...ranges, ranges: [] }, 'shop.small')?.id).toBe(7);
  expect(countsOf(five(), ranges)[1]?.[1][0]).toBe('1');
});

test('the grid draws a shared range once, and names all its tables', () => {
  const grid = gridOf(five(), ranges, [], 100, new Map());
  expect([grid.tables.length, grid.columns]).toEqual([1, 1]);
  expect(tablesIn(ranges, range)).toEqual(['system', 'shop.small']);
});

test('a table keeps its shared range beside a dropped table of the same name', () => {
  const tables = [table('shop.small', 1), ...ranges.tables];
  const frame = { whole: true, ranges: { ...ranges, tables } } as RangesFrame;
  expect(applyRanges(null, frame)?.tables[0]?.shared_range).toEqual(range);
});
