// Makes two overlapping faults by hand, saves them as a scenario, and runs that file unedited:
//   node run_saved_scenario.mjs    on the build in FAULTLINE_BUILD, or build/demo
import { strict as assert } from 'node:assert';
import { mkdir, readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Page } from './lib/page.mjs';
import { Stage } from './lib/stage.mjs';
import { stop } from './stop_and_start.mjs';

const kSettleMs = 240_000;
const kOverlapMs = 15_000;
const root = fileURLToPath(new URL('../../', import.meta.url));
const pictures = resolve(root, 'build/e2e/saved');
await mkdir(pictures, { recursive: true });
process.env['FAULTLINE_E2E_NODES'] ??= 'as-make-demo';

/** Checks the page on a phone and on a laptop, in both themes. */
async function look(page, name) {
  for (const [width, height] of [
    [390, 844],
    [1280, 720],
  ]) {
    await page.tab.setViewportSize({ width, height });
    assert.deepEqual(await page.axeFindings(`${name}-${width}`), []);
    assert.equal(await page.tab.evaluate(() => document.documentElement.scrollWidth), width);
  }
}

/** The lesson hides the story, and must not hide this button with it. */
async function stopDuringLesson(page) {
  await page.tab.locator('#lesson-next[aria-disabled=false]').click({ timeout: kSettleMs });
  await page.button('Add 1').first().waitFor();
  await stop(page, 2);
  await page.button('Save as scenario').click({ trial: true, timeout: kSettleMs });
  await page.picture('lesson');
  await page.tab.getByRole('button', { name: /^Close the lesson/ }).click();
}

async function saveTwoFaults(page) {
  await stopDuringLesson(page);
  await page.untilWord(2, 'Down', kSettleMs);
  await page.act('Pause', 3);
  await pause(kOverlapMs);
  await page.row(2).getByRole('button', { name: 'Start n2' }).click();
  await page.undo(3);
  await page.button('Save as scenario').click();
  const download = await page.tab.waitForEvent('download', { timeout: kSettleMs });
  const file = resolve(pictures, download.suggestedFilename());
  await download.saveAs(file);
  assert.match(
    await readFile(file, 'utf8'),
    /kind: stop\s+node_id: 2.*kind: pause\s+node_id: 3\s+after_s.*healed_within_s/s,
  );
  return file;
}

async function watchRun(page) {
  await page.button('Stop n2, then pause n3').click({ timeout: kSettleMs });
  await page.untilWord(2, 'Down', kSettleMs);
  await look(page, 'running');
  await page.tab.getByTestId('result').waitFor({ timeout: kSettleMs });
}

const stage = await Stage.start(
  resolve(process.env['FAULTLINE_BUILD'] ?? `${root}build/demo`),
  resolve(pictures, 'demo'),
);
let page;
try {
  page = await Page.open(stage.url, pictures, { lesson: true });
  await page.untilHeadline(/^All is well/, kSettleMs);
  await page.openTab('Tests');
  await look(page, 'tests');
  await page.tab.goBack();
  const file = await saveTwoFaults(page);
  await look(page, 'saved');
  const [output] = await Promise.all([
    stage.faultline('run', file, '--yes', '--json'),
    watchRun(page),
  ]);
  const [{ result, report }] = JSON.parse(output).runs;
  assert.equal(result, 'passed');
  assert.deepEqual(
    report.faults.map(({ kind }) => kind),
    ['stop', 'pause'],
  );
  await look(page, 'passed');
  assert.deepEqual(page.complaints, []);
  console.log(`\n Tests  1 passed; pictures in ${pictures}`);
} finally {
  await page?.close();
  await stage.end();
}
