import { SvelteMap } from 'svelte/reactivity';
import type { FaultOrder, Plan } from '../api/chaos_api';
import { duration, list } from '../view/format';
import { leaveDeadOf } from '../view/leave_dead';
import { switchOf, type Switch } from '../view/node_switch';
import { wouldOrMay } from '../view/plan';
import type { Controls } from './controls.svelte';
import type { Present } from './present';

/** After an order, the button rests at least so long, so that a second press does not undo it. */
const kRestMs = 1_000;
/** The stream must show the effect of an order within this time. */
const kEffectMs = 30_000;

/** Stops and starts single nodes, and remembers the orders that the stream does not show yet. */
export class NodeSwitches {
  readonly #desk: Present;
  readonly #controls: Controls;
  readonly #pending = new SvelteMap<number, Switch['word']>();
  /** Stops are ordered one after the other, so that each plan counts the stops before it. */
  #lastStop = Promise.resolve(false);

  constructor(desk: Present, controls: Controls) {
    this.#controls = controls;
    this.#desk = desk;
  }

  /** Returns the button of a node, or null if the node is not known. */
  of(id: number): Switch | null {
    const seen = this.#seen(id);
    const word = this.#pending.get(id);
    if (!seen || word) return seen && { ...seen, word: word ?? seen.word };
    const { chaosd, whyNoFaults, cluster } = this.#desk;
    // The emergency stop prevents new faults, but no start.
    const refusal =
      seen.word === 'Stop'
        ? (whyNoFaults ?? chaosd.whyUnsupported('stop'))
        : cluster.stale && 'The web UI has no current data.';
    return { ...seen, obstacle: refusal || seen.obstacle };
  }

  /** Does what the node's button says, or tells why that is not possible. */
  async press(id: number): Promise<void> {
    const controls = this.#controls;
    const { word, obstacle, target = '' } = this.of(id) ?? {};
    if (word !== 'Stop' && word !== 'Start') return;
    if (obstacle) return void controls.fail(obstacle);
    controls.error = null;
    this.#pending.set(id, word === 'Stop' ? 'Checking' : 'Starting');
    const isOrdered = await (word === 'Stop'
      ? (this.#lastStop = this.#lastStop.then(() => this.#stop(id)))
      : controls.order(`Start n${id}`, () => controls.api.startTarget(target)));
    if (isOrdered && word === 'Stop') this.#pending.set(id, 'Stopping');
    if (isOrdered && !(await this.#changesFrom(word, id)))
      controls.fail(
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
    const [{ chaosd, cluster }, controls] = [this.#desk, this.#controls];
    if (!cluster.snapshot) return false;
    const title = `Stop n${id}`;
    const { durationS } = leaveDeadOf(cluster.snapshot, [id], chaosd.maxDurationS);
    const order: FaultOrder = { kind: 'stop', node_id: id, duration_s: durationS };
    const ends = `n${id} starts again when you press Start, or after ${duration(durationS * 1_000)}`;
    const planned = await controls.api.plan(
      order,
      (chaosd.capabilities?.guard ?? 'enforce') !== 'enforce',
    );
    if (!planned.ok) return controls.fail(`${title} failed: ${planned.sentence}`);
    const { guard, answer, checking } = planned.value;
    if (guard.verdict === 'refuse')
      return controls.fail(`${title} failed: ${guard.reasons.join('; ')}`);
    return controls.inject(title, order, planned.value, {
      asks: checking ? guard.mode !== 'enforce' : answer !== 'yes',
      describe: async (plan) => [...(await this.#forecast(id, plan)), ends],
    });
  }

  /** Returns the risks of a plan, after the tables that it would stop. */
  async #forecast(id: number, { risks, answer }: Plan): Promise<string[]> {
    if (answer === 'yes') return [`It is safe to stop n${id} now`];
    const stopping = this.#desk.cluster.snapshot?.nodes
      .map((node) => node.node_id)
      .filter((one) => this.of(one)?.word === 'Stopping');
    const nodes = [id, ...(stopping ?? [])];
    const impact = await this.#desk.exporter.impact({ nodes, forecast: true }, false);
    const tables = impact.ok ? impact.value.tables : [];
    const would = impact.ok && wouldOrMay(impact.value);
    return [
      ...(tables.length > 0 ? [`These tables ${would} be unavailable: ${list(tables, 8)}`] : []),
      ...risks.filter((one) => one.needs_acceptance !== false).map((one) => one.sentence),
    ];
  }
}
