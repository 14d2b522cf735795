import type { TableRanges } from '../stream/types';

/** Returns the table with counts that also include a range that begins in another table. */
export function withSharedRange(table: TableRanges): TableRanges {
  const range = table.shared_range;
  if (!range) return table;
  const lost = range.state === 'unavailable';
  const replicas = { ...table.replicas };
  for (const id of range.replicas) replicas[id] = (replicas[id] ?? 0) + 1;
  return {
    ...table,
    ranges: table.ranges + 1,
    underreplicated: table.underreplicated + Number(lost || range.state === 'underreplicated'),
    unavailable: table.unavailable + Number(lost),
    replicas,
  };
}
