import type { Hop } from './write';

/** Describes the strip under the cards in which the path of a write is drawn, in pixels. */
export interface Ground {
  /** Returns the middle of a node's card. */
  middle: (id: number) => number;
  cardWidth: number;
  /** The arrows begin at `top`, and stay above `floor`. */
  top: number;
  floor: number;
  /** Where a network cut ends the arrows that try to cross it. */
  cut: number;
  em: number;
}

/** One arrow as an SVG path, with the place of its label. */
export interface Wire {
  d: string;
  /** Empty if the arrow gets no answer. */
  tip: string;
  hop: Hop;
  label: { x: number; y: number; text: string };
}

interface Route {
  hop: Hop;
  start: number;
  goal: number;
  level: number;
}

/** How far each corner of a cut's jagged line lies to the side, from -1 to 1. */
const kBends = [0, 0.7, -0.85, 0.55, -0.7, 1, -0.55, 0.7, -0.7, 0.15];
/** The width of an average letter in em. */
const kLetterEm = 0.52;

const wayOf = ({ start, goal }: Route) => Math.sign(goal - start);
const lengthOf = ({ start, goal }: Route) => Math.abs(goal - start);

/** Short hops run near the nodes and long ones around them, so that few cross. */
function routesOf(hops: Hop[], { middle, cut, em }: Ground): Route[] {
  const routes = hops.map((hop) => {
    const start = middle(hop.from);
    const goal = hop.to === null ? cut + Math.sign(start - cut) * em * 0.8 : middle(hop.to);
    return { hop, start, goal, level: 0 };
  });
  for (const route of routes.sort((a, b) => lengthOf(a) - lengthOf(b))) {
    const [low, high] = [Math.min(route.start, route.goal), Math.max(route.start, route.goal)];
    const under = routes.filter(
      ({ start, goal }) => Math.min(start, goal) < high - 1 && Math.max(start, goal) > low + 1,
    );
    route.level = 1 + Math.max(...under.map((one) => one.level));
  }
  return routes;
}

/** Returns where a route meets a node. Several routes meet it side by side, and do not cross. */
function portOf(id: number, route: Route, all: Route[], ground: Ground): number {
  const wayFrom = (one: Route) => (one.hop.from === id ? wayOf(one) : -wayOf(one));
  const place = (one: Route) => wayFrom(one) / one.level;
  const meeting = all.filter(({ hop }) => hop.from === id || hop.to === id);
  const index = meeting.sort((a, b) => place(a) - place(b)).indexOf(route);
  const apart = Math.min(ground.em * 1.7, ground.cardWidth / (meeting.length + 0.5));
  return ground.middle(id) + apart * (index - (meeting.length - 1) / 2);
}

/** Returns the longest label that fits. A delay is always named. */
function textOf({ text, delay }: Hop, letters: number): string {
  const whole = `${text} ${delay}`.trim();
  return whole.length <= letters ? whole : delay;
}

/** Returns the arrows of a write's hops. */
export function wiresOf(hops: Hop[], ground: Ground): Wire[] {
  const { top, floor, em, cardWidth } = ground;
  const routes = routesOf(hops, ground);
  const levels = Math.max(2, ...routes.map((one) => one.level));
  const first = ((floor - top) * 1.3) / (levels + 0.3);
  const apart = (floor - top - first) / (levels - 1);
  return routes.map((route) => {
    const { hop, level } = route;
    const y = top + first + (level - 1) * apart;
    const a = portOf(hop.from, route, routes, ground);
    const b = hop.to === null ? route.goal : portOf(hop.to, route, routes, ground);
    const [way, length] = [Math.sign(b - a), Math.abs(b - a)];
    const r = Math.min(em * 0.9, length / 2, y - top);
    const back = hop.to === null ? `H${b}` : `H${b - way * r}q${way * r} 0 ${way * r} ${-r}V${top}`;
    const d = `M${a} ${top}V${y - r}q0 ${r} ${way * r} ${r}${back}`;
    const [wing, drop] = [em * 0.3, em * 0.4];
    const tip = `M${b - wing} ${top + drop}l${wing} ${-drop}l${wing} ${drop}`;
    const text = textOf(hop, apart < 0.75 * em ? 0 : (length / em - 1.6) / kLetterEm);
    // The label of an outer arrow stands near its end, clear of the labels of the inner ones.
    const clear = Math.max(cardWidth * 0.55, (text.length * kLetterEm * em) / 2 + 1.5 * em);
    const x = b - way * (level > 1 ? Math.min(length / 2, clear) : length / 2);
    return { d, tip: hop.answer === 'none' ? '' : tip, hop, label: { x, y, text } };
  });
}

/** Returns the jagged line of a network cut at `x`, as an SVG path. */
export function crackOf(x: number, swing: number, top: number, bottom: number): string {
  const step = (bottom - top) / (kBends.length - 1);
  return `M${kBends.map((bend, index) => `${x + bend * swing} ${top + index * step}`).join('L')}`;
}
