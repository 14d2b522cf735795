import uPlot from 'uplot';
import type { Values } from '../../stream/history';
import type { Point } from '../../view/forecast';
import type { Lane } from '../../view/lanes';
import type { Span } from '../../view/span';
import { faded, type Palette } from '../shared/palette';

/** A lane with its place, in CSS pixels from the top. */
export interface PlacedLane extends Lane {
  top: number;
  base: number;
}

export interface Drawing {
  lanes: PlacedLane[];
  table: [number[], ...Values[]];
  span: Span;
  /** One for each lane. */
  forecasts: Point[][];
  palette: Palette;
  width: number;
  height: number;
}

export interface AxisListener {
  /** A part of the time was dragged over. */
  zoom(span: Span): void;
  pick(at: number): void;
  hover(at: number | null): void;
}

const kDragPx = 6;
const kLinePx = 1.5;

/**
 * The effects on one time axis, in one uPlot. Each lane has a scale whose range is so large that
 * its values stay between its own top and base.
 */
export class AxisPlot {
  #plot: uPlot;
  #drawing: Drawing;
  readonly #listener: AxisListener;
  #draggedAt = 0;

  constructor(element: HTMLElement, drawing: Drawing, listener: AxisListener) {
    this.#drawing = drawing;
    this.#listener = listener;
    this.#plot = new uPlot(this.#options(), drawing.table as uPlot.AlignedData, element);
    this.#plot.over.addEventListener('click', (event) => {
      if (event.timeStamp - this.#draggedAt > 50)
        this.#listener.pick(this.#plot.posToVal(event.offsetX, 'x'));
    });
    this.#plot.over.addEventListener('mouseleave', () => this.#listener.hover(null));
  }

  /** How many it was made for. */
  get lanes(): number {
    return this.#drawing.lanes.length;
  }

  draw(drawing: Drawing): void {
    const { width, height } = this.#drawing;
    this.#drawing = drawing;
    if (width !== drawing.width || height !== drawing.height) this.#plot.setSize(drawing);
    this.#plot.setData(drawing.table as uPlot.AlignedData);
  }

  destroy(): void {
    this.#plot.destroy();
  }

  #options(): uPlot.Options {
    const { width, height, lanes } = this.#drawing;
    const scales: uPlot.Scales = {
      x: { time: false, range: () => [this.#drawing.span.from, this.#drawing.span.to] },
    };
    for (const index of lanes.keys())
      scales[`lane${index}`] = { range: () => this.#rangeOf(index) };
    return {
      width,
      height,
      scales,
      padding: [0, 0, 0, 0],
      axes: [{ show: false }, { show: false }],
      legend: { show: false },
      cursor: { y: false, points: { show: false }, drag: { x: true, y: false, setScale: false } },
      series: [{}, ...lanes.map((_, index) => this.#series(index))],
      hooks: {
        drawClear: [() => this.#drawBases()],
        draw: [() => this.#drawZeros(), () => this.#drawPauses(), () => this.#drawForecasts()],
        setSelect: [(plot) => this.#select(plot)],
        setCursor: [(plot) => this.#hover(plot)],
      },
    };
  }

  #series(index: number): uPlot.Series {
    return {
      scale: `lane${index}`,
      width: kLinePx,
      points: { show: false },
      fillTo: 0,
      // A value holds until the next one: a slope would begin before its cause.
      paths: uPlot.paths.stepped?.({ align: 1 }) ?? null,
      stroke: () => this.#color(index),
      fill: () => this.#fill(index),
    } as uPlot.Series;
  }

  #lane(index: number): PlacedLane {
    return this.#drawing.lanes[index] as PlacedLane;
  }

  #color(index: number): string {
    const { tone } = this.#lane(index);
    return this.#drawing.palette[tone === 'none' ? 'lead' : tone];
  }

  #fill(index: number): string {
    const isRisk = this.#lane(index).tone === 'risk';
    return isRisk
      ? faded(this.#drawing.palette['risk-fill'], 0.24)
      : faded(this.#color(index), 0.13);
  }

  #rangeOf(index: number): uPlot.Range.MinMax {
    const { top, base, max } = this.#lane(index);
    const perPx = max / Math.max(1, base - top);
    return [-(this.#drawing.height - base) * perPx, base * perPx];
  }

  #drawBases(): void {
    const { span, lanes, palette } = this.#drawing;
    for (const index of lanes.keys())
      this.#stroke(index, [flat(span.from, span.to)], palette.line, 1);
  }

  /** Green says that a zero was seen, so it is drawn from the values and not from their height. */
  #drawZeros(): void {
    const { lanes, table, palette } = this.#drawing;
    const [at, ...columns] = table;
    lanes.forEach(({ tone }, index) => {
      if (tone === 'none') return;
      const values = columns[index] ?? [];
      const lines: Point[][] = [];
      for (let row = 0; row < at.length; row += 1) {
        const first = row;
        while (values[row] === 0) row += 1;
        if (row > first) lines.push(flat(at[first] ?? 0, at[row] ?? at[row - 1] ?? 0));
      }
      this.#stroke(index, lines, palette.page, kLinePx * 2); // It erases the lane's own colour.
      this.#stroke(index, lines, palette.new, kLinePx);
    });
  }

  #drawPauses(): void {
    const { lanes, palette } = this.#drawing;
    lanes.forEach(({ pauses = [] }, index) => {
      const lines = pauses.map(({ from, to, value }): Point[] => [[from, 0], [from, value], [to, value], [to, 0]]);
      this.#stroke(index, lines, palette.risk, kLinePx);
    });
  }

  #drawForecasts(): void {
    this.#drawing.forecasts.forEach((line, index) =>
      this.#stroke(index, [line], this.#color(index), kLinePx, [3, 3]),
    );
  }

  /** Draws lines into a lane. The canvas cuts off what is outside of the span. */
  #stroke(index: number, lines: Point[][], color: string, px: number, dash: number[] = []): void {
    const plot = this.#plot;
    const { ctx } = plot;
    ctx.save(); // uPlot remembers what it has set.
    ctx.strokeStyle = color;
    ctx.lineWidth = px * devicePixelRatio;
    ctx.setLineDash(dash.map((length) => length * devicePixelRatio));
    for (const line of lines) {
      ctx.beginPath();
      for (const [at, value] of line) {
        const y = Math.round(plot.valToPos(value, `lane${index}`, true)) + 0.5;
        ctx.lineTo(plot.valToPos(at, 'x', true), y);
      }
      ctx.stroke();
    }
    ctx.restore();
  }

  #select(plot: uPlot): void {
    const { left, width } = plot.select;
    if (width < kDragPx) return;
    this.#draggedAt = performance.now();
    this.#listener.zoom({ from: plot.posToVal(left, 'x'), to: plot.posToVal(left + width, 'x') });
    plot.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false);
  }

  #hover(plot: uPlot): void {
    const left = plot.cursor.left ?? -1;
    this.#listener.hover(left < 0 ? null : plot.posToVal(left, 'x'));
  }
}

/** Returns a line at zero. */
function flat(from: number, to: number): Point[] {
  return [from, to].map((at) => [at, 0]);
}
