import { SvelteMap } from 'svelte/reactivity';
import { requiredPlan, type FaultOrder, type Plan } from '../api/chaos_api';
import type { ExporterApi } from '../api/exporter_api';
import type { Snapshot } from '../stream/types';
import { duration, list } from '../view/format';
import { leaveDeadOf } from '../view/leave_dead';
import { switchOf, type Switch } from '../view/node_switch';
import type { FaultDesk } from './fault_desk.svelte';

/** After an order, the button rests at least so long, so that a second press does not undo it. */
const kRestMs = 1_000;
/** The stream must show the effect of an order within this time. */
const kEffectMs = 30_000;

/** What the buttons need of the desk. */
interface Parts {
  faults: FaultDesk;
  exporter: ExporterApi;
  cluster: { snapshot: Snapshot | null };
  isOld: boolean;
  whyNoFaults: string | null;
}

/** Stops and starts single nodes, and remembers the orders that the stream does not show yet. */
export class NodeSwitches {
  readonly #desk: Parts;
  readonly #pending = new SvelteMap<number, Switch['word']>();
  /** Stops are ordered one after the other, so that each plan counts the stops before it. */
  #lastStop = Promise.resolve(false);

  constructor(desk: Parts) {
    this.#desk = desk;
  }

  /** Returns the button of a node, or null if the node is not known. */
  of(id: number): Switch | null {
    const seen = this.#seen(id);
    const word = this.#pending.get(id);
    if (!seen || word) return seen && { ...seen, word: word ?? seen.word };
    const { faults, whyNoFaults, isOld } = this.#desk;
    // The emergency stop prevents new faults, but no start.
    const refusal =
      seen.word === 'Stop'
        ? (whyNoFaults ?? faults.whyUnsupported('stop'))
        : isOld && 'The web UI has no current data.';
    return { ...seen, obstacle: refusal || seen.obstacle };
  }

  /** Does what the node's button says, or tells why that is not possible. */
  async press(id: number): Promise<void> {
    const { faults } = this.#desk;
    const { word, obstacle, target = '' } = this.of(id) ?? {};
    if (word !== 'Stop' && word !== 'Start') return;
    if (obstacle) return faults.fail(obstacle);
    faults.error = null;
    this.#pending.set(id, word === 'Stop' ? 'Checking' : 'Starting');
    const isOrdered = await (word === 'Stop'
      ? (this.#lastStop = this.#lastStop.then(() => this.#stop(id)))
      : faults.order(`Start n${id}`, () => faults.api.startTarget(target)));
    if (isOrdered && word === 'Stop') this.#pending.set(id, 'Stopping');
    if (isOrdered && !(await this.#changesFrom(word, id)))
      faults.fail(
        `${word} n${id} has had no effect after ${duration(kEffectMs)}. Check the logs of chaosd and of the node`,
      );
    this.#pending.delete(id);
  }

  #seen(id: number): Switch | null {
    const { snapshot } = this.#desk.cluster;
    const node = snapshot?.nodes.find((one) => one.node_id === id);
    return snapshot && node ? switchOf(node, snapshot) : null;
  }

  async #changesFrom(word: Switch['word'], id: number): Promise<boolean> {
    for (let waited = 0; waited < kEffectMs; waited += kRestMs) {
      await new Promise((rested) => setTimeout(rested, kRestMs));
      if (this.#seen(id)?.word !== word) return true;
    }
    return false;
  }

  /** Orders a stop. If it is not safe, asks first, even where chaosd's guard would not. */
  async #stop(id: number): Promise<boolean> {
    const { faults, cluster } = this.#desk;
    if (!cluster.snapshot) return false;
    const title = `Stop n${id}`;
    const { durationS } = leaveDeadOf(cluster.snapshot, [id], faults.capabilities?.max_duration_s);
    const order: FaultOrder = { kind: 'stop', node_id: id, duration_s: durationS };
    const ends = `n${id} starts again when you press Start, or after ${duration(durationS * 1_000)}`;
    const planned = await faults.api.plan(
      order,
      (faults.capabilities?.guard ?? 'enforce') !== 'enforce',
    );
    if (!planned.ok) return this.#refuse(title, planned.sentence);
    const { guard, answer, checking, plan_hash: hash } = planned.value;
    if (guard.verdict === 'refuse') return this.#refuse(title, guard.reasons.join('; '));
    // The guard ends a check that is under way, and refuses the order if that finds a risk.
    const isSafe = checking ? guard.mode === 'enforce' : answer === 'yes';
    let risk = isSafe ? null : { hash, reasons: await this.#forecast(id, planned.value) };
    while (!risk || (await faults.confirm(title, [...risk.reasons, ends]))) {
      const outcome = await faults.api.inject(risk ? { ...order, accept_plan: risk.hash } : order);
      if (outcome.ok) return true;
      risk = requiredPlan(outcome.body);
      if (risk) continue;
      faults.failOrder(title, outcome);
      break;
    }
    return false;
  }

  /** Returns the risks of a plan, after the tables that it would stop. */
  async #forecast(id: number, { risks }: Plan): Promise<string[]> {
    const stopping = this.#desk.cluster.snapshot?.nodes
      .map((node) => node.node_id)
      .filter((one) => this.of(one)?.word === 'Stopping');
    const nodes = [id, ...(stopping ?? [])];
    const impact = await this.#desk.exporter.impact({ nodes, forecast: true }, false);
    const tables = impact.ok ? impact.value.tables : [];
    return [
      ...(tables.length > 0 ? [`These tables would be unavailable: ${list(tables, 8)}`] : []),
      ...risks.filter((one) => one.needs_acceptance !== false).map((one) => one.sentence),
    ];
  }

  #refuse(title: string, why: string): false {
    this.#desk.faults.fail(`${title} failed: ${why}`);
    return false;
  }
}
