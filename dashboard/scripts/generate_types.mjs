// Writes src/stream/types.ts from schema/stream.schema.json, and src/api/chaos_types.ts from
// schema/chaos-api.yaml. They are committed, for editors and for the review of a change to the
// contract. A test compares them.
import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { load } from 'js-yaml';
import { compile } from 'json-schema-to-typescript';
import { readStreamSchema } from './stream_schema.mjs';

export const kTypesFile = fileURLToPath(new URL('../src/stream/types.ts', import.meta.url));
export const kChaosTypesFile = fileURLToPath(new URL('../src/api/chaos_types.ts', import.meta.url));

export function generate() {
  return compile(readStreamSchema(), 'Frame', {
    additionalProperties: false,
    bannerComment: '// Generated from schema/stream.schema.json by `npm run types`. Do not edit.',
    style: { singleQuote: true, printWidth: 100 },
  });
}

/** The documents that the page sends or reads, and all that they refer to. */
const kChaosDocuments = [
  'Acceptance',
  'Capabilities',
  'ExperimentList',
  'ExperimentRecord', 'ExperimentPlan', 'FaultRecord',
  'Lesson',
  'LessonOrder',
  'PlanNotAccepted',
];

export async function generateChaos() {
  const text = await readFile(new URL('../../schema/chaos-api.yaml', import.meta.url), 'utf8');
  const { schemas } = load(text.replaceAll('#/components/schemas/', '#/$defs/')).components;
  const anyOf = kChaosDocuments.map((name) => ({ $ref: `#/$defs/${name}` }));
  return compile({ anyOf, $defs: schemas }, 'ChaosDocument', {
    additionalProperties: false,
    ignoreMinAndMaxItems: true,
    bannerComment: '// Generated from schema/chaos-api.yaml by `npm run types`. Do not edit.',
    style: { singleQuote: true, printWidth: 100 },
  });
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  await writeFile(kTypesFile, await generate());
  await writeFile(kChaosTypesFile, await generateChaos());
}
