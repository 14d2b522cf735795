const kSecond = 1_000;
const kMinute = 60 * kSecond;
const kHour = 60 * kMinute;
const kDay = 24 * kHour;

// Without Intl, whose data takes longer to load than all the rest of the page's script.
const kMonths =
  'January February March April May June July August September October November December';

/** For unknown values, which are never shown as 0. */
export const kUnknown = '–';

export function count(value: number | null): string {
  return value === null ? kUnknown : String(value).replace(/\B(?=(\d{3})+(\.|$))/g, ',');
}

/** "7 %", "0.4 %", "under 0.1 %": a share that is not zero is never shown as 0 %. */
export function percent(value: number | null, unit = ' %'): string {
  if (value === null) return kUnknown;
  if (value > 0 && value < 0.1) return `under 0.1${unit}`;
  return `${value < 1 ? Math.round(value * 10) / 10 : Math.round(value)}${unit}`;
}

/** "3 s", "2 min 5 s", "1 h 4 min": two units at most, whole seconds, never negative. */
export function duration(ms: number): string {
  const rest = Math.max(0, ms);
  if (rest < kMinute) return `${Math.floor(rest / kSecond)} s`;
  if (rest < kHour) return two(rest, kMinute, 'min', kSecond, 's');
  if (rest < kDay) return two(rest, kHour, 'h', kMinute, 'min');
  return two(rest, kDay, 'd', kHour, 'h');
}

function two(
  ms: number,
  large: number,
  largeName: string,
  small: number,
  smallName: string,
): string {
  const remainder = Math.floor((ms % large) / small);
  const head = `${Math.floor(ms / large)} ${largeName}`;
  return remainder === 0 ? head : `${head} ${remainder} ${smallName}`;
}

/** "16 s", "2:40", "1:02:40": rounded up, so that 0 s means that the time is over. */
export function countdown(ms: number): string {
  const seconds = Math.max(0, Math.ceil(ms / kSecond));
  return seconds < 60 ? `${seconds} s` : minutes(seconds);
}

function minutes(seconds: number): string {
  const [h, m, s] = [Math.floor(seconds / 3600), Math.floor(seconds / 60) % 60, seconds % 60];
  return h > 0 ? `${h}:${padded(m)}:${padded(s)}` : `${m}:${padded(s)}`;
}

function padded(part: number): string {
  return String(part).padStart(2, '0');
}

/** Since the start of something: "0.0 s", "+4.9 s", "+36 s", "+1:15", "−2.0 s". */
export function offset(ms: number): string {
  const sign = Math.abs(ms) < 50 ? '' : ms < 0 ? '−' : '+';
  const seconds = Math.abs(ms) / kSecond;
  if (seconds < 9.95) return `${sign}${seconds.toFixed(1)} s`;
  const whole = Math.round(seconds);
  return whole < 60 ? `${sign}${whole} s` : `${sign}${minutes(whole)}`;
}

/** Since the start of something, in whole seconds as on a stopwatch: "0:04", "1:15", "−0:02". */
export function stopwatch(ms: number): string {
  const seconds = Math.round(ms / kSecond);
  return `${seconds < 0 ? '−' : ''}${minutes(Math.abs(seconds))}`;
}

/** The time of day within the last 24 hours, and otherwise the day: "11:34:28", "14 Dec". */
export function since(atMs: number, nowMs: number): string {
  if (nowMs - atMs < kDay) return timeOfDay(atMs);
  const at = new Date(atMs);
  return `${at.getDate()} ${kMonths.split(' ')[at.getMonth()]?.slice(0, 3)}`;
}

export function ago(ms: number): string {
  return ms < kSecond ? 'just now' : `${duration(ms)} ago`;
}

export function timeOfDay(atMs: number): string {
  const at = new Date(atMs);
  return [at.getHours(), at.getMinutes(), at.getSeconds()].map(padded).join(':');
}

export function dayAndTime(atMs: number): string {
  const at = new Date(atMs);
  return `${at.getDate()} ${kMonths.split(' ')[at.getMonth()]}, ${timeOfDay(atMs)}`;
}

export function plural(amount: number, one: string): string {
  return `${count(amount)} ${amount === 1 ? one : `${one}s`}`;
}

/** "n1", "n1 and n2", "n1, n2 and n3"; with more than `max`, "n1, n2 and 5 more". */
export function list(names: string[], max = 4): string {
  const shown = names.length > max ? names.slice(0, max - 1) : names;
  const last = names.length > max ? `${names.length - shown.length} more` : shown.at(-1);
  const head = names.length > max ? shown : shown.slice(0, -1);
  return head.length === 0 ? (last ?? '') : `${head.join(', ')} and ${last}`;
}

export function nodeNames(ids: number[]): string {
  return list([...ids].sort((a, b) => a - b).map((id) => `n${id}`));
}
