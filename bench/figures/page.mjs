// usage: page.mjs BUILD DIRECTORY ROUNDS SECONDS. The last line of stdout is JSON, in milliseconds:
//   page_ms     from `kill -9` of a node of the demo to its row changed, for each round
//   history_ms  from opening the page during an outage to 15 minutes of the exporter's history drawn
//   large       for each view, the tasks over 50 ms while 200 nodes change 10 times a second for SECONDS
import { mkdir, mkdtemp, writeFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';
import { Page } from '../../tests/e2e/lib/page.mjs';
import { Stage, until } from '../../tests/e2e/lib/stage.mjs';

const [build, directory, rounds, seconds] = process.argv.slice(2);
const pause = (ms) => new Promise((done) => setTimeout(done, ms));
// A browser or a program that does not answer must not stop the benchmark. Both end with this process.
const limitS = 420 + 20 * Number(rounds) + 3 * Number(seconds);
setTimeout(() => {
  console.error(`page: not finished after ${limitS} s`);
  process.exit(1);
}, limitS * 1_000).unref();

const kUndisturbedMs = 300;

async function flips(page, stage) {
  await page.untilHeadline(/^All is well/, 90_000);
  await stage.closedIncident(90_000);
  const took = [];
  for (let round = 0; round < Number(rounds); round += 1) {
    await page.untilWord(2, 'Live', 90_000);
    const pid = await stage.pidOfNode(2);
    await page.watchWord(2, ['Down', 'Silent', 'Suspect']);
    // Playwright works in the page's own thread, so it does nothing around the kill.
    await pause(kUndisturbedMs);
    // From the signal, a little before the process is gone: on a busy machine that instant is seen late.
    const killed = Date.now();
    process.kill(pid, 'SIGKILL');
    await pause(kUndisturbedMs);
    took.push((await page.changedAt(2)) - killed);
    await page.untilWord(2, 'Down', 10_000);
    await fetch(`${stage.url}/api/chaos/node/start?name=crdb-2`, {
      method: 'POST',
    });
  }
  return took;
}

/** Files for --recorder.dir: the last 15 minutes are the given recording, again and again. */
async function repeat(text, folder) {
  const times = [...text.matchAll(/"timestamp":(\d+)/g)].map(([, at]) => Number(at));
  const length = times.at(-1) - times[0] + 1;
  await mkdir(folder);
  const now = Date.now();
  for (let at = now - length; at > now - 900_000 - length; at -= length) {
    const moved = text
      .replaceAll(/\b1\d{12}\b/g, (time) => Number(time) - times[0] + at)
      .replaceAll('"boot":"', `"boot":"${at}-`)
      .replaceAll('"f-', `"f-${at}-`);
    await writeFile(`${folder}/${at}.ndjson.gz`, gzipSync(moved));
  }
}

/** A node is killed for 20 s in each minute of the history, and is down when the page opens. */
async function history(page, stage) {
  const kill = (durationS) =>
    fetch(`${stage.url}/api/chaos/v1/faults`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ kind: 'kill', node_id: 2, duration_s: durationS }),
    }).then(async (answer) => answer.ok || Promise.reject(new Error(await answer.text())));
  await page.untilHeadline(/^All is well/, 90_000);
  const from = Date.now();
  await kill(20);
  await pause(60_000);
  const recording = await fetch(`${stage.exporter}/api/v1/recording?from=${from}`);
  await repeat(await recording.text(), `${directory}/recording`);
  page.outage = true;
  await stage.watch(`${directory}/recording`);
  await page.tab.reload();
  await page.untilHeadline(/^All is well/, 90_000);
  await kill(90);
  await pause(10_000);
  await page.tab.addInitScript(() => {
    // The bar below the axis begins where the history begins. The charts are drawn one frame later.
    const look = () => {
      const bar = document.querySelector('input[type=range]');
      if (!bar || bar.max - bar.min <= 840_000) requestAnimationFrame(look);
      else requestAnimationFrame(() => (window.drawn = performance.now()));
    };
    look();
  });
  const open = async () => {
    await page.tab.goto(stage.url);
    await pause(1_000);
    await page.tab.goto(stage.url, { waitUntil: 'commit' });
    await pause(1_500);
    return page.until('it is drawn', () => page.tab.evaluate(() => window.drawn));
  };
  const took = [];
  for (let round = 0; round < 9; round += 1) took.push(await open());
  return took;
}

/** Passes on what the exporter says first. Then each node of the fleet, which stands still, changes once a second. */
function keepChanging(socket) {
  let snapshot;
  let timer;
  const tick = () => {
    const [timestamp, seq] = [Date.now(), ++snapshot.seq];
    const due = snapshot.nodes.filter((node) => node.node_id % 10 === seq % 10);
    const change = (node) => ({ ranges: node.ranges + (seq % 7), leader_ranges: seq % 13, process: { read_at_ms: timestamp } });
    const nodes = Object.fromEntries(due.map((node) => [node.node_id, change(node)]));
    const head = { v: 1, type: 'delta', boot: snapshot.boot, seq, base_seq: seq - 1 };
    socket.send(JSON.stringify({ ...head, set: { seq, timestamp }, nodes, removed_nodes: [] }));
  };
  socket.connectToServer().onMessage((text) => {
    if (timer) return;
    socket.send(text);
    const frame = JSON.parse(text);
    snapshot = frame.snapshot ?? snapshot;
    if (frame.type === 'delta') snapshot.seq = frame.seq;
    if (frame.type === 'ranges') timer = setInterval(tick, 100).unref();
  });
}

async function load(page, stage) {
  await stage.watch('fleet 200 1900');
  const isCounted = async () => (await stage.state().catch(() => ({}))).nodes?.filter((node) => node.ranges).length >= 198;
  await until('the fleet is read', isCounted, 120_000);
  await pause(15_000);
  return { grid: await loadOf(page, stage, 'cluster'), operate: await loadOf(page, stage, 'operate') };
}

async function loadOf(page, stage, view) {
  const tab = (await page.another()).tab;
  await tab.routeWebSocket('**/ws', keepChanging);
  await tab.goto(`${stage.url}/?tab=${view}`);
  await pause(5_000);
  await tab.evaluate(() => {
    window.tasks = [];
    new PerformanceObserver((list) =>
      window.tasks.push(...list.getEntries().map((entry) => Math.round(entry.duration))),
    ).observe({ entryTypes: ['longtask'] });
  });
  await pause(Number(seconds) * 1_000);
  const tasks = await tab.evaluate(() => window.tasks);
  const shown = await tab.locator('main').textContent();
  const mode = await tab.getByTestId('mode').textContent();
  if (!/200 nodes/.test(shown) || mode !== 'Live') throw new Error(`the page says ${mode}: ${shown}`);
  await tab.close();
  return tasks;
}

async function onNewDemo(measure) {
  const stage = await Stage.start(build, await mkdtemp(`${directory}/demo-`));
  let page;
  try {
    page = await Page.open(stage.url, directory);
    return await measure(page, stage);
  } finally {
    await page?.close();
    await stage.end();
  }
}

// After so many kills a node counts as in a crash loop, so the history needs another cluster.
const page_ms = await onNewDemo(flips);
const second = await onNewDemo(async (page, stage) => {
  const history_ms = await history(page, stage);
  await page.tab.goto('about:blank');
  return { history_ms, large: await load(page, stage) };
});
console.log(JSON.stringify({ page_ms, ...second }));
