import type { FaultOrder } from '../api/chaos_api';
import type { ExporterApi } from '../api/exporter_api';
import type { Fault } from '../stream/types';
import { pageOf, type Action, type Page } from '../view/lesson';
import type { Place } from '../view/places';
import { votersOf, worstRange } from '../view/tables';
import { isOpen } from '../view/words';
import type { FaultDesk } from './fault_desk.svelte';
import type { Followed } from './followed.svelte';

/** Gives time to read. A node that is down longer counts as dead, and its replicas are replaced. */
const kFaultS = 300;
const kWaitMsMax = 120_000;
const kEndTriesMax = 5;
const kLookEveryMs = 200;

interface Parts {
  faults: FaultDesk;
  exporter: ExporterApi;
  followed: Followed;
  follow: (table: string | null) => void;
}

/**
 * Runs the five-step lesson for a first visit. Each step picks its nodes and tables from the
 * current placement. On a cluster that is not simulated, each fault shows its plan and asks first.
 */
export class Lesson {
  readonly #parts: Parts;
  step = $state.raw(0);
  #hit = $state.raw<number[]>([]);
  #subject = $state.raw<string | null>(null);
  #busy = $state.raw<string | null>(null);
  problem = $state.raw<string | null>(null);
  /** Counts how often the lesson was left, so that work from an earlier visit knows to stop. */
  #visit = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  readonly #open: Fault[] = $derived.by(
    () => this.#parts.followed.snapshot?.faults.filter(isOpen) ?? [],
  );
  readonly #own: Fault[] = $derived(
    this.#open.filter((one) => this.#hit.includes(one.node_id ?? 0)),
  );
  readonly #isWhole: boolean = $derived.by(() => {
    const { snapshot } = this.#parts.followed;
    return this.#open.length === 0 && snapshot?.verdict.state === 'available';
  });

  /** What the lesson wants under the nodes: a write's path or the rebuilding. null: no wish. */
  readonly picture: 'path' | 'bar' | null = $derived(this.step > 0 ? 'path' : null);

  readonly page: Page = $derived.by(() => {
    const { followed, faults } = this.#parts;
    const { snapshot, table, tables, writes } = followed;
    if (this.#busy !== null)
      return { text: this.#busy, watch: 'the map.', button: 'Wait a moment…', action: null };
    const facts = {
      hit: this.#hit,
      subject: this.step > 0 ? this.#subject : null,
      isOver: this.#own.length < this.#hit.length,
      isWhole: this.#isWhole,
      canCut: faults.supports('net.partition'),
    };
    return pageOf(this.step, snapshot && table && { snapshot, table, tables, writes, ...facts });
  });

  async act(action: Action): Promise<void> {
    const { followed, follow } = this.#parts;
    this.problem = null;
    if (action.does === 'finish' || action.does === 'restart') return this.leave();
    if (action.does === 'return') return follow(this.#subject);
    this.#follow(followed.table?.name ?? null);
    if (action.does === 'kill') {
      const place = { name: `n${action.node}`, nodes: [action.node] };
      return this.#order(`Kill ${place.name}`, place, { kind: 'kill' }, this.step + 1);
    }
    this.step = action.does === 'heal' ? 4 : 3;
    this.#undo();
    if (action.does === 'cut') await this.#cut();
  }

  /** Ends the lesson's faults and goes back to the first step. */
  leave(): void {
    this.#undo();
    this.#follow(null);
    this.#visit += 1;
    this.step = 0;
    this.#busy = this.problem = null;
  }

  #follow(table: string | null): void {
    this.#subject = table;
    this.#parts.follow(table);
  }

  #undo(): void {
    for (const fault of this.#own) void this.#end(fault);
    this.#hit = [];
  }

  /** Ends a fault. The next step waits for that, so a failed request is sent again. */
  async #end(fault: Fault): Promise<void> {
    for (let tries = 0; tries < kEndTriesMax; tries += 1) {
      if (await this.#parts.faults.undo(fault)) return;
      await new Promise((resolve) => setTimeout(resolve, kLookEveryMs * 2 ** tries));
    }
  }

  async #cut(): Promise<void> {
    const visit = this.#visit;
    const text = 'First all nodes run again and catch up. Then the network is cut.';
    if (!(await this.#until(text, () => this.#isWhole))) return;
    this.#busy = text;
    const place = await this.#pickCut();
    if (visit !== this.#visit) return;
    if (!place) {
      this.#busy = null;
      this.problem = 'No part of this cluster can be cut off while a table goes on in the rest.';
      return;
    }
    const peers = this.#parts.followed.order.filter((id) => !place.nodes.includes(id));
    await this.#order(`Cut off ${place.name}`, place, { kind: 'net.partition', peers }, 3);
  }

  /**
   * Picks what to cut off: the smallest region, or else a node, with a replica of a table that the
   * exporter predicts will stay available without it. Prefers the followed table.
   */
  async #pickCut(): Promise<Place | null> {
    const { followed, exporter } = this.#parts;
    const places: Place[] = [
      ...followed.regions
        .filter(({ nodes }) => nodes.length < followed.order.length)
        .sort((a, b) => a.nodes.length - b.nodes.length)
        .map(({ name, nodes }) => ({ name: `region ${name}`, nodes })),
      ...(followed.writes[0]?.voters ?? []).map((id) => ({ name: `n${id}`, nodes: [id] })),
    ];
    for (const place of places) {
      const outcome = await exporter.impact({ nodes: place.nodes, from: [], forecast: true });
      if (!outcome.ok || outcome.value.system_ranges?.includes('liveness')) continue;
      const table = [followed.table, ...followed.tables].find((one) => {
        const range = one && worstRange(followed.ranges, one.name);
        const isThere = range && votersOf(range).some((id) => place.nodes.includes(id));
        return isThere && !outcome.value.tables.includes(range.table);
      });
      if (!table) continue;
      this.#follow(table.name);
      return place;
    }
    return null;
  }

  async #order(
    title: string,
    { nodes }: Place,
    fault: Pick<FaultOrder, 'kind'> & { peers?: number[] },
    step: number,
  ): Promise<void> {
    const { faults, followed } = this.#parts;
    const visit = this.#visit;
    const order: FaultOrder = {
      ...fault,
      select: { node_ids: nodes, mode: 'all' },
      duration_s: Math.min(kFaultS, faults.capabilities?.max_duration_s ?? kFaultS),
    };
    const isWanted = () => visit === this.#visit;
    const asks = followed.snapshot?.cluster.simulated !== true;
    // The plan can take some seconds: it waits for nodes that have just returned.
    const planning = (this.#busy ??= `${title}: first its effect is worked out.`);
    await faults.planAndInject(title, order, { asks, isWanted }, () => {
      if (!isWanted()) return;
      this.step = step;
      this.#hit = [...this.#hit, ...nodes];
      void this.#until(`${title}…`, () => this.#own.length >= this.#hit.length);
    });
    if (isWanted() && this.#busy === planning) this.#busy = null;
  }

  /** Shows `text` until `isDone`. Returns false if that takes too long or the lesson is left. */
  async #until(text: string, isDone: () => boolean): Promise<boolean> {
    const visit = this.#visit;
    this.#busy = text;
    for (let waited = 0; !isDone() && waited < kWaitMsMax; waited += kLookEveryMs) {
      await new Promise((resolve) => setTimeout(resolve, kLookEveryMs));
      if (visit !== this.#visit) return false;
    }
    this.#busy = null;
    if (!isDone())
      this.problem = 'The cluster did not get there within two minutes. Try “Heal everything”.';
    return isDone();
  }
}
