import type { Plan } from '../api/chaos_api';
import type { Planned } from '../state/fault_desk.svelte';
import { entryOf, type Draft } from './catalogue';
import { count, duration, plural } from './format';
import { capital, lower, type Tone } from './words';

export interface PlanWords {
  title: string;
  text: string;
  tone: Tone;
  /** It can be ordered. */
  ready: boolean;
}

/** What the plan means for clients. */
export function planWords(planned: Planned, { kind, durationS }: Draft): PlanWords {
  if (planned.state === 'none')
    return {
      title: 'Choose a node',
      text: 'The plan appears here first.',
      tone: 'none',
      ready: false,
    };
  if (planned.state === 'refused')
    return { title: 'Not possible', text: capital(planned.sentence), tone: 'none', ready: false };
  const { guard, forecast, targets } = planned.plan;
  const obstacle = targets.find((target) => target.obstacle !== '')?.obstacle;
  if (guard.verdict === 'refuse' || obstacle)
    return {
      title: 'Not possible now',
      text: `${capital(obstacle ?? guard.reasons.join('; '))}.`,
      tone: 'none',
      ready: false,
    };
  const reverted = `Reverted after ${duration(durationS * 1_000)}.`;
  if (!forecast) {
    const reasons = guard.reasons.map((reason) => `${capital(reason)}.`).join(' ');
    return {
      title: 'Its effect is not known',
      text: `${reasons} ${reverted}`,
      tone: 'risk',
      ready: true,
    };
  }
  const { title, tone } = severity(forecast, kind === 'stop' || kind === 'restart');
  const text = `${effect(forecast)} ${reverted}`;
  if (entryOf(kind).takesDown || kind === 'net.partition')
    return { title, tone, text, ready: true };
  // chaosd plans a slow node as a lost one.
  const worst = `If the node fails because of it: ${lower(text)}`;
  return { title: `At worst, ${lower(title)}`, tone, text: worst, ready: true };
}

function effect(forecast: NonNullable<Plan['forecast']>): string {
  const { quorum_lost: lost, quorum_lost_already: before, lease_lost: leases } = forecast;
  if (lost > 0) {
    return before > 0
      ? `${plural(lost, 'more range')} would lose quorum.`
      : `${count(lost)} of ${plural(forecast.ranges_total, 'range')} would lose quorum.`;
  }
  const moved = leases ? ` ${plural(leases, 'lease moves', 'leases move')} to other nodes.` : '';
  return `Every range keeps its quorum.${moved}`;
}

function severity(
  forecast: NonNullable<Plan['forecast']>,
  drains: boolean,
): { title: string; tone: Tone } {
  const { quorum_lost: lost, ranges_total: total, lease_lost: leases } = forecast;
  if (lost * 2 > total) return { title: 'Almost everything would stop', tone: 'hurt' };
  if (lost > 0) return { title: 'Clients would have errors', tone: 'hurt' };
  if (leases !== 0 && !drains)
    return { title: 'Some writes would fail for a few seconds', tone: 'none' };
  return { title: 'Clients would hardly notice', tone: 'none' };
}
