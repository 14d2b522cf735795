import { expect, test } from 'vitest';
import { advance, kStep, kSteps, type LessonEvent, type State } from '../src/view/lesson_state';

const kBoth = [false, true];
const kSeen = kBoth.flatMap((isDown) =>
  kBoth.flatMap((hasQuorum) =>
    kBoth.flatMap((isSplit) =>
      kBoth.map((isWritten) => ({ is: 'seen', isDown, hasQuorum, isSplit, isWritten }) as const),
    ),
  ),
);
const kEvents: LessonEvent[] = [
  ...[0, ...Object.values(kStep), 7].map((step) => ({ is: 'opened', step }) as const),
  ...kBoth.flatMap((isSecond) =>
    kBoth.map((isSplit) => ({ is: 'stopped', isSecond, isSplit }) as const),
  ),
  { is: 'split' },
  ...kSeen,
];
// What holds for each state with each event holds after any order of events.
const kStates = Object.keys(kSteps) as State[];

test('every state can be reached, and no other', () => {
  const reached = new Set<State>(['start']);
  for (const state of reached) for (const event of kEvents) reached.add(advance(state, event));
  expect([...reached].sort()).toEqual([...kStates].sort());
});

test.each(kStates)('in %s, an event that comes twice changes nothing more', (state) => {
  for (const event of kEvents)
    expect(advance(advance(state, event), event)).toBe(advance(state, event));
});

test.each(kStates)('in %s, a click opens its chapter at the beginning', (state) => {
  expect(Object.values(kStep).map((step) => advance(state, { is: 'opened', step }))).toEqual([
    'start',
    'write',
    'before_loss',
    'before_cut',
    'before_rebuild',
    'finished',
  ]);
});

test.each(kStates)('after %s, the state is true of what is seen, in the same chapter', (state) => {
  for (const seen of kSeen) {
    const { isDown, hasQuorum, isSplit } = seen;
    const holds: Partial<Record<State, boolean>> = {
      one_down: isDown && hasQuorum && !isSplit,
      no_quorum: isDown && !hasQuorum && !isSplit,
      quorum_back: !isDown,
      before_cut: !isSplit,
      cut: isSplit,
      healed: !isSplit,
      rebuilding: isDown && !isSplit,
      returned: !isDown,
    };
    const next = advance(state, seen);
    expect([kSteps[next], holds[next] ?? true], `${next}: ${JSON.stringify(seen)}`).toEqual([
      kSteps[state],
      true,
    ]);
  }
});

test('a node that stops during a partition does not leave its chapter', () => {
  expect(advance('cut', { is: 'stopped', isSecond: true, isSplit: true })).toBe('cut');
});
