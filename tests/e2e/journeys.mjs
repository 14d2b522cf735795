// User journeys. Each starts with a healthy cluster and leaves one.
import { strict as assert } from "node:assert";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pauseByKeys } from "./keyboard.mjs";
import { closeLesson } from "./lesson.mjs";
import {
  beginsWithVerdict,
  figuresApart,
  fitsLaptop,
  fitsSmallScreens,
  isUncovered,
  kDesk,
  kLaptop,
  standsStill,
} from "./looks.mjs";
import { Clients } from "./lib/clients.mjs";
import { until } from "./lib/stage.mjs";
import { surviveTwoFailures } from "./five_replicas.mjs";
import { sameNumbers } from "./same_numbers.mjs";
import { startAfterFailure, stopAndStart } from "./stop_and_start.mjs";

const kAllIds = [1, 2, 3, 4, 5];
/** Liveness records hold for up to 9 s; leases and replicas settle after that. */
const kSettleMs = 60_000;

async function healthy(page) {
  const back = page.button("Back to live");
  if (await back.isVisible()) await back.click();
  await page.tab.keyboard.press("Escape");
  for (const id of kAllIds) await page.untilWord(id, "Live", 2 * kSettleMs);
  await page.untilHeadline(/^All is well/, 2 * kSettleMs);
}

async function noFindings(page, name) {
  assert.deepEqual(await page.axeFindings(name), []);
}

export const journeys = [];
const journey = (name, run) => journeys.push({ name, run });

journey("the page shows a healthy cluster without errors", async (page) => {
  await healthy(page);
  assert.match(await page.tab.title(), /^● All is well/);
  const icon = page.tab.locator("#favicon");
  assert.equal(await icon.getAttribute("href"), "./ok.svg");
  assert.match(
    await page.text(page.tab.locator("header")),
    /Simulated/,
  );
  assert.match(await page.figure("unavailable"), /^0 of \d+/);
  assert.match(await page.figure("ranges"), /^0 ranges/);
  assert.match(await page.figure("margin"), /^1 node/);
  await noFindings(page, "healthy");
  for (const tab of ["Operate", "Tests"]) {
    await page.openTab(tab);
    await noFindings(page, tab.toLowerCase());
  }
  await fitsSmallScreens(page, ["Escape", "b", "o", "s", "?", "2", "m"]);
  await page.button("Map").click();
  await fitsLaptop(page);
  await standsStill(page);
  assert.deepEqual(page.complaints, []);
});

journey("a lesson that was closed stays closed", async (page) => {
  await healthy(page);
  await page.tab.keyboard.press("n");
  await fitsSmallScreens(page, ["Escape"]);
  await closeLesson(page);
});

journey(
  "after a node is killed, the page says what, why and until when",
  async (page, stage) => {
    await healthy(page);
    await until(
      "n2 holds leases",
      async () => (await stage.state()).nodes[1].leader_ranges > 0,
      kSettleMs,
    );
    const pid = await stage.pidOfNode(2);
    await stage.closedIncident(kSettleMs);
    const headlines = await page.watchHeadlines();
    assert.equal(await page.act("Kill", 2), null, "nothing must be confirmed");
    await page.untilWord(2, "Down"); // How soon: `bench/run page`.
    await page.untilHeadline(/n2 is down|fail/);
    await until(
      "the others have taken over",
      async () => /every table is available/.test(await page.text(page.headline)),
      kSettleMs,
    );
    const story = await page.text(page.story);
    assert.match(story, /^0:00 End now Kill n2/);
    assert.match(story, /Expected: n2 starts again/);
    await page.untilText(page.tab.getByTestId("bars"), /Kill n2.* ends in \d/);
    await fitsLaptop(page);
    await noFindings(page, "one-killed");
    const box = await page.button("Heal everything").boundingBox();
    await page.undo(2);
    await healthy(page);
    assert.notEqual(await stage.pidOfNode(2), pid);
    // On a busy machine writes fail at any time, and that must be said at once. Such headlines are
    // counted in tests/unit/judge/headline/judge_live_test.cpp, on a recording.
    const shown = (await headlines())
      .filter((one) => !one.includes("writes fail"))
      .filter((one, index, all) => one !== all[index - 1]);
    const untilWell = shown.findIndex((one) => one.startsWith("All is well")) + 1;
    assert.ok(untilWell > 1 && untilWell <= 4, `the headlines: ${shown.join(" | ")}`);
    assert.deepEqual(await page.button("Heal everything").boundingBox(), box);
  },
);

journey(
  "a loss of quorum is planned, marked and confirmed, and healed by one button",
  async (page, stage) => {
    await healthy(page);
    const order = await page.plan("Kill", [2, 3, 4]);
    assert.match(await page.text(page.answer), /stop|quorum/);
    await noFindings(page, "plan");
    await page.tab.getByText(/safety checks passed/).click();
    await page.button("Show the evidence").click();
    await page.button("Hide the evidence").waitFor();
    await page.tab.getByText("Fails: every range keeps a quorum").waitFor();
    await order.click();
    const dialog = page.tab.getByRole("dialog");
    await dialog.waitFor();
    await page.tab.keyboard.press("Escape");
    await dialog.waitFor({ state: "detached" });
    assert.equal(await page.word(3), "Live", "Escape cancels");
    assert.match(await page.act("Kill", [2, 3, 4]), /quorum|majority/);
    await page.untilHeadline(/unavailable|no quorum|No node responds/, kSettleMs);
    await until("the title is red", async () =>
      /^■/.test(await page.tab.title()),
    );
    assert.match(await page.text(page.tab.getByRole("alert").last()), /\w/);
    assert.ok((await stage.state()).verdict.state !== "available");
    await noFindings(page, "quorum-lost");
    await fitsSmallScreens(page, ["Escape"]);
    await page.wholeStory();
    await page.untilText(page.story, /starts? again, quorum expected/);
    await page.button("Heal everything").click();
    await healthy(page);
  },
);

journey(
  "Stop on two cards names the tables that hang, and Start brings them back",
  async (page, stage) => {
    await healthy(page);
    const clients = Clients.local(stage.build, (await stage.state()).nodes);
    await stopAndStart(page, stage.url, clients, () => fitsLaptop(page));
    await healthy(page);
  },
);

journey("with five replicas, every table survives two stopped nodes", async (page, stage) => {
  await healthy(page);
  await surviveTwoFailures(page, stage);
  await healthy(page);
});

journey("a node that failed by itself has a button Start", async (page, stage) => {
  await healthy(page);
  process.kill(await stage.pidOfNode(4), "SIGKILL");
  await startAfterFailure(page, 4);
  await healthy(page);
});

journey("a slow link shows its delay before and after the click", async (page) => {
  await healthy(page);
  await page.tab.setViewportSize(kLaptop);
  await page.button("Break…").click();
  await page.button("Latency").click();
  await page.row(3).click();
  await page.row(4).click();
  await page.row(4).getByRole("button", { pressed: true }).waitFor();
  await page.unfoldMore();
  const delay = page.tab.getByLabel("Delay");
  await delay.fill("120");
  const order = page.button(/^Add 120 ms to n4 for/);
  await until("it is planned", async () => (await order.getAttribute("aria-disabled")) === "false");
  assert.ok(await order.evaluate(isUncovered), "the button is visible without scrolling");
  await order.click();
  await page.untilText(page.tab.getByTestId("bars"), /120 ms/);
  await page.untilText(page.story, /n4: 120 ms/);
  await page.button("Heal everything").click();
  await page.tab.setViewportSize(kDesk);
  await healthy(page);
  await page.openTab("Tests");
  await page.button("All reports").click();
  await page.button("Run again").first().click();
  await page.untilText(page.tab.getByTestId("steps"), /Latency on n4 \(delay 120 ms/);
  await page.openTab("Cluster");
});

journey(
  "the page, the command line and the report show the same numbers",
  (page, stage) => sameNumbers(page, stage, healthy),
);

journey(
  "any moment can be looked at again, from the recorder and from a file",
  async (page, stage) => {
    await healthy(page);
    const mode = page.tab.getByTestId("mode");
    await page.act("Kill", 5, "15 s");
    await page.untilWord(5, "Down");
    const down = (await stage.state()).timestamp + 2_000;
    await healthy(page);
    await page.tab.goto(`${stage.url}/?at=${down}`);
    await page.until(
      "it replays",
      async () => (await page.text(mode)) === "Replay",
    );
    await page.untilWord(5, "Down");
    assert.match(await page.text(page.headline), /^At \+/);
    await page.untilText(page.tab.getByTestId("count"), /\d of \d/);
    await noFindings(page, "replay");
    const moment = page.tab.url();
    await page.button("Step forward").click();
    await until(
      "the address has the next moment",
      () => page.tab.url() > moment,
    );
    await page.row(1).click();
    await page.untilText(page.tab.getByTestId("peak-1.leases"), /\d+ ranges?$/);
    await page.tab.keyboard.press("Escape");
    await page.button("Back to live").click();
    assert.equal(await page.text(mode), "Live");
    assert.equal(new URL(page.tab.url()).search, "");

    const recording = await (
      await fetch(`${stage.exporter}/api/v1/recording`)
    ).text();
    const file = join(page.pictures, "recording.ndjson");
    await writeFile(file, recording);
    await page.tab.keyboard.press("?");
    await page.tab.locator("input[type=file]").setInputFiles(file);
    await page.until(
      "the file replays",
      async () => (await page.text(mode)) === "Replay",
    );
    await page.button("Play").click();
    await page.button("Pause").waitFor();
    const dropped = await page.tab.evaluateHandle(() => {
      const data = new DataTransfer();
      data.items.add(new File(["no recording"], "notes.txt"));
      return data;
    });
    await page.tab.dispatchEvent("body", "drop", { dataTransfer: dropped });
    await page.tab.getByText(/^notes.txt is not a Faultline recording/).waitFor();
    await healthy(page);
  },
);

journey(
  "a scenario runs step by step, and ends in a report",
  async (page, stage) => {
    await healthy(page);
    await page.openTab("Tests");
    await page.button("Rolling restart").click();
    await page.button("Run Rolling restart").click();
    const planned = page.tab.getByTestId("bars").locator(".planned");
    await page.untilText(planned.nth(1), /^Stop n3/);
    await page.openTab("Cluster");
    await page.untilText(page.tab.getByTestId("axis-checks"), /quorum kept/);
    await page.tab.goBack();
    await page.untilText(page.tab.getByTestId("steps"), /Stop n1 \d+ s of/);
    await noFindings(page, "scenario");
    await page.button("End the run").click();
    await page.tab.getByText(/^Rolling restart was stopped/).waitFor();
    await healthy(page);
    const verdict = page.tab.getByRole("region", { name: "Result" });
    const link = verdict.getByRole("link", { name: /^Read the report/ });
    await link.waitFor({ timeout: 2 * kSettleMs });
    const word = await page.text(verdict.getByTestId("result"));
    await beginsWithVerdict(page, await link.evaluate((one) => one.href), word);
    await page.openTab("Tests");
    await page.button("All reports").click();
    const reports = page.tab.getByTestId("reports");
    await until(
      "there is a report",
      async () => /Rolling restart/.test(await page.text(reports)),
      kSettleMs,
    );
    await noFindings(page, "reports");
    await reports.getByRole("button", { name: "Replay" }).first().click();
    await page.until(
      "the run replays",
      async () => (await page.text(page.tab.getByTestId("mode"))) === "Replay",
      kSettleMs,
    );
    await healthy(page);
  },
);

journey(
  "the page says since when it knows nothing, and recovers by itself",
  async (page, stage) => {
    await healthy(page);
    page.outage = true;
    await stage.kill("exporter");
    await page.untilHeadline(/^No contact with the exporter for \d+ s/);
    assert.match(await page.tab.title(), /^○/);
    assert.match(await page.figure("ranges"), /ago/);
    await noFindings(page, "lost-contact");
    await stage.restart("exporter");
    await page.untilHeadline(/^(?!No contact)/, kSettleMs);
    page.outage = false;
    await healthy(page);
  },
);

journey("nothing can be broken while chaosd is down", async (page, stage) => {
  await healthy(page);
  const why = page.tab.getByTestId("why-not");
  page.outage = true;
  await stage.kill("chaosd");
  await why.waitFor({ timeout: 15_000 });
  assert.match(await page.text(why), /chaosd does not respond/);
  assert.equal(
    await page.button("Break…").getAttribute("aria-disabled"),
    "true",
  );
  assert.equal(await page.word(1), "Live", "the cluster is still shown");
  await noFindings(page, "no-chaosd");
  await stage.restart("chaosd");
  await why.waitFor({ state: "detached", timeout: 30_000 });
  page.outage = false;
  await healthy(page);
});

journey(
  "the page works under a sub-path of a proxy with a login",
  async (page, stage) => {
    await healthy(page);
    const home = await stage.proxy("/lab/faultline");
    const asked = [];
    const note = (request) => asked.push(request.url());
    page.tab.on("request", note).on("websocket", note);
    try {
      await page.tab.goto(home.replace("//", "//alice:sesame@"));
      await healthy(page);
      await page.act("Pause", 3);
      await page.untilWord(3, "Paused");
      await page.undo(3);
      await healthy(page);
      await page.tab.goto(`${home}some/folder/`);
      await healthy(page);
      await page.openTab("Tests");
      await page.button("All reports").click();
      const link = page.tab.locator("a[href$='format=html']").first();
      await page.tab.goto(await link.evaluate((element) => element.href));
      await page.tab.getByRole("heading", { level: 1 }).waitFor();
      assert.match(await page.tab.title(), /n3/);
    } finally {
      page.tab.off("request", note).off("websocket", note);
    }
    assert.ok(asked.some((url) => url.startsWith("ws:")));
    const outside = (url) => !new URL(url).pathname.startsWith("/lab/faultline/");
    assert.deepEqual(asked.filter(outside), []);
    await page.tab.goto(stage.url);
  },
);

journey("the page works with the keyboard alone", async (page, stage) => {
  await healthy(page);
  await pauseByKeys(page, stage);
  await page.tab.keyboard.press("t");
  await page.tab.keyboard.press("t");
  await page.tab.reload();
  const theme = () =>
    page.tab.evaluate(() => document.documentElement.dataset.theme);
  await until("the theme is back", async () => (await theme()) === "dark");
  await healthy(page);
  await page.tab.keyboard.press("t");
  await until("the system chooses again", async () => !(await theme()));
});

journey(
  "a report opens from disk and needs no network",
  async (page, stage) => {
    await healthy(page);
    const order = { kind: "kill", target: "crdb-5", duration_s: 5 };
    const fault = await fetch(`${stage.url}/api/chaos/v1/faults`, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(order),
    });
    assert.equal(fault.status, 202);
    const { id } = await fault.json();
    const address = `${stage.url}/api/v1/reports/${id}?format=html`;
    await page.untilWord(5, "Down");
    await until("it has a report", async () => (await fetch(address)).ok);
    await healthy(page);
    const file = join(page.pictures, "report.html");
    await writeFile(file, await (await fetch(address)).text());

    const report = await page.another();
    const requests = [];
    report.tab.on("request", (request) => requests.push(request.url()));
    await report.tab.goto(`file://${file}`);
    assert.match(await report.tab.title(), /the loss of .*n5/);
    assert.match(await report.text(report.tab.locator("#details")), /^Killing n5/);
    assert.equal(await report.tab.locator("rect.fault").count(), 1);
    await noFindings(report, "report");
    await figuresApart(report);
    await report.tab.getByRole("link", { name: /^Replay/ }).click();
    await report.until(
      "it replays the run",
      async () => /^At \+/.test(await report.text(report.headline)),
      20_000,
    );
    await report.untilWord(5, "Down", 20_000);
    await report.untilText(report.tab.getByTestId("count"), /\d of \d/);
    await noFindings(report, "report-replay");
    for (const url of requests) assert.match(url, /^file:/);
    await report.tab.close();
  },
);

journey(
  "without chaosd, the page answers whether a node can be stopped",
  async (page, stage) => {
    await healthy(page);
    page.outage = true;
    await stage.watch("alone");
    await page.button("Can I stop a node?").waitFor({ timeout: kSettleMs });
    await page.untilHeadline(/^All is well/, kSettleMs);
    assert.equal(await page.button("Heal everything").count(), 0);
    await page.untilText(page.number("clients"), /node metrics/);
    await page.button("Can I stop a node?").click();
    await page.button("n2").click();
    await page.untilText(page.answer, /^Yes /);
    await page.button("eu").click();
    await page.untilText(page.answer, /^No .*quorum/);
    await stage.faultline("can-i", "stop", "n2", "--reserve=5m", "--wait=2m", "--stable=0s");
    await page.untilWord(2, "Reserved");
    const line = await page.text(page.tab.getByTestId("maintenance"));
    assert.match(line, /^Maintenance by .*\. Waiting for n2 to restart\.$/);
    assert.ok((await stage.faultline("status")).includes(line));
    await noFindings(page, "watch");
    await stage.faultline("release", "n2");
    await page.untilWord(2, "Live", kSettleMs);
  },
);

journey(
  "a page that only watches tells an operator what to do about a node that hangs",
  async (page, stage) => {
    await page.tab.goto(stage.url);
    const canStop = page.button(/^Can I stop n1\?/);
    await page.untilText(canStop, /^Yes/, kSettleMs);
    await page.untilText(page.tab.getByTestId("restart-plan"), /Batch 1/);
    await page.untilText(page.tab.getByTestId("survival"), /bank\s*Yes/);
    await noFindings(page, "operate-calm");
    const pid = await stage.pid("crdb-2");
    process.kill(pid, "SIGSTOP");
    try {
      const action = page.tab.getByTestId("next-action");
      await page.untilText(action, /Check the machine of n\d/, kSettleMs);
      await page.untilText(page.tab.getByTestId("detail"), /^Unplanned, since/);
      assert.match(await stage.faultline("status"), /Next action: Check the machine of n\d/);
      await noFindings(page, "operate-incident");
    } finally {
      process.kill(pid, "SIGCONT");
    }
    await page.untilHeadline(/^All is well/, 2 * kSettleMs);
  },
);

journey("60 nodes and 24,000 ranges fit on one screen", async (page, stage) => {
  await stage.watch("fleet");
  await page.tab.goto(stage.url);
  await page.tab.getByLabel("Filter the nodes").fill("n17", { timeout: 3 * kSettleMs });
  await page.row(17).waitFor();
  assert.equal(await page.tab.getByTestId(/^row-/).count(), 1, "the filter leaves one node");
  await noFindings(page, "big-operate");
  await page.openTab("Cluster");
  await page.untilText(page.tab.locator("#grid-title"), /24,000 .* 60 nodes/, 3 * kSettleMs);
  await page.untilHeadline(/n59|n60|quorum|unavailable/, kSettleMs);
  assert.equal(await page.tab.getByTestId(/^row-/).count(), 9, "one per zone");
  const high = await page.tab.evaluate(() => document.body.scrollHeight);
  assert.ok(high <= 900, `the page is ${high} px high`);
  await noFindings(page, "big");
  await stage.watch("demo");
  await page.tab.goto(stage.url);
  await healthy(page);
  page.outage = false;
});

journey("the browser reported no errors or policy violations", async (page) => {
  assert.deepEqual(page.complaints, []);
});
