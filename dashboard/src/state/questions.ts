// The questions that the page keeps asking the daemons while their answers are shown.
import type { Outcome } from '../api/call';
import type { FaultOrder } from '../api/chaos_api';
import type { Impact, ImpactQuestion, Overview } from '../api/exporter_api';
import type { Planned } from '../view/plan';
import type { Controls } from './controls.svelte';
import type { Present } from './present';
import { Watch } from './watch.svelte';

const kAgainMs = 3_000;
const kSoonMs = 300;

/** Watches chaosd's plan for an order. An order that has failed voids the plan. */
export function watchPlan(
  desk: Present & { controls: Controls | null },
  order: () => FaultOrder | null,
): Watch<unknown, Planned> {
  const question = () =>
    desk.whyNoFaults ? null : order() && [order(), desk.controls?.failuresCount];
  return new Watch<unknown, Planned>(question, async (_, last) => {
    const asked = order();
    const outcome = asked && (await desk.controls?.api.plan(asked, false));
    if (!outcome?.ok)
      return [outcome ? { state: 'refused', sentence: outcome.sentence } : null, kAgainMs];
    const { checking } = outcome.value;
    // An answer stays while it is checked again, so that nothing jumps.
    const stays = checking && last?.state === 'ready' && !last.plan.checking;
    return [stays ? last : { state: 'ready', plan: outcome.value }, checking ? kSoonMs : kAgainMs];
  });
}

/** `checking`: there is only the forecast yet, and the answer may still become yes. */
type Forecast = Outcome<Impact> & { checking: boolean; impact: Impact | null };

/** Watches what would happen without some nodes. A question with a `round` is answered only once. */
export function watchImpact(
  { exporter }: Present,
  question: () => (ImpactQuestion & { round?: number }) | null,
): Watch<ImpactQuestion & { round?: number }, Forecast> {
  return new Watch(question, async (asked, last: Forecast | null) => {
    // A yes takes seconds, so the first answer is not waited for: it has the forecast.
    const outcome = await exporter.impact(asked, last !== null && !asked.forecast);
    const impact = outcome.ok ? outcome.value : null;
    const checking = !last && impact?.pending === true && impact.answer === 'cannot_tell';
    return [{ ...outcome, impact, checking }, checking ? 0 : asked.round ? null : kAgainMs];
  });
}

/** Watches the exporter's overview. One from before the cluster's last change is never shown. */
export function watchOverview(desk: Present): Watch<string, Outcome<Overview>> {
  let [situation, changedAt] = ['', 0];
  return new Watch(
    () => desk.situation,
    async (asked) => {
      const { timestamp = 0, verdict } = desk.cluster.snapshot ?? {};
      if (asked !== situation)
        [changedAt, situation] = [situation ? timestamp : (verdict?.since_ms ?? 0), asked];
      const outcome = await desk.exporter.overview();
      return outcome.ok && outcome.value.at_ms < changedAt ? [null, kSoonMs] : [outcome, kAgainMs];
    },
  );
}
