import type { Hop } from './write';

/** A box in pixels. `u` runs along the nodes, `v` away from them; a turned map swaps x and y. */
export interface Box {
  u0: number;
  u1: number;
  v0: number;
  v1: number;
}

/** Lists what to draw over the map. */
export interface Plot {
  /** The gateways, where a write enters the cluster. */
  entries: { node: number; hurt: boolean }[];
  hops: Hop[];
  cracks: [number, number][];
}

/** Holds the measured positions of the map's elements. */
export interface Ground {
  node: (id: number) => Box;
  clients: (id: number) => Box;
  /** Returns the space between two neighbouring nodes, or between their zones or regions. */
  gap: (before: number, after: number) => [number, number];
  /** Arrows stay before `floor`; the line of a network cut runs to `end`. */
  floor: number;
  end: number;
  em: number;
  turned: boolean;
}

export interface Wires {
  shapes: { d: string; kind: 'line' | 'dashed' | 'tip' | 'crack'; hurt: boolean }[];
  tags: { x: number; y: number; mark: string; text: string; hurt: boolean }[];
}

interface Route extends Hop {
  start: number;
  goal: number;
  level: number;
}

/** The corners of a cut's jagged line: how far along the line, and how far to the side. */
const kBends = [
  [0, 0],
  [0.1, 0.5],
  [0.2, -0.6],
  [0.31, 0.8],
  [0.45, -0.8],
  [0.57, 0.7],
  [0.68, -0.3],
  [0.8, 0.15],
  [0.9, -0.4],
  [1, 0.2],
] as const;

const middle = ({ u0, u1 }: Box) => (u0 + u1) / 2;
const wayOf = ({ start, goal }: Route) => Math.sign(goal - start);

/** Short hops run near the nodes and long ones around them, so that few cross. */
function routesOf(hops: Hop[], { node, em }: Ground, rift: number): Route[] {
  const length = ({ start, goal }: Route) => Math.abs(goal - start);
  const routes = hops.map((hop) => {
    const start = middle(node(hop.from));
    const goal = hop.to === null ? rift + Math.sign(start - rift) * em * 1.4 : middle(node(hop.to));
    return { ...hop, start, goal, level: 0 };
  });
  for (const route of routes.sort((a, b) => length(a) - length(b))) {
    const [low, high] = [Math.min(route.start, route.goal), Math.max(route.start, route.goal)];
    const under = routes.filter(
      ({ start, goal }) => Math.min(start, goal) < high - 1 && Math.max(start, goal) > low + 1,
    );
    route.level = 1 + Math.max(...under.map((one) => one.level));
  }
  return routes;
}

/** Collects the SVG shapes and the labels that are drawn over the map. */
class Pen implements Wires {
  readonly shapes: Wires['shapes'] = [];
  readonly tags: Wires['tags'] = [];
  readonly #ground: Ground;

  constructor(ground: Ground) {
    this.#ground = ground;
  }

  entry({ node, hurt }: Plot['entries'][number]): void {
    const { em } = this.#ground;
    const box = this.#ground.node(node);
    const [u, from] = [middle(box), this.#ground.clients(node).v1];
    const d = `M${this.#at(u, from)}L${this.#at(u, box.v0 - em / 2)}`;
    this.shapes.push({ d, kind: 'line', hurt });
    this.#tip(u, box.v0, 1, hurt);
    this.#tag(u - em * 1.25, (from + box.v0) / 2, { mark: '1', text: '', hurt });
  }

  hop(route: Route, all: Route[]): void {
    const { em, floor, turned, node } = this.#ground;
    const base = node(route.from).v1;
    const levels = Math.max(2, ...all.map((one) => one.level));
    const first = Math.min(em * (turned ? 1.3 : 2.2), ((floor - base) * 1.3) / (levels + 0.3));
    const apart = Math.min(em * 1.8, (floor - base - first) / (levels - 1));
    const v = base + first + (route.level - 1) * apart;
    const way = wayOf(route);
    const a = this.#port(route.from, route, way, all);
    const b = route.to === null ? route.goal : this.#port(route.to, route, -way, all);
    const isDead = route.mark === '✕';
    const r = Math.min(em * 0.7, Math.abs(b - a) / 2);
    const at = this.#at.bind(this);
    const out = `M${at(a, base)}L${at(a, v - r)}Q${at(a, v)} ${at(a + way * r, v)}`;
    const back = `L${at(b - way * r, v)}Q${at(b, v)} ${at(b, v - r)}L${at(b, base + (isDead ? 0 : em / 2))}`;
    const d = out + (route.to === null ? `L${at(b, v)}` : back);
    this.shapes.push({
      d,
      kind: isDead || route.mark === '?' ? 'dashed' : 'line',
      hurt: route.hurt,
    });
    if (!isDead) this.#tip(b, base, -1, route.hurt);
    const hasRoom = !turned && Math.abs(b - a) > em * 7.2;
    this.#tag(route.to === null ? b : (a + b) / 2, v, hasRoom ? route : { ...route, text: '' });
  }

  /** Draws the jagged line of a network cut, which is widest in its middle. */
  crack(u: number, room: number, from: number, to: number): void {
    const { em } = this.#ground;
    const swing = Math.min(em * 1.1, room * 0.3);
    const edge = (side: number) =>
      kBends.map(([far, off]) => {
        const half = em * 0.07 + (swing / 4 + em * 0.07) * Math.sin(Math.PI * far);
        return this.#at(u + off * swing + side * half, from + far * (to - from));
      });
    const d = `M${[...edge(-1), ...edge(1).reverse()].join('L')}z`;
    this.shapes.push({ d, kind: 'crack', hurt: false });
  }

  name(u: number): void {
    const { em, turned } = this.#ground;
    this.#tag(u, em * (turned ? 4.5 : 1.2), { mark: '', text: 'Network cut', hurt: false });
  }

  /** Returns where a route meets a node, beside the other routes that leave in that direction. */
  #port(id: number, route: Route, way: number, all: Route[]): number {
    const { em, node } = this.#ground;
    const same = all
      .filter((one) => (one.from === id ? wayOf(one) : one.to === id ? -wayOf(one) : 0) === way)
      .sort((a, b) => b.level - a.level);
    const box = node(id);
    const apart = Math.min(em * 1.2, (box.u1 - box.u0) / 2 / (same.length + 0.3));
    return middle(box) + way * apart * (0.5 + same.indexOf(route));
  }

  #tip(u: number, v: number, way: number, hurt: boolean): void {
    const { em } = this.#ground;
    const corner = (side: number) => this.#at(u + side * em * 0.38, v - way * em * 0.62);
    this.shapes.push({ d: `M${this.#at(u, v)}L${corner(-1)}L${corner(1)}z`, kind: 'tip', hurt });
  }

  #tag(u: number, v: number, { mark, text, hurt }: Omit<Wires['tags'][number], 'x' | 'y'>): void {
    const [x, y] = this.#ground.turned ? [v, u] : [u, v];
    this.tags.push({ x: Math.round(x), y: Math.round(y), mark, text, hurt });
  }

  #at(u: number, v: number): string {
    return (this.#ground.turned ? [v, u] : [u, v]).map((one) => one.toFixed(1)).join(' ');
  }
}

/** Returns the shapes and labels that draw a plot on the measured map. */
export function wiresOf({ entries, hops, cracks }: Plot, ground: Ground): Wires {
  const pen = new Pen(ground);
  let rift = 0;
  for (const [before, after] of cracks) {
    const [u0, u1] = ground.gap(before, after);
    rift = (u0 + u1) / 2;
    // With several cuts the lines end early, so that the path of one side can pass below them.
    const end = cracks.length > 1 ? ground.node(before).v1 + ground.em * 0.6 : ground.end;
    pen.crack(rift, u1 - u0, ground.turned ? 0 : ground.em * 2.2, end);
  }
  if (cracks.length === 1) pen.name(rift);
  for (const entry of entries) pen.entry(entry);
  const routes = routesOf(hops, ground, rift);
  for (const route of routes) pen.hop(route, routes);
  return pen;
}
