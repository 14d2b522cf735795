// Plays the lesson on a demo as `make demo` starts it, or with FAULTLINE_E2E_NODES (3 or 5):
//   node run_lesson.mjs [DIR]    DIR is a build; the default is FAULTLINE_BUILD, or build/demo
import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { lessonOn } from './lesson.mjs';
import { Page } from './lib/page.mjs';
import { Stage } from './lib/stage.mjs';

const root = fileURLToPath(new URL('../../', import.meta.url));
const build = resolve(process.argv[2] ?? process.env['FAULTLINE_BUILD'] ?? `${root}build/demo`);
const pictures = resolve(root, 'build/e2e/lesson');
await mkdir(pictures, { recursive: true });
process.env['FAULTLINE_E2E_NODES'] ??= 'as-make-demo';

let stage, page;
let passed = 0;
let doing = 'the stage';
try {
  stage = await Stage.start(build, resolve(pictures, 'demo'));
  page = await Page.open(stage.url, pictures, { lesson: true });
  for (const [name, check] of await lessonOn(page, stage)) {
    const began = Date.now();
    doing = name;
    await check();
    passed += 1;
    console.log(`  ok    ${name} (${(Date.now() - began) / 1000} s)`);
  }
} catch (error) {
  process.exitCode = 1;
  console.log(`  FAIL  ${doing}\n        ${error.stack ?? error}`);
  await page?.picture('failed').catch(() => {});
} finally {
  await page?.close();
  await stage?.end();
}
const failed = process.exitCode ? ' | 1 failed' : '';
console.log(`\n Tests  ${passed} passed${failed}; pictures in ${pictures}`);
