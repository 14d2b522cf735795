// Stop and Start on the cards of containers:
//   node containers.mjs URL    of the compose file with three nodes (tests/integration/docker/test_compose.py)
//   node containers.mjs LINK    of `faultline up`, which only watches without its token
//   node containers.mjs URL lesson    first takes the whole lesson, on the profile six
import { strict as assert } from 'node:assert';
import { execFile } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { closeLesson, lessonOn } from './lesson.mjs';
import { Clients } from './lib/clients.mjs';
import { Page } from './lib/page.mjs';
import { until } from './lib/stage.mjs';
import { startAfterFailure, stopAndStart } from './stop_and_start.mjs';

const kSettleMs = 360_000;
const pictures = fileURLToPath(new URL('../../build/e2e/containers', import.meta.url));
await mkdir(pictures, { recursive: true });
const docker = async (...words) => (await promisify(execFile)('docker', words)).stdout.trim();

const link = new URL(process.argv[2]);
const url = link.origin;
const state = async () => (await fetch(`${url}/api/v1/state`)).json();
const page = await Page.open(url, pictures);

/** Waits until the node that the lesson had stopped has got its share of the replicas back. */
function untilRebalanced() {
  // A node that returns gets no replicas for 30 s, and the nodes count theirs every 10 s.
  const kQuietMs = 45_000;
  let counts, since;
  const isQuiet = async () => {
    const now = (await state()).nodes.map((node) => node.ranges).join();
    if (now !== counts) [counts, since] = [now, Date.now()];
    return Date.now() - since >= kQuietMs;
  };
  return until('no replica moves', isQuiet, 2 * kSettleMs);
}

async function takeLesson(clients) {
  await page.untilText(page.tab.getByTestId('tables'), /^All \d+ tables respond/, kSettleMs);
  await page.tab.keyboard.press('n');
  for (const [name, check] of await lessonOn(page, { url, exporter: url, state }, clients)) {
    console.log(name);
    await check();
  }
  await closeLesson(page);
  await untilRebalanced();
}

/** The page says how to get the link, and then takes its token out of the address. */
async function openLink() {
  const notice = page.tab.getByTestId('needs-token');
  await page.untilText(notice, /faultline up/, kSettleMs);
  assert.equal(await page.button('Heal everything').count(), 0);
  await page.picture('watching');
  await page.tab.goto(link.href);
  await notice.waitFor({ state: 'detached' });
  assert.doesNotMatch(page.tab.url(), /token/);
  await page.tab.reload();
  await page.untilHeadline(/^All is well/, kSettleMs);
  await page.picture('with-the-link');
}

try {
  await page.untilHeadline(/^All is well/, kSettleMs);
  if (link.hash) await openLink();
  const { targets, nodes } = await state();
  const nameOf = (id) => targets.find((target) => target.node_id === id).name;
  // No SQL port is published, so the clients run in the nodes' containers.
  const program = await docker('inspect', '--format={{.Path}}', nameOf(1));
  const addressOf = (id) => nodes.find((node) => node.node_id === id).sql_address;
  const sql = (id) => ['exec', nameOf(id), program, 'sql', '--insecure', `--host=${addressOf(id)}`];
  const clients = new Clients((id) => ['docker', ...sql(id)]);
  const tables = ['accounts', 'cards'].map(
    (name) => `TABLE bank.${name} (id INT8 PRIMARY KEY, note STRING)`,
  );
  for (const what of ['DATABASE bank', ...tables]) await docker(...sql(1), '-e', `CREATE ${what}`);
  if (process.argv[3] === 'lesson') await takeLesson(clients);
  // Before v25.2, the last replica serves reads for as long as the liveness range has a quorum.
  const [major, minor] = /v(\d+)\.(\d+)/.exec(nodes[0].version).slice(1).map(Number);
  if (nodes.length === 3 || major * 10 + minor >= 252) await stopAndStart(page, url, clients);
  await page.untilHeadline(/^All is well/, kSettleMs);
  await docker('stop', nameOf(2));
  await startAfterFailure(page, 2);
  await page.untilHeadline(/^All is well/, kSettleMs);
  assert.deepEqual(page.complaints, []);
} catch (error) {
  await page.picture('failed');
  await fetch(`${url}/api/chaos/v1/heal`, { method: 'POST' });
  throw error;
} finally {
  await page.close();
}
