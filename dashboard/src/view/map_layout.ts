/** The height of the path or the bar under the cards. */
const kFootEm = { least: 8.3, most: 11.5 };
/** The region's name, the clients, and a card's padding, words and button. */
const kAroundSquaresEm = { wide: 13.8, dense: 16 };
const kPhoneEm = 42;
const kWideCardEm = 9.2;
const kWideNodesMax = 6;
const kPitchMin = 2;
const kSpreadFromPitch = 11;

/** The room that the map has, in pixels. */
export interface Room {
  width: number;
  height: number;
  em: number;
  /** The height of what stands under the cards, if that has a height of its own. */
  footHeight?: number;
}

/** Where the cards are, and how their squares are arranged. Lengths are in pixels. */
export interface Layout {
  /** Each region has its own rows, as on a phone. */
  isWrapped: boolean;
  /** The cards are too narrow for whole words. */
  isDense: boolean;
  /** The room is too low even for the smallest cards. */
  isCramped: boolean;
  cardWidth: number;
  cardPadding: number;
  cardGap: number;
  regionGap: number;
  /** The middle of each card, from left to right. A wrapped map has them only in columns. */
  middles: number[];
  /** How many cards a row of a wrapped map has. */
  across: number;
  /** Each region of a wrapped map is one column. */
  hasColumns: boolean;
  columns: number;
  /** The distance from one row of squares to the next, and from one column to the next. */
  pitch: number;
  stride: number;
  square: number;
  squaresHeight: number;
  footHeight: number;
}

/** How many squares a card keeps room for, and the most that any card has now. */
interface Amounts {
  room: number;
  most: number;
}

/**
 * Makes the squares as large as the area allows, in whole pixels. If a card gets more than it has
 * room for, the squares shrink and the height stays.
 */
function gridOf({ room, most }: Amounts, width: number, heightMax: number, pitchMax: number) {
  let pitch = Math.max(kPitchMin, Math.floor(pitchMax));
  const square = () => pitch - Math.max(1, Math.round(pitch * 0.17));
  const columns = () => Math.max(1, Math.floor((width + pitch - square()) / pitch));
  const heightOf = (squares: number) => Math.ceil(squares / columns()) * pitch;
  while (pitch > kPitchMin && heightOf(room) > heightMax) pitch -= 1;
  const squaresHeight = heightOf(room);
  while (pitch > kPitchMin && heightOf(most) > squaresHeight) pitch -= 1;
  // Large squares spread over the whole width. Between small ones, an uneven pixel would show.
  const stride = pitch < kSpreadFromPitch ? pitch : (width - square()) / Math.max(1, columns() - 1);
  return { columns: columns(), pitch, stride, square: square(), squaresHeight };
}

function wrappedLayout(regions: number[], squares: Amounts, { width, em }: Room): Layout {
  const largest = Math.max(...regions);
  const hasColumns = regions.length === 3 && largest <= 2;
  const across = hasColumns
    ? 3
    : Math.max(2, largest === 4 || largest > 6 ? 4 : Math.min(3, largest));
  const [cardGap, cardPadding] = [0.55 * em, 0.6 * em];
  const cardWidth = Math.max(3 * em, (width - (across - 1) * cardGap) / across);
  const heightMax = (across === 2 || hasColumns ? 4.4 : 6.2) * em;
  const grid = gridOf(squares, cardWidth - 2 * cardPadding, heightMax, 1.1 * em);
  const sizes = { cardWidth, cardPadding, cardGap, regionGap: 0.6 * em };
  return {
    isWrapped: true,
    isDense: cardWidth < 8 * em,
    isCramped: false,
    ...sizes,
    ...grid,
    across,
    hasColumns,
    middles: hasColumns
      ? regions.flatMap((size, index) =>
          Array<number>(size).fill(index * (cardWidth + cardGap) + cardWidth / 2),
        )
      : [],
    footHeight: 0,
  };
}

/**
 * Fits the cards into the room. `regions` has the number of cards in each region. A card has room
 * for the copies to come, so that it keeps its height while they arrive.
 */
export function layoutOf(regions: number[], squares: Amounts, room: Room): Layout {
  const { width, height, em } = room;
  const cards = regions.reduce((sum, size) => sum + size, 0);
  const widthWith = (inside: number, between: number) =>
    (width - (cards - regions.length) * inside - (regions.length - 1) * between) / cards;
  const isWide = cards <= kWideNodesMax && widthWith(0.7 * em, 1.8 * em) >= kWideCardEm * em;
  const spread = isWide ? Math.min(1.5, width / cards / (9.5 * em)) : cards > 12 ? 0.45 : 0.7;
  const [cardGap, regionGap] = [0.65 * em * spread, 1.8 * em * spread];
  const cardWidth = Math.min(widthWith(cardGap, regionGap), Math.max(17 * em, 0.55 * height));
  if (width < kPhoneEm * em || cardWidth < 3.4 * em) return wrappedLayout(regions, squares, room);

  const cardPadding = Math.min(em, (isWide ? 0.08 : 0.1) * cardWidth);
  const footHeight =
    room.footHeight ?? Math.min(kFootEm.most * em, Math.max(kFootEm.least * em, 0.3 * height));
  const spare = height - footHeight - kAroundSquaresEm[isWide ? 'wide' : 'dense'] * em;
  const heightMax = Math.max(3 * em, Math.min(spare, 0.36 * height));
  const grid = gridOf(
    squares,
    cardWidth - 2 * cardPadding,
    heightMax,
    Math.max(em, 0.043 * height),
  );
  let left = ((widthWith(cardGap, regionGap) - cardWidth) * cards) / 2;
  const middles = regions.flatMap((size) => {
    const first = left + cardWidth / 2;
    left += size * (cardWidth + cardGap) - cardGap + regionGap;
    return Array.from({ length: size }, (_, index) => first + index * (cardWidth + cardGap));
  });
  const sizes = { cardWidth, cardPadding, cardGap, regionGap, footHeight };
  return {
    isWrapped: false,
    isDense: !isWide,
    isCramped: grid.squaresHeight > spare,
    ...sizes,
    ...grid,
    middles,
    across: cards,
    hasColumns: false,
  };
}
