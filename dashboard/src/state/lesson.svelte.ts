import { untrack } from 'svelte';
import { duration, nodeNames } from '../view/format';
import { awaitedBy, invitationOf, lastOfQuorum, pageOf } from '../view/lesson';
import { placeToCut, weakestOf } from '../view/lesson';
import { clientsToRead } from '../view/lesson_cap';
import type { Action, Injection, Page, Seen } from '../view/lesson_page';
import { advance, isCut, isTaught, kStep, kSteps } from '../view/lesson_state';
import { stateAfter, type State } from '../view/lesson_state';
import { membersOf } from '../view/node_state';
import { switchOf } from '../view/node_switch';
import { awaitsRemoval } from '../view/operate';
import { kCounterTable, votersOf, worstRange } from '../view/tables';
import { tripOf, type Trip } from '../view/trip';
import { isOpen } from '../view/words';
import type { Controls } from './controls.svelte';
import { CutClients, type Parts } from './cut_clients.svelte';
import type { NodeSwitches } from './node_switches.svelte';
import { watchPlan } from './questions';
import { SharedStep } from './shared_step.svelte';
import { repeat } from './watch.svelte';

type Desk = Parts & { controls: Controls | null; switches: NodeSwitches | null };

const kReadEveryMs = 1_000;
const kUnknown = 'its effect is not known';

/**
 * Runs the lesson. Its state follows from chaosd's record and the exporter's data, so every browser
 * has the same. A click that injects a fault first changes that record, which only one of several
 * clicks can do. A fault asks first if its plan has a risk, or if the cluster is not simulated.
 */
export class Lesson {
  readonly #desk: Desk;
  readonly shared = new SharedStep();
  /** They also serve a partition that the lesson has not made. */
  readonly clients: CutClients;
  /** The plan of the fault that the button offers. */
  readonly plans: ReturnType<typeof watchPlan>;
  /** A click is being carried out. */
  #isActing = $state.raw(false);
  /** Nodes return one by one. Until all have, the text stays that of the click. */
  #heldText = $state.raw<string[] | null>(null);

  constructor(desk: Desk) {
    this.#desk = desk;
    this.plans = watchPlan(desk, () =>
      this.#offered?.action?.does === 'inject' ? this.#offered.action.order : null,
    );
    this.clients = new CutClients(desk);
  }

  /** chaosd and the recorder have answered or failed. Until then, any state would be a guess. */
  readonly isKnown: boolean = $derived.by(
    () => !!(this.shared.record ?? this.shared.failure) && this.#desk.recorded.isRead,
  );
  readonly changedAtMs: number = $derived.by(() => this.shared.record?.changed_at_ms ?? 0);
  /** The state after all that has happened. The map chooses its table by it. */
  readonly #told: State = $derived.by(() => {
    const [{ record }, { followed, recorded }] = [this.shared, this.#desk];
    const faults = [...recorded.history.faults.values()];
    return record && followed.snapshot ? stateAfter(record, faults, followed.snapshot) : 'start';
  });
  /** The same with what is seen of that table now. */
  readonly state: State = $derived.by(() => {
    const seen = this.#seen;
    if (!seen) return this.#told;
    const { down, write, added, snapshot } = seen;
    const hasQuorum = !write || lastOfQuorum(seen).length > 0;
    const isSplit = snapshot.faults.some((one) => isCut(one) && isOpen(one));
    const [isDown, isWritten] = [down.length > 0, added !== undefined];
    return advance(this.#told, { is: 'seen', isDown, hasQuorum, isSplit, isWritten });
  });
  /** One of `kStep`. What is seen never changes the chapter. */
  readonly step: number = $derived(kSteps[this.#told]);
  /** The reader's own guess, which ends with its partition. */
  guess: string | undefined = $derived.by(() => void this.clients.sinceMs);
  readonly hasBegun: boolean = $derived(this.step !== kStep.none && this.step !== kStep.finished);
  /** The chapter is about a node that is down, and so needs the time axis. */
  readonly showsTime: boolean = $derived(this.step === kStep.lose || this.step === kStep.rebuild);
  readonly showsCounter: boolean = $derived(this.hasBegun && !this.showsTime);
  readonly hasCut: boolean = $derived(this.#told === 'cut');
  readonly showsRebuild: boolean = $derived(this.step === kStep.rebuild);
  readonly #down: number[] = $derived.by(() => {
    const { snapshot } = this.#desk.followed;
    return membersOf(snapshot?.nodes ?? [])
      .filter(
        (node) => snapshot && !awaitsRemoval(node) && switchOf(node, snapshot).word === 'Start',
      )
      .map((node) => node.node_id);
  });

  /** The table that the map follows in the open chapter, or in a partition; null: any. */
  readonly followedTable: string | null = $derived.by(() => {
    const { followed, teaches, view } = this.#desk;
    const counts = this.clients.cut || (teaches && this.showsCounter);
    if (counts && this.clients.voters.length > 0) return kCounterTable;
    if (!teaches || this.#down.length === 0) return null;
    const names = followed.tables.map(({ name }) => name);
    const chosen = names.filter((name) => name === view.follow);
    return weakestOf([...chosen, ...names], followed.ranges, this.#down);
  });

  readonly #seen: Seen | null = $derived.by(() => {
    const { followed, chaosd, recorded } = this.#desk;
    const { snapshot, ranges, regions, writes } = followed;
    if (!snapshot) return null;
    const { counter, cut, results, isRefused, voters } = this.clients;
    const [down, [write], sinceMs] = [this.#down, writes, this.changedAtMs];
    const holders = voters.length > 0 ? voters : (write?.voters ?? []);
    const { incidents, faults } = recorded.history;
    const taught = [...faults.values()].filter(isTaught);
    return {
      story: [...incidents.values()].flatMap(({ story }) => story),
      brokenAtMs: Math.max(0, ...taught.map((one) => one.created_at_ms)),
      ...{ snapshot, down, write, cut, results, guess: this.guess, maxS: chaosd.maxDurationS },
      place: chaosd.supports('net.partition')
        ? placeToCut(regions, holders, ranges?.ranges ?? [])
        : undefined,
      counter: isRefused || counter?.problem ? null : counter,
      added: counter?.results.findLast((one) => one.action === 'add' && one.sent_at_ms >= sinceMs),
    };
  });

  /** The last write to the counter in this chapter. */
  readonly added = $derived(this.#seen?.added);

  readonly #offered: Page | null = $derived(this.#seen && pageOf(this.state, this.#seen));
  /** What the open chapter says; null if none is open. Its button waits until the cluster is ready. */
  readonly page: Page | null = $derived.by(() => {
    const [seen, page] = [this.#seen, this.#offered];
    if (!page || !seen) return null;
    const text = this.#heldText ?? page.text;
    if (this.#isActing || seen.snapshot.faults.some(({ state }) => /queued|injecting/.test(state)))
      return { ...page, text, button: 'Wait a moment…', action: null, skip: undefined };
    const waits =
      page.action?.does === 'inject' && awaitedBy(page.action, this.plans.value, seen.snapshot);
    return waits ? { ...page, action: null, waits } : page;
  });

  /** The picture of the counter, in the chapters that have one. */
  readonly trip: Trip | null = $derived.by(() => {
    const { followed, teaches } = this.#desk;
    const isShown = teaches && this.showsCounter && followed.table?.name === kCounterTable;
    return isShown && this.#seen ? tripOf(this.#seen, followed.writes) : null;
  });

  /** Invites on the first screen. In a partition, the judge's sentence would give the answer away. */
  readonly banner: { title?: string; text: string } | null = $derived.by(() => {
    const { snapshot, order, tables, ranges } = this.#desk.followed;
    const { headline, partition } = snapshot?.judgement ?? {};
    if (this.isKnown && !this.hasBegun && headline?.code === 'all_well' && !headline.unsure) {
      const ownRanges = tables.map(({ name }) => worstRange(ranges, name));
      return invitationOf(
        order.length,
        ownRanges.map((range) => (range ? votersOf(range).length : 0)),
      );
    }
    if (this.step !== kStep.cut || !partition || headline?.text !== partition.sentence) return null;
    return {
      text: `${nodeNames(partition.sides.at(-1)?.nodes ?? [])} cannot reach the other nodes.`,
    };
  });

  /** Follows chaosd's record until the returned function is called. */
  poll(): () => void {
    return repeat(() => this.shared.take(this.#desk.chaosd.api.lesson()).then(() => kReadEveryMs));
  }

  /** Has both clients read after healing. Call it in an effect. */
  observe(): void {
    const [seen, { controls }] = [this.#seen, this.#desk];
    if (!seen || !controls || this.state !== 'healed' || this.clients.problem) return;
    for (const { node } of clientsToRead(seen))
      void untrack(() => this.clients.press(controls, node, 'read'));
  }

  async act(controls: Controls, action: Action): Promise<void> {
    if (action.does === 'press') return this.clients.press(controls, action.node, action.action);
    if (this.#isActing || !this.shared.record) return;
    controls.error = null;
    if (action.does === 'open') return void (await this.shared.move(controls, action.step));
    this.#isActing = true;
    if (action.does === 'start') this.#heldText = this.#offered?.text ?? null;
    if (action.does === 'inject') await this.#inject(controls, action);
    if ('faults' in action) await controls.undo(...action.faults);
    if ('nodes' in action && !controls.error)
      await Promise.all(action.nodes.map((id) => this.#desk.switches?.press(id)));
    if (action.does === 'finish' && !controls.error)
      await this.shared.move(controls, kStep.finished);
    [this.#isActing, this.#heldText] = [false, null];
  }

  /** Opens the chapter of a fault, and only then injects it. */
  async #inject(controls: Controls, { title, step, order }: Injection): Promise<void> {
    const planned = this.plans.value;
    if (!order || planned?.state !== 'ready') return;
    if (!(await this.shared.move(controls, step, order.duration_s))) return;
    const end = `reverted after ${duration(order.duration_s * 1_000)}`;
    await controls.inject(title, order, planned.plan, {
      asks: this.#seen?.snapshot.cluster.simulated !== true,
      describe: ({ forecast, guard }) => [forecast?.sentence ?? kUnknown, ...guard.reasons, end],
    });
  }
}
