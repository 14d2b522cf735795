// The lesson as a state machine. Its events come from chaosd's record and the exporter's data.
import type { LessonRecord } from '../api/chaos_api';
import type { Fault, Snapshot } from '../stream/types';
import { entryOf } from './catalogue';

/** The steps that chaosd keeps. At the first and the last one, no chapter is open. */
export const kStep = { none: 1, write: 2, lose: 3, cut: 4, rebuild: 5, finished: 6 } as const;

/** The lesson's states, each with its step. A step opens with the first of its states. */
export const kSteps = {
  start: kStep.none,
  write: kStep.write,
  written: kStep.write,
  before_loss: kStep.lose,
  one_down: kStep.lose,
  no_quorum: kStep.lose,
  quorum_back: kStep.lose,
  before_cut: kStep.cut,
  cut: kStep.cut,
  healed: kStep.cut,
  before_rebuild: kStep.rebuild,
  rebuilding: kStep.rebuild,
  returned: kStep.rebuild,
  finished: kStep.finished,
} as const;
export type State = keyof typeof kSteps;

/** `stopped` and `split` are faults, whoever has injected them. `seen` is the cluster as it is now. */
export type LessonEvent =
  | { is: 'opened'; step: number }
  | { is: 'stopped'; isSecond: boolean; isSplit: boolean }
  | { is: 'split' }
  | { is: 'seen'; isDown: boolean; hasQuorum: boolean; isSplit: boolean; isWritten: boolean };

/** A fault counts for so long after its end: less than the exporter keeps, and less in no chapter. */
const kMemoryMs = { inChapter: 14 * 60_000, outside: 60_000 };

export function isCut({ kind }: Fault): boolean {
  return kind === 'net.partition' || kind === 'net.isolate';
}

/** Returns whether a chapter explains this kind of fault. */
export function isTaught(fault: Fault): boolean {
  return isCut(fault) || (entryOf(fault.kind).stopsNode && fault.kind !== 'restart');
}

/** Returns the state after an event. A fault opens the chapter that explains it. */
export function advance(state: State, event: LessonEvent): State {
  const step = kSteps[state];
  if (event.is === 'opened')
    return (Object.keys(kSteps) as State[]).find((one) => kSteps[one] === event.step) ?? 'start';
  if (event.is === 'split') return 'cut';
  if (event.is === 'stopped') {
    if (event.isSplit) return 'cut';
    if (step === kStep.rebuild) return 'rebuilding';
    return event.isSecond ? 'no_quorum' : 'one_down';
  }
  const { isDown, hasQuorum, isSplit, isWritten } = event;
  if (step === kStep.write) return isWritten ? 'written' : state;
  if (step === kStep.cut) return isSplit ? 'cut' : state === 'cut' ? 'healed' : state;
  if (step === kStep.lose) {
    if (isSplit) return 'before_loss';
    if (isDown) return hasQuorum ? 'one_down' : 'no_quorum';
    return state === 'no_quorum' || state === 'quorum_back' ? 'quorum_back' : 'before_loss';
  }
  if (step !== kStep.rebuild) return state;
  if (isSplit) return 'before_rebuild';
  return isDown ? 'rebuilding' : state === 'rebuilding' ? 'returned' : state;
}

/** Returns the state after the opening of the record's step, and the manual faults since then. */
export function stateAfter(record: LessonRecord, faults: Fault[], snapshot: Snapshot): State {
  const { step, changed_at_ms: openedMs } = record;
  const memoryMs =
    kMemoryMs[step === kStep.none || step === kStep.finished ? 'outside' : 'inChapter'];
  const { started_at_ms: from = Infinity, ended_at_ms: to } = snapshot.judgement?.maintenance ?? {};
  const endOf = (fault: Fault) => fault.ended_at_ms ?? Infinity;
  const manual = faults
    .filter(isTaught)
    .filter(
      (one) =>
        !one.experiment && one.state !== 'failed' && endOf(one) > snapshot.timestamp - memoryMs,
    )
    .filter(({ created_at_ms: at }) => at < from || at > (to ?? Infinity))
    .sort((a, b) => a.created_at_ms - b.created_at_ms);
  const events = manual.flatMap((fault, index): LessonEvent[] => {
    // A fault from before counts only if it lasted into a chapter that is about it.
    const isOwn = isCut(fault) ? step === kStep.cut : step === kStep.lose || step === kStep.rebuild;
    const at = Math.max(fault.created_at_ms, openedMs ?? 0);
    const isNew = fault.created_at_ms > (openedMs ?? 0);
    if (!isNew && !(isOwn && endOf(fault) > at)) return [];
    const open = manual.slice(0, index).filter((one) => endOf(one) > at);
    const isSecond = open.some((one) => one.node_id !== fault.node_id);
    const isSplit = isNew && open.some(isCut);
    return [isCut(fault) ? { is: 'split' } : { is: 'stopped', isSecond, isSplit }];
  });
  return events.reduce(advance, advance('start', { is: 'opened', step }));
}
