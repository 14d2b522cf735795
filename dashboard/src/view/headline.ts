import type { Headline as Judged, Judgement } from '../stream/types';
import { drillOf } from './alerts';
import { nodeNames, since } from './format';
import type { IconName } from './icons';
import { membersOf } from './node_state';
import { isCounted } from './operate';
import { isActive, isWatchOnly, type Scene } from './scene';
import { momentOf } from './span';
import { stop, type Colour, type Tone } from './words';

/** The one sentence of the page. */
export interface Headline extends Pick<Judged, 'tone' | 'title' | 'text' | 'unsure'> {
  colour: Colour;
  /** Stands beside the sentence, so that the colour is never alone. */
  icon: IconName;
}

/** The look of a headline that knows nothing of the cluster. */
export const kUnsure = { tone: 'none', colour: 'plain', icon: 'unsure', unsure: true } as const;

const kToneIcons: Record<Tone, IconName> = { none: 'ok', did: 'bolt', risk: 'warn', hurt: 'no' };

export function headlineOf(scene: Scene): Headline {
  const { snapshot, maintenance } = scene;
  if (!snapshot.judgement) {
    const text = 'This data is from an earlier release of the exporter, so it has no details.';
    return { ...kUnsure, title: snapshot.verdict.sentence, text };
  }
  const { headline } = snapshot.judgement;
  const colour = colourOf(snapshot.judgement);
  if (!scene.past) return { ...headline, colour, icon: iconOf(snapshot.judgement, colour) };
  const when = maintenance || isActive(scene) ? `At ${momentOf(scene)} · ` : '';
  return { ...headline, colour, icon: 'play', title: when + headline.title };
}

/** While something is wrong, an operator reads since when and what is left, and no teaching. */
export function forOperator(headline: Headline, { snapshot, now }: Scene): Headline {
  const action = snapshot.judgement?.action;
  if (!action) return headline;
  const others = membersOf(snapshot.nodes).flatMap((node) => (isCounted(node) ? [] : node.node_id));
  const without = others.length > 0 ? ` That leaves out ${nodeNames(others)} (down, without replicas).` : '';
  const text = stop(snapshot.verdict.sentence) + without;
  if (!action.unplanned) return { ...headline, text };
  const when = action.since_ms === null ? '' : `, since ${since(action.since_ms, now)}`;
  const alarm = headline.unsure ? {} : ({ colour: 'hurt', icon: 'no' } as const);
  return { ...headline, ...alarm, text: `Unplanned${when}. ${text}` };
}

/** A drill's finding takes the place of the headline, unless clients suffer or new trouble begins. */
export function forTester(headline: Headline, scene: Scene): Headline {
  const drill = drillOf(scene.incident);
  const isCalm = isActive(scene) ? headline.tone !== 'hurt' : headline.colour === 'good';
  const isIdle = !scene.incident && scene.snapshot.judgement?.headline.code === 'all_well';
  if (isIdle && isCalm && !isWatchOnly(scene.snapshot)) return { ...headline, text: 'This is computed from the replica placement. Run a scenario to test it.' };
  if (!drill || !isCalm) return headline;
  const { title, text, outcome } = drill;
  const colour = outcome === 'missed' ? 'hurt' : outcome === 'fired' ? 'did' : 'risk';
  return { ...headline, title, text, colour, icon: 'bell', unsure: colour === 'risk' };
}

/** Green needs the judge's word that all is well, or that the cluster has its full strength. */
function colourOf({ headline: { tone, code, unsure } }: Judgement): Colour {
  if (tone !== 'none') return tone;
  return !unsure && (code === 'all_well' || code === 'node_down') ? 'good' : 'plain';
}

function iconOf({ headline, rebuild }: Judgement, colour: Colour): IconName {
  if (headline.unsure) return 'unsure';
  if (headline.tone === 'risk' && rebuild?.stage === 'copying') return 'renew';
  if (headline.code === 'running' || colour === 'plain') return 'busy';
  return kToneIcons[headline.tone];
}
