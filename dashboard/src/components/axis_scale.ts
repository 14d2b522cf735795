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
  return (text.length * 0.6 + 1.2) * em;
}

/** The upper edge of a row of bars. */
export function rowTop(row: number, em: number): number {
  return em * (0.7 + 1.75 * row);
}
