// Presses whatever the page offers, at random, and checks walk_rules.mjs after each step:
//   node walk.mjs [ROUNDS [PRESSES]]    FAULTLINE_E2E_SEED chooses the walk
import { mkdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import { Page } from './lib/page.mjs';
import { slowDown } from './lib/slow_down.mjs';
import { Stage, until } from './lib/stage.mjs';
import { differenceOf, hiddenSubject, instrument, kRules } from './walk_rules.mjs';

const kSizes = ['390x720', '1024x768', '1280x800', '1366x650', '1920x1080'];
const kViews = [
  'tab=tests',
  'panel=break&nodes=2',
  'tab=operate',
  'tab=tests&pane=reports',
  'view=ranges',
  'panel=node&nodes=3',
  '',
];
const kKeys = ['b', 'H', 'n', 'l', 's', 'o', '2', 'ArrowLeft', 'Escape', 'Escape'];
/** A rule is broken if it does not come true in this time. Only a failure takes that long. */
const kWithinMs = 40_000;
const kClusterMs = 240_000;

const [rounds = 1, presses = 3] = process.argv.slice(2).map(Number);
const seed = Number(process.env['FAULTLINE_E2E_SEED'] ?? 1);
const root = resolve(import.meta.dirname, '../..');
const pictures = resolve(root, `build/e2e/walk-${rounds}`);

let state = (seed % 2_147_483_646) + 1;
function random(count) {
  state = (state * 48_271) % 2_147_483_647;
  return state % count;
}

/** Returns a function that deals the items at random, and each once before any comes again. */
function dealer(items) {
  const left = [];
  return () => {
    if (left.length === 0) left.push(...items);
    return left.splice(random(left.length), 1)[0];
  };
}

class Walk {
  broken = new Set();
  steps = [];
  #pressed = new Set();
  #chapter = '';
  #size = dealer(kSizes);
  #key = dealer(kKeys);
  #views = { live: dealer(kViews), past: dealer(kViews), watching: dealer(kViews) };

  constructor(page, stage) {
    Object.assign(this, { page, stage, tab: page.tab });
  }

  /** Waits until a rule holds. One that was broken once is not checked again. */
  async check(rule, wrongOf) {
    if (this.broken.has(rule)) return;
    let wrong;
    await until(rule, async () => !(wrong = await wrongOf(this.page)), kWithinMs).catch(
      async (error) => {
        this.broken.add(rule);
        console.log(`  FAIL  ${rule}: ${wrong || error.stack}\n        at ${this.tab.url()}`);
        console.log(
          `        ${JSON.stringify(this.tab.viewportSize())}, after ${this.steps.slice(-6).join('; ')}`,
        );
        await this.tab.screenshot({ path: resolve(pictures, `failed-${this.broken.size}.png`) });
      },
    );
  }

  async #checkNewChapter() {
    const chapter = (await this.tab.locator('.lesson .open h3').allTextContents()).join();
    if (chapter !== this.#chapter)
      await this.check('a chapter opens with its subject in view', hiddenSubject);
    this.#chapter = chapter;
  }

  async step(name, run) {
    // A chapter opens when chaosd has replied, which can be after the step that asked for it.
    await this.#checkNewChapter();
    this.steps.push(name);
    await run();
    await this.#checkNewChapter();
    for (const [rule, wrongOf] of Object.entries(kRules)) await this.check(rule, wrongOf);
  }

  resize(size = this.#size()) {
    const [width, height] = size.split('x').map(Number);
    // The page is laid out anew in the next frame.
    const nextFrame = () => new Promise(requestAnimationFrame);
    return this.step(size, () =>
      this.tab.setViewportSize({ width, height }).then(() => this.tab.evaluate(nextFrame)),
    );
  }

  visit(query, lesson = random(2) ? 'open' : 'closed') {
    return this.step(`open ?${query}`, async () => {
      await this.tab.evaluate((value) => (localStorage['faultline.lesson'] = value), lesson);
      await this.tab.goto(`${this.stage.url}/?${query}`);
      await this.page.untilHeadline(/^(?!Connecting|Waiting for data|Opening)/, kClusterMs);
      if (query.includes('tests')) await this.tab.locator('.sheet').waitFor();
    });
  }

  /** Presses a control with the pointer, and prefers one that is new to the walk. */
  async press() {
    const offered = await this.tab.evaluateHandle(() =>
      window
        .controls()
        .filter((one) => !one.matches('[target], [download], [aria-describedby^=c]')),
    );
    const names = await offered.evaluate((all) => all.map(window.nameOf));
    const kindOf = (name) => name.replace(/\d+/g, '');
    const fresh = [...names.keys()].filter((index) => !this.#pressed.has(kindOf(names[index])));
    const index =
      fresh.length > 0 && random(3) > 0 ? fresh[random(fresh.length)] : random(names.length);
    if (names[index] === 'Full screen') return;
    this.#pressed.add(kindOf(names[index]));
    const control = await offered.evaluateHandle((all, at) => all[at], index);
    const options = await control.evaluate((one) => one.options?.length);
    await this.step(`press "${names[index].slice(0, 40)}"`, async () => {
      await this.tab.mouse.click(...(await control.evaluate((one) => window.reach(one))));
      if (!options) return;
      await this.tab.keyboard.press('Escape');
      await control.evaluate((one, at) => {
        one.selectedIndex = at;
        one.dispatchEvent(new Event('change', { bubbles: true }));
      }, random(options));
    });
  }

  /** Walks through the page once in each mode. */
  async wander() {
    const { timestamp } = await this.stage.state();
    const at = timestamp - (random(6) > 0 ? 2_000 + random(8_000) : 3_600_000);
    for (const [mode, query] of [
      ['past', `at=${at}`],
      ['watching', 'watch=1'],
      ['live', ''],
    ]) {
      // With two views at a time, one round has every view in every mode.
      for (const view of [this.#views[mode](), this.#views[mode]()])
        await this.visit([query, view].filter(Boolean).join('&'));
      await this.resize();
      const key = this.#key();
      await this.step(`key ${key}`, () => this.tab.keyboard.press(key));
      for (let count = 0; count < presses * (mode === 'live' ? 2 : 1); count += 1)
        await this.press();
    }
    await this.compare();
  }

  /** Holds the open page against one that is loaded now. */
  async compare() {
    const pause = this.tab.getByLabel('Pause', { exact: true });
    await pause.evaluateAll((all) => all[0]?.click());
    const fresh = await this.page.another();
    await fresh.tab.setViewportSize(this.tab.viewportSize());
    fresh.outage = true;
    let address;
    await this.check('an open page equals a new one', async () => {
      if (address !== this.tab.url()) await fresh.tab.goto((address = this.tab.url()));
      return differenceOf(this.page, fresh);
    });
    await fresh.tab.close();
  }

  async chaosd(path, body = {}) {
    const options = {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify(body),
    };
    return fetch(`${this.stage.url}/api/chaos/${path}`, options);
  }

  untilState(what, isTrue) {
    return until(what, () => this.stage.state().then(isTrue, () => false), kClusterMs);
  }

  restart(daemon) {
    return this.step(`restart ${daemon}`, async () => {
      await this.stage.restart(daemon);
      await until(
        `${daemon} responds`,
        async () => (await fetch(`${this.stage.url}/api/chaos/v1/capabilities`)).ok,
        kClusterMs,
      );
      await this.untilState(
        'the exporter has read the cluster',
        ({ targets }) => targets.length > 0,
      );
    });
  }

  async heal() {
    await this.untilState('all nodes are up', async ({ faults, nodes, judgement }) => {
      if (faults.some(({ state: one }) => one === 'active')) await this.chaosd('v1/heal');
      const isOver = faults.every((one) => one.ended_at_ms !== null) && !judgement.partition;
      return isOver && nodes.every(({ status }) => !status.gone);
    });
  }

  /** A node crashes, and the exporter is restarted before the node returns. */
  async crash() {
    const id = 2 + random(4);
    const isGone = ({ nodes }) => nodes.find((one) => one.node_id === id)?.status.gone;
    const { name } = (await this.stage.state()).targets.find((one) => one.node_id === id);
    await this.visit('', 'closed');
    await this.step(`n${id} crashes`, async () => {
      process.kill(await this.stage.pidOfNode(id), 'SIGKILL');
      await this.tab
        .getByTestId('story')
        .getByText(`n${id}`)
        .first()
        .waitFor({ timeout: kClusterMs });
      await this.untilState(`n${id} is down`, isGone);
    });
    await this.restart('exporter');
    await this.untilState(`n${id} is still down`, isGone);
    await this.step(`n${id} returns`, () => this.chaosd(`node/start?name=${name}`));
    await this.step('the cluster heals', async () => {
      await this.heal();
      await this.page.untilText(this.page.row(id), /Live|Back/, kClusterMs);
      await this.page.untilText(
        this.tab.getByTestId('bars'),
        /^(?!.*(down|unavailable) for)/,
        kClusterMs,
      );
    });
    await this.compare();
  }

  /** Somebody else cuts off a region, which opens the lesson's chapter. */
  async partition() {
    const order = {
      kind: 'net.partition',
      select: { node_ids: [5, 6], mode: 'all' },
      peers: [1, 2, 3, 4],
      duration_s: 600,
    };
    await this.visit('', 'open');
    await this.step('a partition begins', async () => {
      const isInjected = async () => {
        const { plan_hash: hash } = await (await this.chaosd('v1/plans?wait=false', order)).json();
        return (await this.chaosd('v1/faults', { ...order, accept_plan: hash })).ok;
      };
      await until('chaosd accepts the partition', isInjected, kClusterMs);
      await this.tab.getByTestId('minority').waitFor({ timeout: kClusterMs });
    });
    for (const size of kSizes) await this.resize(size);
    for (let count = 0; count < presses; count += 1) await this.press();
  }

  /** "Break…" is used during a chapter, and the lesson's button ends that fault at any size. */
  async breakInLesson() {
    const { page, tab } = this;
    await this.visit('', 'open');
    await this.resize('1366x650');
    await this.step('a chapter opens', async () => {
      const chapters = tab.locator('.lesson button.title[aria-disabled=false]');
      const chapter = chapters.nth(random(3));
      const title = await chapter.textContent({ timeout: kClusterMs });
      await chapter.click();
      await tab.locator('.lesson .open').getByText(title).waitFor({ timeout: kClusterMs });
    });
    await this.step('latency through Break…', () => slowDown(page, 1 + random(6), kClusterMs));
    await this.resize();
    await this.step('the lesson ends it', async () => {
      const button = tab.locator('#lesson-next[aria-disabled=false]');
      await button.filter({ hasText: 'End that fault' }).click({ timeout: kClusterMs });
      await this.untilState('no fault is left', ({ faults }) =>
        faults.every((one) => one.ended_at_ms),
      );
    });
  }

  async round() {
    await this.breakInLesson();
    await this.crash();
    await this.partition();
    await this.wander();
    await this.wander();
    await this.restart('chaosd');
    await this.compare();
    await this.step('reload', () => this.tab.reload());
    await this.wander();
    await this.wander();
  }
}

await mkdir(pictures, { recursive: true });
process.env['FAULTLINE_E2E_NODES'] = '6';
const build = resolve(process.env['FAULTLINE_BUILD'] ?? `${root}/build/demo`);
const stage = await Stage.start(build, resolve(pictures, 'demo'));
let page;
try {
  page = await Page.open(stage.url, pictures);
  page.outage = true;
  await page.tab.addInitScript(instrument);
  const walk = new Walk(page, stage);
  for (let round = 0; round < rounds; round += 1) {
    await walk.heal();
    await walk.round();
  }
  // Refused requests are part of the walk, and the browser notes each of them.
  await walk.check('the browser reports no errors', () =>
    page.complaints.find((one) => !/Failed to load resource/.test(one)),
  );
  const failed = walk.broken.size > 0 ? `${walk.broken.size} failed` : '1 passed';
  console.log(`\n Tests  ${failed}; ${walk.steps.length} steps with FAULTLINE_E2E_SEED=${seed}`);
  process.exitCode = walk.broken.size > 0 ? 1 : 0;
} finally {
  await page?.close();
  await stage.end();
}
