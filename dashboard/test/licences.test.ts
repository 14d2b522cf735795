import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { afterAll, expect, test } from 'vitest';
import { licencesOf } from '../scripts/licences.mjs';

const root = mkdtempSync(`${tmpdir()}/licences-`);
afterAll(() => rmSync(root, { recursive: true }));

test('a file belongs to the innermost package, and our own files to none', () => {
  const folder = `${root}/node_modules/outer/node_modules/@scope/inner`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(`${folder}/package.json`, '{"version": "1.2.3"}');
  writeFileSync(`${folder}/License.md`, 'Use it\r\nfreely.\r\n');
  const found = licencesOf([`${folder}/a.js`, `${folder}/src/b.js`, `${root}/src/main.ts`]);
  expect([...found]).toEqual([['@scope/inner', '@scope/inner 1.2.3\n\nUse it\nfreely.\n']]);
});

test('a package without a licence fails the build', () => {
  mkdirSync(`${root}/node_modules/bare`, { recursive: true });
  expect(() => licencesOf([`${root}/node_modules/bare/a.js`])).toThrow('bare has no licence');
});
