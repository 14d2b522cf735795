import type { Plan } from '../api/chaos_api';
import { entryOf, type Draft } from './catalogue';
import { duration, list } from './format';
import { capital, stop, type Tone } from './words';

export type Planned =
  | { state: 'none' }
  /** The last plan stays until the next one arrives, so that nothing jumps. */
  | { state: 'ready'; plan: Plan }
  | { state: 'refused'; sentence: string };

export const kChecking = 'checking that the other nodes are live';

/** Returns an answer's note without the assumptions, which the list of conditions shows below it. */
export function noteBeside(note: string, conditions: Plan['conditions'] = []): string {
  const assumed = conditions
    .filter(({ state }) => state === 'assumed')
    .flatMap(({ evidence }) => evidence.split('. '));
  return note
    .split('. ')
    .filter((sentence) => !assumed.includes(sentence))
    .join('. ');
}

export interface PlanWords {
  title: string;
  text: string;
  /** For a menu: without the counts and the duration. */
  brief?: string;
  tone: Tone;
  /** It can be ordered. */
  ready: boolean;
}

/** chaosd's plan. `tables`: those of the user that would be unavailable. */
export function planWords(
  planned: Planned,
  { kind, durationS }: Draft,
  tables: string[],
): PlanWords {
  if (planned.state === 'none')
    return {
      title: 'Choose a node',
      text: 'The plan appears here first.',
      tone: 'none',
      ready: false,
    };
  if (planned.state === 'refused')
    return { title: 'Not possible', text: capital(planned.sentence), tone: 'none', ready: false };
  const { answer, guard, forecast, risks, targets, checking } = planned.plan;
  const obstacle = targets.find((target) => target.obstacle !== '')?.obstacle;
  if (guard.verdict === 'refuse' || obstacle)
    return {
      title: 'Not possible now',
      // An obstacle begins with the name of its target, which keeps its spelling.
      text: `${obstacle ?? capital(guard.reasons.join('; '))}.`,
      tone: 'none',
      ready: false,
    };
  const caveats = (planned.plan.caveats ?? []).map((caveat) => `${stop(caveat)} `).join('');
  const reverted = `${caveats}Reverted after ${duration(durationS * 1_000)}.`;
  if (checking) {
    const expected = forecast ? stop(forecast.sentence) : '';
    const title = capital(kChecking);
    return { title, text: `${expected} ${reverted}`, brief: expected, tone: 'none', ready: true };
  }
  if (!forecast) {
    const reasons = guard.reasons.map((reason) => `${capital(reason)}.`).join(' ');
    return {
      title: 'Its effect is not known',
      text: `${reasons} ${reverted}`,
      brief: reasons,
      tone: 'risk',
      ready: true,
    };
  }
  const loses = forecast.quorum_lost > 0;
  // Only chaosd's yes is one: the counts look safe also while a node is still catching up.
  if (answer !== 'yes' && !loses) {
    const doubts = risks
      .filter((risk) => risk.needs_acceptance !== false)
      .map((risk) => stop(risk.sentence));
    return {
      title: answer === 'no' ? 'Not safe now' : 'Cannot tell whether this is safe',
      text: [...doubts, reverted].join(' '),
      brief: doubts.join(' '),
      tone: 'risk',
      ready: true,
    };
  }
  const lost =
    tables.length > 0 ? `${list(tables, 3)} would be unavailable` : 'Ranges would lose quorum';
  // chaosd plans a slow node as a lost one.
  const worst = entryOf(kind).onlyHinders ? 'At worst: ' : '';
  const harms = risks.filter((risk) => ['other_containers', 'machine'].includes(risk.kind));
  const outcome = forecast.sentence;
  const harmless = worst
    ? entryOf(kind).does.replace(/\.$/, '')
    : 'No table would lose quorum';
  return {
    title: loses ? worst + lost : harmless,
    text: [...[outcome, ...harms.map((one) => one.sentence)].map(stop), reverted].join(' '),
    brief:
      kind === 'net.partition' ? 'All nodes keep running, but the network is partitioned.' : entryOf(kind).does,
    tone: loses ? 'hurt' : 'none',
    ready: true,
  };
}
