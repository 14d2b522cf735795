// @vitest-environment node
import { readFile } from 'node:fs/promises';
import { expect, test } from 'vitest';
import {
  generate,
  generateChaos,
  kChaosTypesFile,
  kTypesFile,
} from '../scripts/generate_types.mjs';

test('the committed types are what the contract generates', async () => {
  expect(await readFile(kTypesFile, 'utf8'), 'run `npm run types`').toBe(await generate());
});

test("the committed types of chaosd's API are what its schema generates", async () => {
  expect(await readFile(kChaosTypesFile, 'utf8'), 'run `npm run types`').toBe(
    await generateChaos(),
  );
}, 60_000);
