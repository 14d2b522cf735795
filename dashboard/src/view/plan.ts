import type { Plan } from '../api/chaos_api';
import { entryOf, type Draft } from './catalogue';
import { duration, list } from './format';
import { capital, stop, type Tone } from './words';

export type Planned =
  | { state: 'none' | 'planning' }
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

/** Says why chaosd refuses a plan; empty if it does not. An obstacle begins with its target's name. */
export function obstacleOf({ targets, guard }: Plan): string {
  const obstacle = targets.find((target) => target.obstacle)?.obstacle;
  return obstacle ?? (guard.verdict === 'refuse' ? capital(guard.reasons.join('; ')) : '');
}

/** Returns "may" if a forecast's loss of quorum rests on a precaution, and otherwise "would". */
export function wouldOrMay(counts: { quorum_lost: number | null; quorum_lost_min?: number }) {
  return (counts.quorum_lost_min ?? Infinity) < (counts.quorum_lost ?? 0) ? 'may' : 'would';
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
  { kind, durationS }: Pick<Draft, 'kind' | 'durationS'>,
  tables: string[],
): PlanWords {
  const notReady = (title: string, text: string): PlanWords => ({ title, text: stop(text), tone: 'none', ready: false });
  if (planned.state === 'refused') return notReady('Not possible', capital(planned.sentence));
  if (planned.state !== 'ready') return notReady(planned.state === 'none' ? 'Choose a node' : 'Planning', 'The plan appears here first');
  const { answer, guard, forecast, risks, checking } = planned.plan;
  if (obstacleOf(planned.plan)) return notReady('Not possible now', obstacleOf(planned.plan));
  const caveats = (planned.plan.caveats ?? []).map((caveat) => `${capital(stop(caveat))} `).join('');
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
  // chaosd plans a slow node as a lost one.
  const worst = entryOf(kind).onlyHinders ? 'At worst: ' : '';
  const would = worst ? 'would' : wouldOrMay(forecast);
  const lost =
    tables.length > 0 ? `${list(tables, 3)} ${would} be unavailable` : `Ranges ${would} lose quorum`;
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
