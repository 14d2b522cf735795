import type { Fault, StoryLine } from '../stream/types';
import { openFaults, type Scene } from './scene';
import type { Colour } from './words';

/** One line of "What happened". */
export interface Line extends StoryLine {
  /** It is expected, or in a replay, it comes later. */
  next: boolean;
  /** Can be ended now. */
  open: Fault[];
}

/** The current incident, or else the last one, and then what is expected. */
export function storyOf(scene: Scene): Line[] {
  const { snapshot, incident, now } = scene;
  const told = incident?.story ?? [];
  const later = scene.past ? scene.whole?.story.slice(told.length) : snapshot.judgement?.next;
  const open = scene.past ? [] : openFaults(scene);
  return [
    ...told.map((line) => ({
      ...line,
      next: false,
      open: open.filter(({ id }) => line.code === 'fault_began' && line.faults.includes(id)),
    })),
    ...(later ?? []).map((line) => {
      return {
        ...line,
        at_ms: scene.past ? line.at_ms : Math.max(now, line.at_ms),
        next: true,
        open: [],
      };
    }),
  ];
}

/** The lines that report something that was seen to be good. */
const kGoodNews: StoryLine['code'][] = [
  'clients_back',
  'quorum_back',
  'tables_back',
  'replicas_back',
  'node_back',
  'cut_mended',
  'writes_proven',
  'copying',
  'rebuilt',
];

export function colourOf({ tone, code }: StoryLine): Colour {
  if (tone !== 'none') return tone;
  return kGoodNews.includes(code) ? 'good' : 'plain';
}

/** Whether the time of an expected line comes from a measured rate, and not from a deadline. */
export function isEstimate({ next, code }: Line): boolean {
  return next && (code === 'replicas_back' || code === 'rebuilt');
}

const kBriefLinesMax = 8;

/** What must be told comes first. Lines that are not listed are details. */
const kWeights: Partial<Record<StoryLine['code'], number>> = {
  writes_lost: 9,
  stale_reads: 9,
  fault_failed: 8,
  fault_overdue: 8,
  unseen: 7,
  fault_began: 6,
  quorum_lost: 5,
  alert_firing: 5,
  rebuilt: 5,
  no_free_node: 5,
  node_dead: 4.25,
  clients_fail: 4,
  clients_slow: 4,
  clients_back: 4,
  quorum_back: 3,
  tables_silent: 3,
  tables_back: 2,
  tables_paused: 1,
  replicas_back: 3,
  copying: 2,
  node_gone: 2,
  cut: 2,
  fault_ended: 2,
  alert_pending: 1,
  node_back: 1,
  cut_mended: 1,
  replicas_missing: 1,
  writes_proven: 1,
};

/** Says whether a line is never folded away. */
function isAlarm({ next, code }: Line): boolean {
  return !next && (kWeights[code] ?? 0) > 6;
}

/** Returns the last few things that have happened, and every alarm before them. */
export function latestOf(lines: Line[]): Line[] {
  const kLatest = 4;
  const past = lines.filter((line) => !line.next);
  return past.filter((line, index) => index >= past.length - kLatest || isAlarm(line));
}

/**
 * At most eight of the lines, in their order, under the faults that caused them. Of one kind the
 * last line counts; an earlier cause keeps one result; of what is expected, the first.
 */
export function briefOf(lines: Line[], causesMax = 3): Line[] {
  const groups: Line[][] = [];
  for (const line of lines.filter((one) => !one.next)) {
    if (line.code === 'fault_began' || groups.length === 0) groups.push([]);
    groups.at(-1)?.push(line);
  }
  const targets = lines.flatMap((line) => (line.code === 'fault_began' ? line.nodes : []));
  const weight = (line: Line) => {
    if (line.next) return 4.5;
    // A node that is gone without a fault may be a cause itself.
    const isCause = line.code === 'node_gone' && line.nodes.some((id) => !targets.includes(id));
    return isCause ? 4.75 : (kWeights[line.code] ?? 0);
  };
  const heaviest = (some: Line[]) => [...some].reverse().sort((a, b) => weight(b) - weight(a));
  const kindOf = ({ code, nodes }: Line) => (code === 'fault_ended' ? code + nodes.join() : code);
  const wanted = groups.flatMap((group, index) => {
    const age = groups.length - 1 - index;
    const [cause] = group.filter((line) => line.code === 'fault_began');
    const effects = [...new Map(group.map((line) => [kindOf(line), line])).values()].filter(
      // "n2 is down" says nothing new after "Kill n2".
      (line) =>
        line !== cause &&
        !(line.code === 'node_gone' && line.nodes.every((id) => cause?.nodes.includes(id))),
    );
    const alarms = effects.filter(isAlarm);
    // "All 55 copies are rebuilt" also says that the copying began, and that no replica is missing.
    const said = effects.some((line) => line.code === 'rebuilt' && line.tone === 'none')
      ? ['copying', 'replicas_back']
      : [];
    if (age >= causesMax) return alarms;
    const others = heaviest(effects.filter((line) => !isAlarm(line) && !said.includes(line.code)));
    return [...(cause ? [cause] : []), ...alarms, ...others.slice(0, age > 0 ? 1 : undefined)];
  });
  const expected = lines.filter((line) => line.next).slice(0, 1);
  const inOrder = lines.filter((line) => wanted.includes(line) || expected.includes(line));
  const kept = heaviest(inOrder).slice(0, kBriefLinesMax);
  const named = kept.flatMap((line) => (line.code === 'node_back' ? [] : line.nodes));
  const puzzles = (line: Line) =>
    line.code === 'node_back' && !line.nodes.some((id) => named.includes(id));
  return lines.filter((line) => kept.includes(line) && !puzzles(line));
}
