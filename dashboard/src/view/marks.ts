import type { Impact } from '../api/exporter_api';
import { list } from './format';

/** The ranges that would lose their quorum if what is being planned happened: id → table. */
export type Marks = ReadonlyMap<number, string>;

export const kNoMarks: Marks = new Map();

/** Those that the exporter names: of very many, only the first. */
export function marksOf(impact: Impact): Marks {
  const lost = impact.ranges.filter((range) => range.loses === 'quorum');
  return new Map(lost.map(({ range_id: id, table = 'system' }) => [id, table]));
}

/** How many marks each table has, or each of whatever `nameOf` makes of a table. */
export function countByTable(marks: Marks, nameOf = (table: string) => table): Map<string, number> {
  const counts = new Map<string, number>();
  for (const table of marks.values())
    counts.set(nameOf(table), (counts.get(nameOf(table)) ?? 0) + 1);
  return counts;
}

/**
 * "Marked in the grid: 4 of bank.accounts and 2 of system."; with many tables, the databases. Empty unless the
 * marks are all of the `lost` ranges that the forecast counts.
 */
export function marksSentence(marks: Marks, lost: number | null | undefined): string {
  if (marks.size === 0 || marks.size !== lost) return '';
  const tables = countByTable(marks);
  const few = tables.size > 4 ? countByTable(marks, (table) => table.replace(/\..*/, '')) : tables;
  const names = [...few]
    .sort((a, b) => b[1] - a[1])
    .map(([name, amount]) => `${amount} of ${name}`);
  return `Marked in the grid: ${list(names)}.`;
}
