import type { Range } from '../stream/types';
import { regionsOf, type Region } from '../view/map';
import type { Marks } from '../view/marks';
import { membersOf } from '../view/node_state';
import type { Scene } from '../view/scene';
import { squaresOf, type Squares } from '../view/squares';
import { looksOf, tellingTable, unavailableOf, worstRange, type TableLook } from '../view/tables';
import { writesOf, type Write } from '../view/write';

type Parts = { scene: Scene | null; follow: string | null; marked: Marks };

/** Tracks the table that the map and the lesson follow. The clock alone does not update it. */
export class Followed {
  readonly #desk: Parts;

  constructor(desk: Parts) {
    this.#desk = desk;
  }

  readonly snapshot = $derived.by(() => this.#desk.scene?.snapshot ?? null);
  readonly ranges = $derived.by(() => this.#desk.scene?.ranges ?? null);
  readonly regions: Region[] = $derived(regionsOf(membersOf(this.snapshot?.nodes ?? [])));
  /** The ids of the nodes as the map shows them, from left to right. */
  readonly order: number[] = $derived(this.regions.flatMap((region) => region.nodes));
  readonly tables: TableLook[] = $derived(this.snapshot ? looksOf(this.snapshot, this.ranges) : []);
  readonly unavailable = $derived(this.snapshot && unavailableOf(this.tables, this.snapshot));
  /** The list of tables has more to say than how much is measured, and so comes first. */
  readonly hasTableNews: boolean = $derived.by(() => {
    const checks = this.snapshot?.table_checks;
    return Boolean(this.unavailable || checks?.problem || checks?.disagreement);
  });

  /** The tables that can be followed: `tables`, and the chosen one even if it is the probe's. */
  readonly choices: TableLook[] = $derived.by(() => {
    const { snapshot, ranges, tables } = this;
    const isChosen = ({ name }: { name: string }) => name === this.#desk.follow;
    if (!snapshot || !ranges || tables.some(isChosen)) return tables;
    return [...tables, ...looksOf(snapshot, ranges, ranges.tables.filter(isChosen))];
  });
  readonly table: TableLook | null = $derived.by(() => {
    const named = (name: string | null) => this.choices.find((one) => one.name === name);
    if (!this.snapshot) return null;
    return named(this.#desk.follow) ?? named(tellingTable(this.snapshot, this.ranges)) ?? null;
  });
  readonly range: Range | null = $derived(this.table && worstRange(this.ranges, this.table.name));
  /** The writes that the map draws: one for each side of a partition, or else one. */
  readonly writes: Write[] = $derived.by(() => {
    const { snapshot, ranges, range } = this;
    return snapshot && ranges && range ? writesOf(snapshot, ranges, range, this.order) : [];
  });
  readonly squares: Squares | null = $derived.by(() => {
    const { snapshot, ranges, range } = this;
    const leaseholders = this.writes.map((write) => write.leaseholder);
    return (
      snapshot && squaresOf(snapshot, ranges, { range, leaseholders, marked: this.#desk.marked })
    );
  });
}
