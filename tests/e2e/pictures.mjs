// Pictures of the page in every state, from the running product: in both themes, for a wall, a desk, a laptop and a phone.
//   npm run pictures -- [BUILD [PATTERN]]     build/release, or FAULTLINE_BUILD; only matching parts
// They are in build/e2e/pictures; the README's moving picture is docs/rebuilding.webp.
import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { movingPicture } from "./lib/moving_picture.mjs";
import { Page } from "./lib/page.mjs";
import { Stage } from "./lib/stage.mjs";

const root = fileURLToPath(new URL("../../", import.meta.url));
const build = resolve(
  process.argv[2] ??
    process.env["FAULTLINE_BUILD"] ??
    join(root, "build/release"),
);
const pattern = new RegExp(process.argv[3] ?? ".");
const folder = join(root, "build/e2e/pictures");
const kSizes = [
  { name: "desk", width: 1440, height: 900 },
  { name: "laptop", width: 1280, height: 720 },
  { name: "wall", width: 1920, height: 1080, wall: true },
  { name: "phone", width: 390, height: 844 },
];
const kSettleMs = 120_000;
const pause = (ms) => new Promise((done) => setTimeout(done, ms));

/** `open` and `close` run around each picture, for what does not outlast a change of size. */
async function pictures(page, state, { open, close } = {}) {
  for (const { name, width, height, wall } of kSizes) {
    await page.tab.setViewportSize({ width, height });
    if (wall) await page.tab.keyboard.press("w");
    await pause(300);
    // All of it, with the buttons at its end.
    const all = await page.tab.evaluate(
      () => document.documentElement.scrollHeight,
    );
    if (name === "phone")
      await page.tab.setViewportSize({ width, height: Math.max(height, all) });
    await pause(300);
    await open?.();
    for (const colorScheme of ["dark", "light"]) {
      await page.tab.emulateMedia({ colorScheme });
      await pause(150); // The charts are drawn again in the theme's colours.
      await page.tab.screenshot({ path: join(folder, `${state}-${name}-${colorScheme}.png`) });
    }
    await close?.();
    if (wall) await page.tab.keyboard.press("w");
  }
  await page.tab.setViewportSize(kSizes[0]);
  console.log(state);
}

function withMenu(page, state, button) {
  const open = async () => {
    await button.click();
    await page.untilText(page.tab.getByTestId("plan"), /would/);
    await pause(800);
  };
  return pictures(page, state, { open, close: () => page.tab.keyboard.press("Escape") });
}

const stageOf = (page) => page.tab.getByTestId("rebuild").getAttribute("data-stage");
const untilStage = (page, wanted) =>
  page.until(`the stage is ${wanted}`, async () => (await stageOf(page)) === wanted, 2 * kSettleMs);

/** Films the lesson's partition and its rebuilding, for the README. */
async function filmLesson(page) {
  const frames = [];
  const film = async (ms) => frames.push({ png: await page.tab.screenshot(), ms });
  const ready = (words) => page.tab.locator("#lesson-next[aria-disabled=false]").filter({ hasText: words });
  const next = (words) => ready(words).click({ timeout: kSettleMs });
  /** Stops the animations that a click has begun, and takes a picture of each tenth of a second. */
  const filmWrite = async (words, seconds) => {
    await next(words);
    const map = page.tab.getByTestId("map");
    const held = await page.until("the write travels", () =>
      map.evaluate((one) => (window.held = one.getAnimations({ subtree: true })).map((animation) => animation.pause()).length),
    );
    for (let ms = 0; held && ms <= 1_000 * seconds; ms += 100) {
      await map.evaluate((_, at) => window.held.forEach((animation) => (animation.currentTime = at)), ms);
      await film(100);
    }
    await map.evaluate(() => window.held.forEach((animation) => animation.cancel()));
  };
  /** Takes a picture at every step for as long as a stage lasts, and shows each for less time. */
  const filmStage = async (stage, stepMs) => {
    const end = Date.now() + 2 * kSettleMs;
    while ([stage, "unknown"].includes(await stageOf(page)) && Date.now() < end)
      await Promise.all([film(300), pause(stepMs)]);
  };
  const consent = page.tab.getByRole("dialog").getByRole("button", { name: /^(Kill|Isolate)/ });
  await page.tab.addLocatorHandler(consent, () => consent.click());
  await page.tab.setViewportSize({ width: 1280, height: 720 });
  await page.tab.keyboard.press("n");
  await page.tab.getByText("One table").waitFor();
  await page.tab.locator("#lesson-next").blur();
  await film(2_000);
  await page.tab.getByRole("button", { name: "Partition the network" }).click();
  await next("Isolate");
  await ready("Add 1").waitFor({ timeout: kSettleMs });
  await pause(5_000); // The leaseholder is read.
  await film(1_500);
  await filmWrite("Add 1", 2);
  await next("Read");
  await filmWrite("Add 1", 1.2);
  for (const words of ["Read", "Read old data"]) await next(words);
  await ready("Heal").waitFor();
  await film(5_000);
  await next("Heal");
  await page.untilHeadline(/^All is well/, kSettleMs);
  await pause(30_000); // The incident closes, so that the axis begins at the kill.
  await page.tab.emulateMedia({ reducedMotion: "reduce" }); // No square is caught half grown.
  await next("Next: kill");
  await untilStage(page, "waiting");
  await filmStage("waiting", 4_000);
  await filmStage("copying", 1_500);
  await page.untilText(page.tab.getByTestId("rebuild"), /writes were lost/, kSettleMs);
  await pause(4_000); // The headline follows.
  await film(5_000);
  const webp = await movingPicture(page.tab, frames);
  await writeFile(join(root, "docs/rebuilding.webp"), webp);
  console.log(`docs/rebuilding.webp: ${frames.length} pictures, ${(webp.length / 1e6).toFixed(2)} MB`);
  await page.tab.emulateMedia({ reducedMotion: null });
  await page.tab.removeLocatorHandler(consent);
  await page.button("Close the lesson").click();
}

async function firstVisit(page) {
  await page.tab.keyboard.press("n");
  await pictures(page, "first-visit");
  await page.button("Close the lesson").click();
}

async function heal(page) {
  await page.button("Heal everything").click();
  await page.untilHeadline(/^All is well/, kSettleMs);
}

/** A node that stays down, as after the film, and then its earlier stages in a replay, where they stand still. */
async function rebuilding(page, stage) {
  if (!(await page.tab.getByTestId("rebuild").count())) await page.leaveDead(2);
  await untilStage(page, "rebuilt");
  await pictures(page, "rebuilt");
  const deadAt = (await stage.state()).judgement.rebuild.dead_at_ms;
  await heal(page);
  await stage.closedIncident(2 * kSettleMs);
  await report(page, stage.url);
  for (const [state, at] of Object.entries({ waiting: deadAt - 30_000, copying: deadAt + 5_000 })) {
    await page.tab.goto(`${stage.url}/?at=${at}`);
    await page.untilText(page.tab.getByTestId("mode"), /Replay/, kSettleMs);
    await pictures(page, `replay-${state}`);
  }
  await page.button("Back to live").click();
}

/** The path of a write: with one node down, with two, across a cut, and over a slow link. */
async function outages(page) {
  const kFaults = [
    ["one-down", "Kill", [2]],
    ["quorum-lost", "Kill", [2, 3]],
    ["partition", "Partition", [5, 6]],
  ];
  for (const [state, action, nodes] of kFaults) {
    await page.act(action, nodes, "30 s");
    await pause(12_000);
    await pictures(page, state);
    await page.untilHeadline(/^All is well/, kSettleMs);
  }
  for (const name of ["Break…", "Latency"]) await page.button(name).click();
  await page.button("Region us").click();
  await page.tab.getByRole("button", { name: /^Add \d+ ms to / }).click();
  await page.untilText(page.row(3), /\+\d+ ms/);
  await pause(8_000);
  await pictures(page, "slow-link");
  await heal(page);
}

async function panels(page) {
  await withMenu(page, "region-menu", page.button("Region us"));
  await page.plan("Kill", [2, 3], "30 s");
  await pictures(page, "plan");
  for (const [key, state] of Object.entries({ 3: "node", o: "operate", s: "tests" })) {
    await page.tab.keyboard.press(key);
    await pictures(page, state);
  }
  await page.openTab("Cluster");
  await page.button("Ranges").click();
  await pictures(page, "ranges");
  await page.button("Map").click();
}

/** A run that passes, one that expects too much, and one that is stopped before it can tell. */
async function verdicts(page, stage) {
  const runs = [
    ["verdict", 120, /Passed/],
    ["verdict-failed", 1, /Failed/],
    ["verdict-unsure", 120, /Cannot tell/],
  ];
  for (const [state, healed_within_s, word] of runs) {
    await page.untilHeadline(/^All is well/, kSettleMs);
    const answer = await fetch(`${stage.url}/api/chaos/v1/experiments`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({
        name: "Lose one node",
        steps: [{ faults: [{ kind: "kill", node_id: 2, duration_s: 12 }] }],
        expect: { ranges_without_quorum: 0, writes_lost: 0, stale_reads: 0, healed_within_s,
          ...(state === "verdict-failed" && { clients_back_within_s: 1 }) },
      }),
    });
    if (!answer.ok) throw new Error(await answer.text());
    await page.untilWord(2, "Down");
    if (state === "verdict") await pictures(page, "scenario");
    if (state === "verdict-unsure") await page.button("End the run").click();
    await stage.closedIncident(kSettleMs);
    await page.untilText(page.tab.getByTestId("result"), word, kSettleMs);
    await pause(2_000); // The time axis follows later.
    await pictures(page, state);
  }
}

async function lostContact(page, stage) {
  await stage.kill("exporter");
  await page.untilHeadline(/^No contact/, 10_000);
  await pictures(page, "lost-contact");
}

async function threeNodes(page) {
  await withMenu(page, "three-nodes", page.row(3));
  await page.leaveDead(2);
  await page.untilWord(2, "Dead", kSettleMs);
  await pictures(page, "nowhere");
}

/** On five nodes, the system ranges have no free node. */
async function fiveNodes(page) {
  await page.leaveDead(2);
  await untilStage(page, "partly");
  await pictures(page, "partly");
}

async function twelveNodes(page) {
  await page.act("Pause", 6);
  await pause(12_000);
  await pictures(page, "twelve-nodes");
}

/** The exporter alone: beside the demo's cluster, and beside a large one. */
async function watching(page, stage) {
  await stage.watch("alone");
  await page.tab.goto(`${stage.url}/?panel=ask&nodes=2,4`);
  await page.untilText(page.answer, /^(Yes|No) /, kSettleMs);
  await page.untilText(page.number("clients"), /metrics/);
  await pictures(page, "watch");
  await page.tab.goto(stage.url);
  await page.untilText(page.tab.getByTestId("restart-plan"), /Batch/, kSettleMs);
  await pictures(page, "watch-calm");
  for (const [state, names] of Object.entries({ incident: [2], outage: [3, 4] })) {
    for (const name of names) process.kill(await stage.pid(`crdb-${name}`), "SIGKILL");
    await pause(25_000);
    await pictures(page, `watch-${state}`);
  }
  await stage.watch("fleet");
  await page.tab.goto(stage.url);
  await pause(20_000);
  await pictures(page, "big-operate");
  await page.openTab("Cluster");
  await page.untilText(page.tab.locator("#grid-title"), /24,000/, kSettleMs);
  await pictures(page, "big");
}

/** The last report, as a file, and what its link replays. */
async function report(page, url) {
  const { reports } = await (await fetch(`${url}/api/v1/reports`)).json();
  const address = `${url}/api/v1/reports/${reports[0].id}?format=html`;
  const path = join(folder, "report.html");
  await writeFile(path, await (await fetch(address)).text());
  const file = await page.another();
  await file.tab.goto(`file://${path}`);
  await pictures(file, "report");
  await file.tab.getByRole("link", { name: /^Replay/ }).click();
  await pause(8_000);
  await pictures(file, "report-replay");
  await file.tab.close();
}

const kParts = [
  [6, [firstVisit, filmLesson, rebuilding, outages, panels, verdicts, lostContact, watching]],
  [5, [fiveNodes]],
  [3, [threeNodes]],
  [12, [twelveNodes]],
];

await mkdir(folder, { recursive: true });
for (const [nodes, parts] of kParts) {
  const wanted = parts.filter((part) => pattern.test(part.name));
  if (wanted.length === 0) continue;
  process.env["FAULTLINE_E2E_NODES"] = String(nodes);
  const stage = await Stage.start(build, join(folder, "demo"));
  const page = await Page.open(stage.url, folder);
  try {
    await page.untilHeadline(/^All is well/, kSettleMs);
    await pause(30_000); // For the charts, and for the replicas to spread.
    for (const part of wanted) await part(page, stage);
  } finally {
    await page.close();
    await stage.end();
  }
}
