import { describe, expect, test } from 'vitest';
import type { Headline, StoryLine } from '../src/stream/types';
import { barsOf, namePlaces } from '../src/view/bars';
import { headlineOf } from '../src/view/headline';
import { sceneOf as sceneAt } from '../src/view/scene';
import { briefOf, storyOf } from '../src/view/story';
import { at, incident, kill, kZero, line, outage, sceneOf } from './scenes';

/** A replay of second 3, in which n2 is known to be back at second 60. */
function replayed() {
  const story = [line(0, 'fault_began', 'Kill n2'), line(60, 'node_back', 'n2 is back')];
  const end = at(70, (it) => (it.judgement.incident = incident({ story })));
  const { history } = sceneOf([outage(3), end]);
  return sceneAt({ snapshot: outage(3), ranges: null, history, now: kZero + 3_000, past: true });
}

describe('the headline', () => {
  test('is the judge’s, whatever the numbers say', () => {
    const scene = sceneOf([at(0, (it) => (it.ranges_unavailable = 4))]);
    expect(headlineOf(scene)).toMatchObject({ title: 'All is well', icon: 'ok' });
  });

  test('is green only for what was seen to be good, also without a dead node', () => {
    const colourOf = (headline: Partial<Headline>) =>
      headlineOf(sceneOf([at(0, (it) => Object.assign(it.judgement.headline, headline))])).colour;
    expect(colourOf({})).toBe('good');
    expect(colourOf({ code: 'node_down', tone: 'none' })).toBe('good');
    expect(colourOf({ code: 'node_down', tone: 'risk' })).toBe('risk');
    expect(colourOf({ unsure: true })).toBe('plain');
    expect(colourOf({ code: 'running' })).toBe('plain');
  });

  test('of a replay says which moment it shows', () => {
    expect(headlineOf(replayed()).title).toBe('At +3.0 s · n2 is down');
  });

  test('without a judgement is not good news', () => {
    const { judgement, ...old } = at(0);
    expect(judgement).toBeDefined();
    expect(headlineOf(sceneOf([old]))).toMatchObject({ colour: 'plain', unsure: true });
  });
});

describe('the story', () => {
  const told = (scene: Parameters<typeof storyOf>[0]) =>
    storyOf(scene).map(({ sentence, next, open }) => [sentence, next, open.length]);

  test('ends with what is expected, and knows which faults can be ended', () => {
    expect(told(sceneOf([outage(3)]))).toEqual([
      ['Kill n2', false, 1],
      ['n2 starts again', true, 0],
    ]);
  });

  test('in brief keeps the death and the checked writes, and tells the rebuilding once', () => {
    const codes = [
      ...['fault_began', 'replicas_missing', 'clients_fail', 'clients_back', 'node_dead'],
      ...['copying', 'rebuilt', 'writes_proven', 'replicas_back'],
    ] as StoryLine['code'][];
    const story = codes.map((code, second) => line(second, code, code));
    const scene = sceneOf([outage(30, (it) => (it.judgement.incident = incident({ story })))]);
    expect(briefOf(storyOf(scene)).map(({ code }) => code)).toEqual([
      ...codes.filter((code) => code !== 'copying' && code !== 'replicas_back'),
      'fault_ended',
    ]);
  });

  test('of a replay ends with what came later', () => {
    expect(told(replayed())).toEqual([
      ['Kill n2', false, 0],
      ['n2 is back', true, 0],
    ]);
  });
});

describe('the bars of the faults', () => {
  const span = { from: kZero, to: kZero + 300_000 };
  const barsOfKills = (...starts: number[]) => {
    const faults = starts.map((from, index) => kill(index + 1, from, from + 5, true));
    return barsOf(sceneOf([at(200, (it) => (it.faults = faults))]), span, () => 60_000);
  };

  test('have rows of their own while their names need them, but not many', () => {
    expect(barsOfKills(0, 100).map((bar) => bar.row)).toEqual([0, 0]);
    expect(barsOfKills(0, 10, 20, 30, 40).map((bar) => bar.row)).toEqual([0, 1, 2, 0, 0]);
  });

  test('do not say which step of a scenario they are', () => {
    const fault = { ...kill(2, 0, 5), experiment: { id: 'e-1', run: 1, step: 1 } };
    const scene = sceneOf([at(1, (it) => (it.faults = [fault]))]);
    expect(barsOf(scene, span, () => 0)[0]?.name).toBe('Kill n2');
  });

  test('say the delay of a slow link', () => {
    const fault = { ...kill(2, 0, 5), kind: 'net.latency' as const, delay_ms: 100 };
    const scene = sceneOf([at(1, (it) => (it.faults = [fault]))]);
    expect(barsOf(scene, span, () => 0)[0]?.name).toBe('Latency on n2, 100 ms');
  });

  test('have their names where nothing else is, or none', () => {
    const box = (left: number, end: number, name: number, row = 0) => ({ row, left, end, name });
    const places = (...boxes: ReturnType<typeof box>[]) => namePlaces(boxes, 500, 600);
    expect(places(box(0, 100, 80))).toEqual(['inside']);
    expect(places(box(0, 10, 80), box(95, 100, 80))).toEqual(['after', 'after']);
    expect(places(box(0, 10, 80), box(50, 60, 80), box(80, 90, 80))).toEqual([
      'none',
      'none',
      'after',
    ]);
    // Not over the line of now, and not over the name before it.
    expect(places(box(440, 450, 80))).toEqual(['before']);
    expect(places(box(300, 310, 80), box(440, 450, 80))).toEqual(['after', 'none']);
  });
});
