/** Where things are on the time axis, in CSS pixels. */
export interface AxisScale {
  /** Whole pixels: what does not visibly move is not laid out again. */
  x: (at: number) => number;
  width: number;
  /** The lower edge of the lanes. */
  floor: number;
  /** The size of the text. */
  em: number;
}

/** An estimate, because measuring would need a layout. */
export function textWidth(text: string, em: number): number {
  return (text.length * 0.54 + 1.3) * em;
}

/** The upper edge of a row of bars. */
export function rowTop(row: number, em: number): number {
  return Math.round(em * 1.85 * row);
}

/** Returns how far below the upper edge of the axis a value of this lane is drawn. */
export function heightOf(lane: { top: number; base: number; max: number }, value: number): number {
  return lane.base - Math.min(1, value / lane.max) * (lane.base - lane.top);
}
