// Presses the lesson's main button as soon as it is ready, and nothing else. That must tell the whole
// story. Each screen is kept as a picture.
//   node run_main_button.mjs [WIDTHxHEIGHT…]    FAULTLINE_BUILD names the programs
import { strict as assert } from 'node:assert';
import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { look } from './lesson.mjs';
import { Page } from './lib/page.mjs';
import { Stage, until } from './lib/stage.mjs';

const kLessonMs = 1_500_000;
const kStory = [
  /commits as soon as a quorum/,
  /still a quorum/,
  /stops responding/,
  /has its quorum again/,
  /partition has cut off/,
  /Consistency kept/,
  /reconnect|both clients read/,
  /The cluster waits/,
  /no operator had to step in/,
];

/** Takes the lesson to its end, and returns the texts that it showed. */
async function take(page, pictures) {
  const { tab } = page;
  const texts = [];
  let last = '';
  const isFinished = async () => {
    const { text, button, isReady, question } = await look(page);
    if (last !== (last = [text, button, isReady, question].join(' | '))) {
      texts.push(text);
      console.log(`        ${texts.length}: ${last}`);
      await tab.screenshot({ path: resolve(pictures, `${texts.length}.png`) });
    }
    if (await tab.getByText('Now try your own cluster').count()) return true;
    const target = question
      ? tab.getByRole('dialog').getByRole('button', { name: /^(Kill|Isolate)/ })
      : isReady && tab.locator('#lesson-next[aria-disabled=false]').filter({ hasText: button });
    // The button may have changed meanwhile. The next look tells.
    if (target) await target.click({ timeout: 2_000 }).catch(() => {});
    return false;
  };
  await until('the lesson is finished', isFinished, kLessonMs);
  await tab.screenshot({ path: resolve(pictures, 'finished.png') });
  return texts;
}

const root = resolve(import.meta.dirname, '../..');
const build = resolve(process.env['FAULTLINE_BUILD'] ?? `${root}/build/demo`);
const sizes = process.argv.length > 2 ? process.argv.slice(2) : ['390x720', '1366x650'];
process.env['FAULTLINE_E2E_NODES'] = 'as-make-demo';
for (const size of sizes) {
  const pictures = resolve(root, `build/e2e/main-button-${size}`);
  await mkdir(pictures, { recursive: true });
  const stage = await Stage.start(build, resolve(pictures, 'demo'));
  let page;
  try {
    page = await Page.open(stage.url, pictures, { lesson: true });
    const [width, height] = size.split('x').map(Number);
    await page.tab.setViewportSize({ width, height });
    let texts = await take(page, pictures);
    for (const part of kStory) {
      const at = texts.findIndex((text) => part.test(text));
      assert.ok(at >= 0, `the lesson did not say ${part} in its turn`);
      texts = texts.slice(at);
    }
    assert.deepEqual(page.complaints, []);
  } finally {
    await page?.close();
    await stage.end();
  }
}
console.log(`\n Tests  ${sizes.length} passed`);
