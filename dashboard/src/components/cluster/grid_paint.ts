import type { Cell, Column, Grid } from '../../view/grid';
import { faded, type Palette } from '../shared/palette';

/** A row's place, in CSS pixels from the top of the canvas. */
export interface RowBox {
  top: number;
  height: number;
}

export interface ColumnBox {
  left: number;
  width: number;
  column: Column;
  table: string;
}

/** Between tables; many small tables stand closer together. */
const gapOf = (grid: Grid) => (grid.tables.length > 8 ? 3 : 9);
const kMarkPx = 4;
/** A narrower ring would look filled, like a leaseholder. */
const kRingPxMin = 4.5;
/** How far a name may stand left of its table. */
const kShiftPx = 40;
const kLettersMin = 3;

/** Where the columns are: the tables side by side, in key order. */
export function placeColumns(grid: Grid, width: number): ColumnBox[] {
  const gap = gapOf(grid);
  const room = width - gap * Math.max(0, grid.tables.length - 1);
  const each = room / Math.max(1, grid.columns);
  let left = 0;
  return grid.tables.flatMap((table) => {
    const boxes = table.columns.map((column, index) => {
      return { left: left + index * each, width: each, column, table: table.name };
    });
    left += table.columns.length * each + gap;
    return boxes;
  });
}

export interface GridPicture {
  rows: RowBox[];
  columns: ColumnBox[];
  /** The colour of ranges that would lose their quorum. */
  mark: 'did' | 'risk';
  palette: Palette;
  /** The text under the columns. */
  font: string;
  em: number;
  width: number;
  height: number;
  /** Shorter names of tables. */
  narrow: boolean;
}

export function paintGrid(canvas: HTMLCanvasElement, picture: GridPicture): void {
  const { width, height, columns } = picture;
  const ratio = devicePixelRatio;
  const [w, h] = [Math.round(width * ratio), Math.round(height * ratio)];
  if (canvas.width !== w || canvas.height !== h) [canvas.width, canvas.height] = [w, h];
  const ctx = canvas.getContext('2d');
  if (!ctx) return;
  ctx.setTransform(ratio, 0, 0, ratio, 0, 0);
  ctx.clearRect(0, 0, width, height);
  for (const box of columns) paintColumn(ctx, box, picture);
  paintNames(ctx, picture);
}

function paintColumn(ctx: CanvasRenderingContext2D, box: ColumnBox, picture: GridPicture): void {
  const { rows, palette, mark } = picture;
  const { left, width, column } = box;
  const [first, last] = [rows[0], rows.at(-1)];
  if (!first || !last) return;
  const top = first.top;
  const bottom = last.top + last.height;
  const many = column.size > 1;
  if (column.marked) {
    ctx.fillStyle = palette[`${mark}-soft`];
    ctx.fillRect(left, top, width, bottom - top);
    ctx.fillStyle = palette[mark];
    ctx.fillRect(left, top - kMarkPx - 1, width, kMarkPx);
  }
  if (column.unavailable) {
    ctx.fillStyle = palette['hurt-soft'];
    ctx.fillRect(left, top, width, bottom - top);
    ctx.fillStyle = palette.hurt;
    if (many) ctx.fillRect(left, top - kMarkPx - 1, Math.max(2, width), kMarkPx);
    else paintArrow(ctx, left + width / 2, top - 2);
  }
  column.cells.forEach((cell, index) => {
    const row = rows[index];
    if (!row || cell.replicas === 0) return;
    const inset = Math.max(1, row.height * (cell.nonVoters === cell.replicas ? 0.38 : 0.12));
    const place = { top: row.top + inset, height: row.height - 2 * inset };
    if (many) paintRun(ctx, box, cell, place, palette);
    else paintReplica(ctx, box, cell, place, palette);
  });
}

function paintArrow(ctx: CanvasRenderingContext2D, x: number, tip: number): void {
  ctx.beginPath();
  ctx.moveTo(x - 4, tip - 8);
  ctx.lineTo(x + 4, tip - 8);
  ctx.lineTo(x, tip);
  ctx.fill();
}

/** A run of ranges: the darker, the more of them have a replica here. */
function paintRun(
  ctx: CanvasRenderingContext2D,
  { left, width, column }: ColumnBox,
  cell: Cell,
  { top, height }: RowBox,
  palette: Palette,
): void {
  const color = column.unavailable ? palette.hurt : palette.lead;
  if (cell.live === 0) {
    ctx.fillStyle = column.unavailable ? palette.hurt : palette.edge;
    ctx.fillRect(left, top + height / 2 - 1, width + 0.3, 2);
    return;
  }
  ctx.fillStyle = faded(color, 0.3 + 0.6 * Math.min(1, cell.live / column.size));
  ctx.fillRect(left, top, width + 0.3, height);
}

function paintReplica(
  ctx: CanvasRenderingContext2D,
  { left, width, column }: ColumnBox,
  cell: Cell,
  { top, height }: RowBox,
  palette: Palette,
): void {
  const x = left + width * 0.1;
  const w = Math.max(2, width * 0.78);
  const line = w < 6 ? 1 : 1.5;
  const ring = (color: string, dash: number[] = []) => {
    ctx.strokeStyle = color;
    ctx.lineWidth = line;
    ctx.setLineDash(dash);
    ctx.strokeRect(x + line / 2, top + line / 2, w - line, height - line);
    ctx.setLineDash([]);
  };
  if (cell.unsure) {
    ring(cell.leases > 0 ? palette.hurt : palette.lead, cell.leases > 0 ? [] : [2, 2]);
    if (cell.leases === 0) return;
    ctx.fillStyle = palette.hurt;
    ctx.fillRect(x + w * 0.3, top + height * 0.3, w * 0.4, height * 0.4);
    return;
  }
  if (cell.live === 0) {
    const color = column.unavailable ? palette.hurt : palette.lead;
    if (w >= kRingPxMin) return ring(color);
    ctx.fillStyle = color;
    return ctx.fillRect(x, top + height / 2 - 1, w, 2);
  }
  ctx.fillStyle = cell.leases > 0 ? palette.lead : palette.edge;
  if (column.unavailable) ctx.fillStyle = palette.hurt;
  ctx.fillRect(x, top, w, height);
  if (column.moving) ring(palette.risk);
}

interface Stretch {
  name: string;
  left: number;
  right: number;
}

/** The tables, or if their names do not fit, the databases. */
function stretchesOf({ columns, narrow }: GridPicture, wide: (name: string) => number): Stretch[] {
  const by = (nameOf: (table: string) => string) => {
    const stretches: Stretch[] = [];
    for (const { table, left, width } of columns) {
      const name = nameOf(table);
      const last = stretches.at(-1);
      if (last?.name === name) last.right = left + width;
      else stretches.push({ name, left, right: left + width });
    }
    return stretches;
  };
  const tables = by((table) => (narrow ? table.replace(/.*\./, '') : table));
  const crowded = tables.filter(({ name, left, right }) => wide(name) > right - left + 20).length;
  return crowded > 3 ? by((table) => table.replace(/\..*/, '')) : tables;
}

/** From the right, so that no two names meet. A long one is cut. */
function paintNames(ctx: CanvasRenderingContext2D, picture: GridPicture): void {
  const { palette, font, em, width, height } = picture;
  ctx.font = font;
  ctx.fillStyle = palette.quiet;
  const wide = (name: string) => ctx.measureText(name).width;
  let end = width;
  for (const { name, left } of stretchesOf(picture, wide).reverse()) {
    const at = Math.max(0, left - kShiftPx, Math.min(left, end - wide(name)));
    const text = shortened(name, end - at, wide);
    if (text === '') continue;
    ctx.fillText(text, at, height - em * 0.45);
    end = at - em * 0.6;
  }
}

/** The name, or without its database, or as many letters of it as fit; empty if too few do. */
export function shortened(name: string, room: number, wide: (text: string) => number): string {
  if (wide(name) <= room) return name;
  const table = name.replace(/.*\./, '');
  if (wide(table) <= room) return table;
  let letters = table.length;
  while (letters >= kLettersMin && wide(`${table.slice(0, letters)}…`) > room) letters -= 1;
  return letters < kLettersMin ? '' : `${table.slice(0, letters)}…`;
}
