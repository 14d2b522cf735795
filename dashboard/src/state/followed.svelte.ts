import type { Range } from '../stream/types';
import { regionsOf, type Region } from '../view/map';
import { membersOf } from '../view/node_state';
import type { Scene } from '../view/scene';
import { looksOf, tellingTable, worstRange, type TableLook } from '../view/tables';
import { writesOf, type Write } from '../view/write';

/** Tracks the table that the map and the lesson follow. The clock alone does not update it. */
export class Followed {
  readonly #scene: () => Scene | null;
  readonly #chosen: () => string | null;

  constructor(scene: () => Scene | null, chosen: () => string | null) {
    this.#scene = scene;
    this.#chosen = chosen;
  }

  readonly snapshot = $derived.by(() => this.#scene()?.snapshot ?? null);
  readonly ranges = $derived.by(() => this.#scene()?.ranges ?? null);
  readonly regions: Region[] = $derived(regionsOf(membersOf(this.snapshot?.nodes ?? [])));
  /** The ids of the nodes as the map shows them, from left to right. */
  readonly order: number[] = $derived(this.regions.flatMap((region) => region.nodes));
  readonly tables: TableLook[] = $derived(this.snapshot ? looksOf(this.snapshot, this.ranges) : []);

  readonly table: TableLook | null = $derived.by(() => {
    const named = (name: string | null) => this.tables.find((one) => one.name === name);
    if (!this.snapshot) return null;
    return named(this.#chosen()) ?? named(tellingTable(this.snapshot, this.ranges)) ?? null;
  });
  readonly range: Range | null = $derived(this.table && worstRange(this.ranges, this.table.name));
  /** The writes that the map draws: one for each side of a partition, or else one. */
  readonly writes: Write[] = $derived.by(() => {
    const { snapshot, ranges, range } = this;
    return snapshot && ranges && range ? writesOf(snapshot, ranges, range, this.order) : [];
  });
}
