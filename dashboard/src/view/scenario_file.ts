// Writes a scenario as the YAML file that `faultline run` reads.
import type { Scenario } from './scenarios';

/** A list under these keys has its entries on lines of their own. */
const kBlockLists = ['method', 'faults', 'abort', 'alerts'];

function entriesOf(value: object): [string, unknown][] {
  const entries = Object.entries(value).filter(([, item]) => item !== null && item !== undefined);
  return entries.sort(([a], [b]) => Number(b === 'kind') - Number(a === 'kind'));
}

function inline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(inline).join(', ')}]`;
  if (value && typeof value === 'object')
    return `{${entriesOf(value)
      .map(([key, item]) => `${inline(key)}: ${inline(item)}`)
      .join(', ')}}`;
  const isPlain =
    typeof value === 'string' &&
    /^[a-z][\w.= -]*\w$/i.test(value) &&
    !/^(true|false|null|yes|no|on|off)$/i.test(value);
  return isPlain ? value : JSON.stringify(value);
}

function linesOf(key: string, value: unknown, isTop = false): string[] {
  const block = (item: object) => entriesOf(item).flatMap((entry) => linesOf(...entry));
  const entry = (item: object) => block(item).map((line, index) => (index ? '  ' : '- ') + line);
  let below: string[] = [];
  if (Array.isArray(value)) below = kBlockLists.includes(key) ? value.flatMap(entry) : [];
  else if (isTop && value && typeof value === 'object') below = block(value);
  return below.length > 0
    ? [`${key}:`, ...below.map((line) => `  ${line}`)]
    : [`${key}: ${inline(value)}`];
}

export function yamlOf({ order, accept }: Scenario): string {
  const { name: title, steady_state: steady, steps: method, expect, abort } = order;
  const file = {
    title,
    accept: accept?.length ? accept : null,
    'steady-state': steady,
    method,
    expect,
    abort,
  };
  return entriesOf(file)
    .map(([key, value]) => `${linesOf(key, value, true).join('\n')}\n`)
    .join('\n');
}

export function fileNameOf({ shippedAs, title }: Scenario): string {
  return `${
    shippedAs ??
    title
      .toLowerCase()
      .match(/[a-z\d]+/g)
      ?.join('-') ??
    'scenario'
  }.yaml`;
}

/** Hands the scenario's file to the browser. */
export function download(scenario: Scenario): void {
  const link = document.createElement('a');
  link.href = `data:application/yaml,${encodeURIComponent(yamlOf(scenario))}`;
  link.download = fileNameOf(scenario);
  link.click();
}
