// The page does not know how Faultline was started. Its hints must work under `faultline up` too.
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const surface = readFileSync('../tests/promises/surface.txt', 'utf8').split('\n');
const namesOf = (line: RegExp) =>
  surface
    .filter((one) => line.test(one))
    .join(' ')
    .split(' ');
const shown = globSync('src/**/*.{ts,svelte}')
  .filter((file) => !file.endsWith('types.ts'))
  .map((file) => readFileSync(file, 'utf8').replace(/\/\*[^]*?\*\/|\/\/ .*/g, ''))
  .join('\n');

test.each([
  ['flag', /--[a-z]+\.[a-z-]+/g, /^flag faultline up:/],
  ['variable', /FAULTLINE_[A-Z_]+/g, /^variable faultline-(exporter|chaosd):/],
])('every %s of the daemons that the page names exists', (_, name, line) => {
  const named = shown.match(name) ?? [];
  expect(named).not.toEqual([]);
  expect(named.filter((one) => !namesOf(line).includes(one))).toEqual([]);
});
