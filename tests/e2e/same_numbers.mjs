// Random faults, after which the page, `faultline status` and the report must show the same numbers.
import { strict as assert } from 'node:assert';
import { until } from './lib/stage.mjs';

const kRuns = Number(process.env['FAULTLINE_E2E_RUNS'] ?? 2);
const kSeed = Number(process.env['FAULTLINE_E2E_SEED'] ?? 26);
const kCloseMs = 180_000;

/** Returns a function that picks one of a list; the same ones for the same seed. */
function picker(seed) {
  let state = seed >>> 0;
  return (choices) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return choices[Math.floor((state / 2 ** 32) * choices.length)];
  };
}

/** "4.9 s" and "2 min 5 s" in milliseconds. */
function millisecondsOf(text) {
  const part = (unit) => Number(new RegExp(`([\\d.]+) ${unit}`).exec(text)?.[1] ?? 0);
  return 60_000 * part('min') + 1_000 * part('s');
}

async function compare(page, stage, id) {
  const address = `${stage.url}/api/v1/reports/${id}`;
  const report = await (await fetch(`${address}?format=json`)).json();
  const markdown = await (await fetch(`${address}?format=md`)).text();
  const status = await stage.faultline('status');
  const { incident } = JSON.parse(await stage.faultline('status', '--output=json')).judgement;
  assert.ok(status.replace(/\s+/g, ' ').includes(report.title), status);
  const details = await stage.faultline(.../Details: faultline (.+)/.exec(status)[1].split(' '));
  const figure = (label) => new RegExp(`^  (\\S.*?) +${label}$`, 'm').exec(details)?.[1];

  assert.deepEqual(
    [
      incident.id,
      incident.clients_affected_ms,
      incident.without_quorum_max,
      incident.without_quorum_ms,
      incident.writes_lost,
    ],
    [
      id,
      report.clients.affected_ms,
      report.ranges.without_quorum_max,
      report.ranges.without_quorum_ms,
      report.writes.lost,
    ],
  );
  const outage = report.downtime.unavailable?.text;
  assert.equal(figure('with data unavailable'), outage);
  const affected = figure('of failed test writes');
  assert.deepEqual(
    (await page.tab.getByTestId('failed-for').allInnerTexts()).map((text) => text.trim()),
    report.clients.affected_ms > 0 ? [`Test writes failed for ${affected}.`] : [],
  );
  assert.ok(Math.abs(millisecondsOf(affected) - report.clients.affected_ms) <= 500, details);
  assert.ok(markdown.includes(affected.replace('at least ', '')), markdown);
  assert.equal(
    Number(/\d+/.exec(figure('of \\d+ ranges without quorum, at worst'))),
    report.ranges.without_quorum_max,
  );
  assert.equal(await page.text(page.tab.getByTestId('outcome')), report.summary);
  await page.wholeStory();
  const lines = await page.story.locator('li:not(.next) .sentence').allTextContents();
  assert.deepEqual(
    lines.map((line) => line.trim()),
    report.story.map((line) => line.sentence),
  );
  return `clients ${affected}, ${report.ranges.without_quorum_max} ranges without quorum`;
}

export async function sameNumbers(page, stage, healthy) {
  const pick = picker(kSeed);
  for (let run = 1; run <= kRuns; run += 1) {
    await healthy(page);
    const before = (await stage.closedIncident(kCloseMs))?.id;
    const kind = pick(['kill', 'pause', 'stop']);
    const nodes = new Set(pick([[1], [1, 2], [1, 2, 3]]).map(() => `n${pick([1, 2, 3, 4, 5])}`));
    const order = ['fault', kind, ...nodes, `--for=${pick([2, 5, 9, 14])}s`, '--yes', '--wait'];
    console.log(`        seed ${kSeed}, run ${run}: faultline ${order.join(' ')}`);
    await stage.faultline(...order);
    const { id } = await stage.closedIncident(kCloseMs);
    assert.notEqual(id, before);
    await page.tab.getByRole('heading', { name: /^Last incident/ }).waitFor();
    await until('the report is closed', async () => {
      const answer = await fetch(`${stage.url}/api/v1/reports/${id}`);
      return (await answer.json()).closed_at_ms;
    });
    console.log(`          ${await compare(page, stage, id)}`);
  }
}
