// Takes the lesson's chapters, and holds what each says against the database and clients of its own.
import { strict as assert } from 'node:assert';
import { Clients } from './lib/clients.mjs';
import { Page } from './lib/page.mjs';
import { slowDown } from './lib/slow_down.mjs';
import { until } from './lib/stage.mjs';
import { kDesk, kLaptop } from './looks.mjs';
import { stop } from './stop_and_start.mjs';

/** Leaves room for a slow machine. It is shorter than the lesson's faults last. */
const kStepMs = 240_000;
const kPhone = { width: 390, height: 844 };
const kWordsMax = 110;
/** How the last chapter ends, by the number of nodes. */
const kEndings = { 3: /needs a fourth node/, 5: /no node has taken the rest/ };

const idsIn = (text) => [...text.matchAll(/\bn(\d+)/g)].map(([, id]) => Number(id));
const secondsSince = (ms) => Math.round((Date.now() - ms) / 1_000);

/** Returns the lesson and the map of the same moment. */
export function look(page) {
  return page.tab.locator('body').evaluate((body) => {
    const textOf = (one) => one?.textContent.replace(/\s+/g, ' ').trim() ?? '';
    const all = (selector) => [...body.querySelectorAll(selector)];
    const [bar] = all('[data-testid=rebuild]');
    return {
      chapter: textOf(all('.lesson .open h3')[0]),
      text: textOf(all('[data-testid=lesson]')[0]),
      button: textOf(all('#lesson-next')[0]),
      isReady: all('#lesson-next[aria-disabled=false]').length > 0,
      waits: textOf(all('[data-testid=waits]')[0]),
      question: textOf(all('dialog[open]')[0]),
      alerts: all('[role=alert]').map(textOf),
      discs: all('[data-testid=disc]:has(b)').map((disc) => ({
        node: Number(disc.closest('[data-node]').dataset.node),
        value: textOf(disc.querySelector('[data-testid=value]')),
        leads: textOf(disc).includes('leaseholder'),
      })),
      tables: all('[aria-label="Unavailable tables"] button').map(textOf),
      stage: bar?.dataset.stage,
      bar: textOf(bar),
    };
  });
}

/** Waits until what the page shows passes `isTrue`, and returns it. */
async function untilShown(page, what, isTrue) {
  let shown;
  await until(what, async () => isTrue((shown = await look(page))), kStepMs).catch((error) => {
    throw new Error(`${error.message}; the page shows ${JSON.stringify(shown)}`);
  });
  return shown;
}

function lessonSays(page, pattern) {
  return untilShown(page, `the lesson says ${pattern}`, ({ text }) => pattern.test(text));
}

async function openFaults(stage) {
  return (await stage.state()).faults.filter((fault) => fault.ended_at_ms === null);
}

/** The steps of one play, in their order. Each begins where the one before has ended. */
class Play {
  constructor(page, stage, { nodes, cluster }, clients) {
    Object.assign(this, { page, stage, clients: clients ?? Clients.local(stage.build, nodes) });
    this.nodes = nodes.map((node) => node.node_id);
    this.isReal = !cluster.simulated;
    /** The page's plans and orders, in the order in which it sent them. */
    this.calls = [];
    page.tab.on('request', async (request) => {
      if (!/\/v1\/(faults$|plans)/.test(request.url())) return;
      const call = {};
      this.calls.push(call);
      const response = await request.response().catch(() => null);
      call.isOrder = request.url().endsWith('faults') && response?.ok();
      const body = await response?.json().catch(() => null);
      const plan = body?.plan ?? body;
      call.hasRisk = plan?.guard?.verdict === 'needs_acceptance' && !plan.checking;
    });
  }

  /**
   * Clicks the lesson's button once it is ready and begins with these words. The button rightly
   * ignores a click if it begins to wait again while the pointer is on its way.
   */
  async next(words) {
    const { tab } = this.page;
    const pattern = new RegExp(`^${words}`);
    const isOffered = ({ button, isReady }) => isReady && pattern.test(button);
    const meetsReadyButton = async () => {
      await untilShown(this.page, `the lesson offers ${pattern}`, isOffered);
      const clicks = await tab.evaluateHandle(() => {
        const met = [];
        const note = ({ target }) => met.push(target.closest('#lesson-next')?.ariaDisabled);
        addEventListener('click', note, { capture: true, once: true });
        return met;
      });
      await tab.locator('#lesson-next').filter({ hasText: pattern }).click({ timeout: kStepMs });
      return (await clicks.jsonValue())[0] === 'false';
    };
    await until('a click meets the ready button', meetsReadyButton, kStepMs);
  }

  /**
   * Clicks a button that injects a fault. It asks only on a real cluster, and where chaosd finds a
   * risk. That is always so for a loss of quorum, and on a busy machine for nodes that answer late.
   */
  async inject(words) {
    const { tab } = this.page;
    // The page plans a fault as soon as the one before has its effect, which may be long ago.
    const first = this.calls.findLastIndex((call) => call.isOrder) + 1;
    const hasHeard = (what) => this.calls.slice(first).some((call) => call[what]);
    await this.next(words);
    let wasAsked = false;
    const isDecided = ({ question }) => hasHeard('isOrder') || question;
    while ((await untilShown(this.page, 'the fault is ordered', isDecided)).question) {
      wasAsked = true;
      const consent = tab.getByRole('dialog').getByRole('button', { name: /^(Kill|Isolate)/ });
      await consent.click({ timeout: kStepMs });
    }
    if (this.isReal || /too$/.test(words)) assert.ok(wasAsked, 'the page asks first');
    if (wasAsked && !this.isReal) await until('chaosd has found a risk', () => hasHeard('hasRisk'));
  }

  async open(title) {
    await this.page.tab.getByRole('button', { name: title }).click();
    await untilShown(this.page, `${title} is open`, ({ chapter }) => chapter.startsWith(title));
  }

  /** Checks the page on a laptop, and in the sizes of `others`, in both themes. */
  async looksRight(name, ...others) {
    const { page } = this;
    for (const size of [...others, kLaptop]) {
      await page.tab.setViewportSize(size);
      const fits = () =>
        page.tab.evaluate(() => document.documentElement.scrollWidth <= innerWidth);
      await until(`nothing sticks out at ${size.width} px`, fits);
      assert.deepEqual(await page.axeFindings(`${name}-${size.width}`), []);
    }
    await page.tab.setViewportSize(kDesk);
  }

  /** Waits until no replica has moved for some seconds, so that a fault hits what was chosen. */
  async settle() {
    let [last, sinceMs] = ['', 0];
    const isStill = async () => {
      const { ranges } = await (await fetch(`${this.stage.exporter}/api/v1/ranges`)).json();
      const placement = JSON.stringify(ranges.map(({ replicas }) => replicas));
      if (placement !== last) [last, sinceMs] = [placement, Date.now()];
      return secondsSince(sinceMs) > 8;
    };
    await this.page.untilHeadline(/^All is well/, kStepMs);
    await until('the replicas stay where they are', isStill, kStepMs);
  }

  async running() {
    const broken = (await openFaults(this.stage)).map((fault) => fault.node_id);
    return this.nodes.filter((id) => !broken.includes(id));
  }

  /** Returns the number that a SQL client of our own reads through the node. */
  async counterAt(node, statement = 'SELECT n FROM faultline_probe.counter') {
    const read = () => this.clients.ask(node, statement);
    return Number(/\d+/.exec(await until(`n${node} reads the counter`, read, kStepMs))[0]);
  }

  result(side, action) {
    return this.page.tab.getByTestId(side).getByTestId(action).locator('.result');
  }

  /** Presses a client's button through the lesson, and returns what then stands beside it. */
  async press(side, action, words) {
    await this.next(words);
    await this.result(side, action).waitFor({ timeout: kStepMs });
    return this.page.text(this.result(side, action).locator('b'));
  }

  /** Adds 1 until that is confirmed, which a moving lease can delay. Returns the new value. */
  async add() {
    const isConfirmed = async () => {
      const answer = this.page.tab.waitForResponse(/action=add/, { timeout: kStepMs });
      await this.page.tab
        .getByTestId('majority')
        .locator('[data-testid=add] button[aria-disabled=false]')
        .click();
      return (await (await answer).json()).value;
    };
    return until('the write is confirmed', isConfirmed, kStepMs);
  }

  async firstScreen() {
    const { page } = this;
    await page.untilText(page.detail, /^Break one and watch it heal/, kStepMs);
    await page.tab.getByText('One table').waitFor();
    const isShort = async () => {
      // What was last announced to screen readers is not on the screen.
      const length = await page.tab.locator('body').evaluate((body) => {
        const wordsIn = (one) => one.innerText.match(/\S*\w\S*/g)?.length ?? 0;
        const unseen = [...body.querySelectorAll('.sr-only[aria-atomic]')];
        return unseen.reduce((sum, one) => sum - wordsIn(one), wordsIn(body));
      });
      return length < kWordsMax && length;
    };
    console.log(`        it has ${await until('it has few words', isShort, kStepMs)} words`);
    for (const id of this.nodes)
      await page.untilText(page.row(id), /Live.*\d+ replicas.* leases?.*Stop$/, kStepMs);
    assert.ok(await page.tab.evaluate(async () => (await document.fonts.load('1em Inter')).length));
    await this.looksRight('start', kPhone);
  }

  async followWrite() {
    const { page, clients } = this;
    await this.open('Follow a write');
    // The page reads leases every few seconds, and a new cluster still moves them.
    await untilShown(page, 'the discs are the replicas', async ({ discs }) => {
      const { replicas, leaseholder } =
        (await clients.placement(1, 'faultline_probe.counter')) ?? {};
      const nodes = discs.map(({ node }) => node).sort();
      return (
        nodes.join() === replicas?.join() && discs.find(({ leads }) => leads)?.node === leaseholder
      );
    });
    const travels = await page.tab.getByTestId('map').evaluateHandle((map) => {
      const names = [];
      map.addEventListener('animationstart', ({ animationName }) => names.push(animationName));
      return names;
    });
    const hops = async () =>
      (await travels.jsonValue()).filter((name) => /travel/.test(name)).length;
    const value = await this.add();
    assert.equal(await this.counterAt(1), value);
    await until('the write travels to the followers', async () => (await hops()) >= 3);
    await page.tab.getByText('Committed at 2 of 3').waitFor();
    await page.tab.getByText(/^Only the clients’ results are measured/).waitFor();

    await page.tab.emulateMedia({ reducedMotion: 'reduce' });
    const raised = String(await this.add());
    const showsIt = ({ discs }) =>
      discs.length === 3 && discs.every((disc) => disc.value === raised);
    await untilShown(page, 'all discs have the new value', showsIt);
    assert.equal(
      await page.tab
        .getByTestId('map')
        .evaluate((map) => map.getAnimations({ subtree: true }).length),
      0,
    );
    await this.looksRight('write');
    await page.tab.emulateMedia({ reducedMotion: null });
  }

  async loseMajority() {
    const { page, clients } = this;
    await this.inject('Next: kill n');
    await lessonSays(page, /is down.*still a quorum/);
    // On a slow machine, replicas are rebuilt between the kills, and the lesson offers another.
    const isDecided = ({ text, button }) => /stops responding/.test(text) || /too$/.test(button);
    while (/too$/.test((await untilShown(page, 'the kill shows', isDecided)).button)) {
      const before = await this.running();
      await this.inject('Kill n.* too');
      const findKilled = async () => {
        const running = await this.running();
        return before.find((id) => !running.includes(id));
      };
      const killed = await until('a node is killed', findKilled, kStepMs);
      // Until the page has heard of that, it still offers the same kill.
      await lessonSays(page, new RegExp(`^[^.]*\\bn${killed}\\b[^.]* down\\.`));
    }
    const [node] = await this.running();
    await untilShown(page, 'the listed tables take no writes', async ({ tables }) => {
      const waits = await Promise.all(tables.map((name) => clients.writeWaits(node, name)));
      return tables.length > 0 && waits.every(Boolean);
    });
    await this.looksRight('outage');
    await page.tab.reload();
    await this.next('Start n');
    await lessonSays(page, /has its quorum again/);
  }

  /** Asks both sides of a partition, up to the read that the minority refuses. */
  async tryBothSides() {
    await lessonSays(this.page, /what will Read return/);
    await this.page.button('The old value').click();
    await this.page.tab.locator('#lesson-next[aria-disabled=false]').waitFor({ timeout: kStepMs });
    this.raised = await this.add();
    await this.press('majority', 'read', 'Read (in|on)');
    assert.equal(await this.press('minority', 'add', 'Add 1'), 'No response');
    assert.equal(await this.press('minority', 'read', 'Read (in|on)'), 'No response');
  }

  async cutNetwork() {
    const { page, clients } = this;
    await this.settle();
    await this.inject('Next: isolate');
    await this.tryBothSides();
    const [large] = await this.running();
    assert.equal(await this.counterAt(large), this.raised);
    const old = await this.press('minority', 'read_old', 'Read old data');
    await lessonSays(page, /You guessed the old value/);
    await page.tab.reload();
    await page.tab.locator('[data-testid=stopped].red').waitFor({ timeout: kStepMs });
    const small = Number(await page.tab.getByTestId('minority').getAttribute('data-through'));
    const statement = await this.result('minority', 'read_old').getAttribute('title');
    assert.equal(Number(old), await this.counterAt(small, statement));
    assert.ok(Number(old) < this.raised);
    const { discs } = await lessonSays(page, /Consistency kept.*only serve old data/);
    for (const { node, value } of discs)
      assert.equal(value, node === small ? old : String(this.raised));
    assert.match(
      await page.text(page.tab.getByTestId('minority').getByTestId('read')),
      /Consistency kept/,
    );
    assert.ok(await clients.readWaits(small, 'faultline_probe.counter'));
    await this.looksRight('cap', kPhone);
  }

  /** A second browser opens the link for watching only. */
  async secondBrowser() {
    const { page } = this;
    await page.button('Share a watch-only link').click();
    const link = await page.tab.getByRole('textbox', { name: /Watch-only link/ }).inputValue();
    await page.button('Share a watch-only link').click();
    const viewer = await Page.open(link, page.pictures);
    try {
      const calls = new Set();
      viewer.tab.on('request', (request) => calls.add(request.method()));
      await lessonSays(viewer, /Consistency kept/);
      await viewer.tab.keyboard.press('Shift+H');
      await viewer.row(1).click();
      const changes = /^(Break|Heal|Next|End|Start|Kill|Leave|Run|Stop|Add|Read|Follow a write)/;
      assert.deepEqual(
        await viewer.tab.getByRole('button', { name: changes }).allTextContents(),
        [],
      );
      assert.deepEqual(
        [...calls].filter((method) => method !== 'GET'),
        [],
      );
      assert.deepEqual(viewer.complaints, []);
    } finally {
      await viewer.close();
    }
  }

  async heal() {
    const { page } = this;
    await untilShown(page, 'it offers to heal', ({ button }) => button === 'Heal the partition');
    await page.tab.locator('#lesson-next[aria-disabled=false]').waitFor({ timeout: kStepMs });
    for (const key of ['n', 'Enter']) await page.tab.keyboard.press(key);
    const { text } = await lessonSays(page, /both clients read \d+/);
    const value = Number(/read (\d+)/.exec(text)[1]);
    assert.ok(value === this.raised || /can still commit later/.test(text), text);
    for (const node of this.nodes) assert.ok((await this.counterAt(node)) >= value);
  }

  /** Looks at the page several times a second until the chapter ends, so that it misses nothing. */
  async rebuild() {
    const { page, stage } = this;
    await this.settle();
    await this.inject('Next: kill n\\d+ and leave it down');
    const began = Date.now();
    const ending = kEndings[this.nodes.length] ?? /no operator had to step in/;
    const [countdown, rebuilt] = [new Set(), new Set()];
    await untilShown(page, `the lesson says ${ending}`, ({ text, bar, button }) => {
      if (/cluster waits|stopped waiting/.test(text)) assert.doesNotMatch(button, /finish/i);
      const [left, some] = [
        /starts in about (\d:\d\d)/.exec(bar),
        /([1-9]\d*) of \d+ replicas/.exec(bar),
      ];
      if (left && rebuilt.size === 0) countdown.add(left[1]);
      if (some) rebuilt.add(some[1]);
      return ending.test(text);
    });
    console.log(`        it ended after ${secondsSince(began)} s; the goal is 100 s`);
    if (!(this.nodes.length in kEndings)) {
      assert.ok(countdown.size > 1 && rebuilt.size > 1, `${[...countdown]}; ${[...rebuilt]}`);
      const running = await this.running();
      const { ranges } = await (await fetch(`${stage.exporter}/api/v1/ranges`)).json();
      assert.ok(ranges.length > 0);
      assert.deepEqual(
        ranges.filter(({ replicas }) => replicas.filter((id) => running.includes(id)).length < 3),
        [],
      );
      const { replicas } = await this.clients.placement(running[0], 'faultline_probe.counter');
      assert.ok(
        replicas.length >= 3 && replicas.every((id) => running.includes(id)),
        `${replicas}`,
      );
    }
    await this.looksRight('rebuild');
    await this.next('(Start n\\d+ and finish|Finish)');
    await page.tab.getByText('Now try your own cluster').waitFor({ timeout: kStepMs });
    await until('no fault is left', async () => (await openFaults(stage)).length === 0, kStepMs);
  }

  /** Opens the third chapter from the first screen, and leaves it for the first while it is cut. */
  async outOfOrder() {
    const { page } = this;
    const began = Date.now();
    await this.open('Partition the network');
    await this.inject('Isolate');
    await this.tryBothSides();
    console.log(
      `        the minority refused a read after ${secondsSince(began)} s; the goal is 45 s`,
    );
    await this.open('Follow a write');
    await this.next('Heal the partition');
    await untilShown(page, 'the first chapter goes on', ({ button }) => button === 'Add 1');
    await page.untilHeadline(/^All is well/, kStepMs);
  }

  /** Slows a node down with "Break…". The lesson's button ends that, and the chapter goes on. */
  async otherFault() {
    const { page, stage } = this;
    await slowDown(page, this.nodes.at(-1), kStepMs);
    await lessonSays(page, /^Latency on n\d+ is not part of this chapter/);
    await this.next('End that fault');
    await untilShown(page, 'the chapter goes on', ({ button }) => /^Isolate/.test(button));
    assert.deepEqual(await openFaults(stage), []);
    await page.untilHeadline(/^All is well/, kStepMs);
  }

  /** Stops a node on its card during the first chapter, and leaves for the third while it is down. */
  async ownNode() {
    const { page } = this;
    const { discs } = await look(page);
    const id = this.nodes.findLast(
      (one) => !discs.some(({ node, leads }) => node === one && leads),
    );
    await stop(page, id);
    const { chapter, button } = await lessonSays(
      page,
      new RegExp(`^n${id} is down.*still a quorum`),
    );
    assert.match(chapter, /^Lose a node/);
    assert.ok(idsIn(button).length > 0 && !idsIn(button).includes(id), button);
    await this.open('Partition the network');
    await this.next(`Start n${id}`);
    await untilShown(page, 'the third chapter can begin', (shown) => /^Isolate/.test(shown.button));
    await page.untilHeadline(/^All is well/, kStepMs);
  }
}

/** Returns the steps of the lesson as [what holds, check]. It must be open at its first screen. */
export async function lessonOn(page, stage, clients = null) {
  const play = new Play(page, stage, await stage.state(), clients);
  return [
    ['the first screen is short', () => play.firstScreen()],
    ['chapters open out of order', () => play.outOfOrder()],
    ['the lesson follows a node of one’s own choice', () => play.ownNode()],
    // Only the demo has latency on every kernel.
    ...(clients ? [] : [['its button ends a fault that is in its way', () => play.otherFault()]]),
    ['a write travels to the replicas of the counter', () => play.followWrite()],
    ['without a majority, writes wait', () => play.loseMajority()],
    ['the majority counts on, and the minority has only old data', () => play.cutNetwork()],
    ['the link for watching shows the chapter, and changes nothing', () => play.secondBrowser()],
    ['after healing, both sides agree', () => play.heal()],
    ['replicas are rebuilt where a node is free', () => play.rebuild()],
    ['the browser reported no errors', async () => assert.deepEqual(page.complaints, [])],
  ];
}

/** Closes the lesson, which must stay closed in this browser. */
export async function closeLesson(page) {
  await page.button('Close the lesson').click();
  await page.tab.reload();
  await page.tab.getByRole('button', { name: /^Take the lesson/ }).waitFor({ timeout: kStepMs });
  assert.equal(await page.tab.getByRole('region', { name: 'Lesson' }).count(), 0);
}
