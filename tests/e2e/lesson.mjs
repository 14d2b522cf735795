// Plays the lesson, and holds what each step says against the database and writes of its own.
import { strict as assert } from 'node:assert';
import { Clients } from './lib/clients.mjs';
import { Page } from './lib/page.mjs';
import { until } from './lib/stage.mjs';

/** Leaves room for a slow machine. It is shorter than the lesson's faults last. */
const kStepMs = 240_000;
/** The goal for the time from the kill until no range lacks a copy. It is printed, not asserted. */
const kRebuiltGoalS = 100;
/** The titles with which the step "Leave it dead" ends, by the number of nodes. */
const kEndings = { 3: 'Three nodes cannot rebuild', 5: 'It healed what it could' };

const idsIn = (text) => [...text.matchAll(/\bn(\d+)/g)].map(([, id]) => Number(id));

/** Returns the lesson's card and the map of the same moment. */
function look(page) {
  return page.tab.locator('body').evaluate((body) => {
    const textOf = (one) => one?.textContent.replace(/\s+/g, ' ').trim() ?? '';
    const texts = (id) => [...body.querySelectorAll(`[data-testid^="${id}"]`)].map(textOf);
    const tables = body.querySelector('select[name=followed]');
    return {
      step: textOf(body.querySelector('.lesson h2')),
      title: textOf(body.querySelector('.lesson h3')),
      text: texts('lesson')[0] ?? '',
      button: texts('lesson-next')[0] ?? '',
      tone: body.querySelector('[data-testid=headline]')?.dataset.tone,
      counts: texts('count'),
      stage: body.querySelector('[data-testid=rebuild]')?.dataset.stage,
      figure: texts('rebuild-figure')[0] ?? '',
      bar: texts('rebuild')[0] ?? '',
      points: texts('points')[0] ?? '',
      table: tables?.value,
      states: [...(tables?.options ?? [])].map((one) => [one.value, one.dataset.state]),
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

/** Waits until the lesson's text matches, and `isTrue` agrees. Returns the page and the match. */
export async function lessonSays(page, pattern, isTrue = () => true) {
  const says = (shown) => pattern.test(shown.text) && isTrue(shown, pattern.exec(shown.text));
  const shown = await untilShown(page, `the lesson says ${pattern}`, says);
  return { ...shown, match: pattern.exec(shown.text) };
}

/** Clicks the lesson's button once it is ready and begins with these words. */
export function lessonNext(page, words) {
  const ready = page.tab.locator('[data-testid=lesson-next][aria-disabled=false]');
  return ready.filter({ hasText: new RegExp(`^${words}`) }).click({ timeout: kStepMs });
}

async function openFaults(stage) {
  return (await stage.state()).faults.filter((fault) => fault.ended_at_ms === null);
}

async function noFindings(page, name) {
  assert.deepEqual(await page.axeFindings(`lesson-${name}`), []);
}

/** The steps of one play, in their order. Each begins where the one before has ended. */
class Play {
  constructor(page, stage, { nodes, cluster }, clients) {
    Object.assign(this, { page, stage, clients: clients ?? Clients.local(stage.build, nodes) });
    this.nodes = nodes.map((node) => node.node_id);
    this.isReal = !cluster.simulated;
    this.isDemo = clients === null;
  }

  /** Clicks a button of the lesson that injects a fault. On a real cluster it must ask first. */
  async inject(words) {
    await lessonNext(this.page, words);
    if (!this.isReal) return;
    const consent = this.page.tab.getByRole('dialog').getByRole('button', { name: /^(Kill|Cut)/ });
    await consent.click({ timeout: kStepMs });
  }

  without(ids) {
    return this.nodes.filter((id) => !ids.includes(id));
  }

  async followWrite() {
    const { page, clients } = this;
    // The page reads leases every few seconds, and a new cluster still moves them.
    const agrees = async ({ table, button, counts }) =>
      /^3 of 3 copies answer/.test(counts[0]) &&
      (await clients.placement(1, table))?.leaseholder === idsIn(button)[0];
    const { table } = await lessonSays(page, /passes it to the leaseholder/, agrees);
    for (const node of this.nodes) await clients.commits(node, table);
  }

  async killOne() {
    const { page, stage, clients } = this;
    await this.inject('Next: kill n');
    const pattern = /^n(\d) took over the lease.* writes go on/;
    const agrees = async ({ table }, [, id]) =>
      (await clients.placement(Number(id), table))?.leaseholder === Number(id);
    // On a starved machine the node is declared dead first, which begins the next step.
    const shown = await untilShown(page, 'another node leads', (one) =>
      pattern.test(one.text) ? agrees(one, pattern.exec(one.text)) : /step 3/.test(one.step),
    );
    this.table = shown.table;
    [this.fault] = await openFaults(stage);
    assert.equal(await clients.ask(this.fault.node_id, 'SELECT 1'), null, 'the node is down');
    for (const node of this.without([this.fault.node_id])) await clients.commits(node, shown.table);
    if (/step 3/.test((await look(page)).step)) return;
    assert.notEqual(shown.tone, 'hurt');
    assert.match(shown.counts[0], /^2 of 3 copies answer: a write to \w+ commits/);
    await lessonNext(page, 'Next: leave it dead');
  }

  /** Looks at the page several times a second until the step ends, so that it misses nothing. */
  async leaveDead() {
    const { page, stage } = this;
    const [waiting, rebuilt] = [new Set(), new Set()];
    const title = kEndings[process.env['FAULTLINE_E2E_NODES']] ?? 'It healed itself';
    await untilShown(page, `the lesson says "${title}"`, (shown) => {
      if (shown.stage === 'waiting') waiting.add(shown.figure);
      const [, copies] = /(\d+) of \d+ copies rebuilt/.exec(shown.bar) ?? [];
      if (copies && shown.title !== title) rebuilt.add(Number(copies));
      return shown.title === title;
    });
    if (process.env['FAULTLINE_E2E_NODES'] in kEndings) return;

    await page.untilText(page.number('ranges'), /^0\b/, kStepMs);
    const seconds = Math.round((Date.now() - this.fault.created_at_ms) / 1_000);
    console.log(`        no range lacks a copy after ${seconds} s; the goal is ${kRebuiltGoalS} s`);
    const countdown = [...waiting].filter((one) => /^\d+:\d\d$/.test(one));
    assert.ok(countdown.length > 1 && countdown[0] > countdown.at(-1), `countdown: ${countdown}`);
    const counts = [...rebuilt];
    assert.ok(counts.length > 1 && counts[0] < counts.at(-1), `copies rebuilt: ${counts}`);

    const dead = this.fault.node_id;
    await page.untilHeadline(new RegExp(`^Full strength again, without n${dead}`), kStepMs);
    await page.untilWord(dead, 'Dead');
    await page.untilText(page.story, new RegExp(`n${dead} is declared dead`));
    const { ranges } = await (await fetch(`${stage.exporter}/api/v1/ranges`)).json();
    const lacksCopy = ({ replicas }) => replicas.filter((id) => id !== dead).length < 3;
    assert.ok(ranges.length > 0);
    assert.deepEqual(
      ranges.filter((one) => lacksCopy(one) || one.state === 'underreplicated'),
      [],
    );
    const { replicas } = await this.clients.placement(
      this.without([dead])[0],
      (await look(page)).table,
    );
    assert.ok(replicas.length >= 3 && !replicas.includes(dead), `the database has ${replicas}`);
    assert.equal(await this.clients.ask(dead, 'SELECT 1'), null, 'the node is still down');
  }

  async reload() {
    const before = await look(this.page);
    await this.page.tab.reload();
    const isSame = ({ step, title, table }) =>
      step === before.step && title === before.title && table === before.table;
    await untilShown(this.page, 'the lesson is where it was', isSame);
  }

  /** A second browser follows, closes its card, and then opens the link for watching only. */
  async secondBrowser() {
    const { page, stage } = this;
    const { title } = await look(page);
    const viewer = (this.viewer = await Page.open(stage.url, page.pictures));
    await untilShown(viewer, 'the second browser follows', (shown) => shown.title === title);
    assert.doesNotMatch(await viewer.text(viewer.tab.locator('.lesson')), /Heal everything/);
    await viewer.button('Close the lesson').click();

    await page.button('Share a link for watching only').click();
    const link = await page.tab.getByRole('textbox', { name: /link for watching/ }).inputValue();
    this.viewerCalls = [];
    viewer.tab.on('request', (request) => this.viewerCalls.push(request.method()));
    await viewer.tab.goto(link);
    await untilShown(viewer, 'the link shows the lesson', (shown) => shown.title === title);
    await viewer.tab.keyboard.press('Shift+H');
    const changes = /^(Break|Heal|Next|Back$|End|Start|Kill|Leave|Run|Stop)/;
    for (const id of [this.fault.node_id, this.without([this.fault.node_id])[0]]) {
      assert.deepEqual(
        await viewer.tab.getByRole('button', { name: changes }).allTextContents(),
        [],
      );
      await viewer.row(id).click();
    }
    assert.deepEqual(await viewer.tab.getByRole('button', { name: changes }).allTextContents(), []);
    await viewer.tab.keyboard.press('Escape');
    const open = (await openFaults(stage)).map(({ id, state }) => [id, state]);
    assert.deepEqual(open, [[this.fault.id, 'active']], 'the viewer has ended nothing');
    await noFindings(page, 'dead');
    await page.button('Share a link for watching only').click();
  }

  async loseMajority() {
    const { page, stage, clients, viewer } = this;
    await lessonNext(page, 'Next: (lose the majority|start n)');
    if (this.nodes.length > 3) {
      const counts = new Set();
      await untilShown(page, 'the node is refilled', ({ title, figure, text }) => {
        if (title === 'Watch it refill') counts.add(Number(figure));
        return /What if two of the three/.test(text);
      });
      assert.ok(counts.size > 1, `copies on the returned node: ${[...counts]}`);
    }
    await lessonSays(viewer, /needs a whole cluster|moves copies back|What if two of the three/);
    assert.deepEqual([...new Set(this.viewerCalls)], ['GET']);
    assert.deepEqual(viewer.complaints, []);
    await this.closeViewer();

    await this.inject('Kill n\\d and n\\d');
    // Only the demo's tables have ranges of their own, of which some keep their majority.
    const workingLeast = this.isDemo && this.nodes.length > 3 ? 1 : 0;
    const agrees = async ({ tone, counts, table, states }) => {
      const alive = this.without((await openFaults(stage)).map((fault) => fault.node_id));
      if (tone !== 'hurt' || !/^1 of 3 copies answers: .* waits/.test(counts[0])) return false;
      assert.equal(alive.length, this.nodes.length - 2);
      const having = (...wanted) => states.filter(([, state]) => wanted.includes(state));
      for (const [name] of having('available', 'degraded'))
        if (await clients.writeWaits(alive[0], name)) return false;
      const waits = await Promise.all([
        ...alive.map((node) => clients.writeWaits(node, table)),
        ...having('unavailable').map(([name]) => clients.writeWaits(alive[0], name)),
      ]);
      return waits.every(Boolean) && having('available', 'degraded').length >= workingLeast;
    };
    await lessonSays(page, /stops answering until a second copy returns/, agrees);
  }

  /** Returns the number that a SQL client of our own reads through the node. */
  async counterAt(node, statement = 'SELECT n FROM counter') {
    const read = () =>
      this.clients.ask(node, statement.replace('counter', 'faultline_probe.counter'));
    return Number(/\d+/.exec(await until(`n${node} reads the counter`, read))[0]);
  }

  /** Presses a client's button once the lesson asks for it, and returns what then stands beside it. */
  async press(side, action) {
    const row = this.page.tab.getByTestId(side).getByTestId(action);
    await row.locator('button.breaks[aria-disabled=false]').click({ timeout: kStepMs });
    const figure = await this.page.text(row.locator('.result b'));
    return { figure, statement: await this.page.text(row.locator('code')) };
  }

  async cutOff() {
    const { page, stage, clients, table } = this;
    await lessonNext(page, 'Next: cut a region off');
    await this.inject('Cut the network');
    const before = Number(
      (await lessonSays(page, /A counter is at (\d+).*What will Read answer/)).match[1],
    );
    const ready = page.tab.getByTestId('side-clients').locator('button[aria-disabled=false]');
    assert.equal(await ready.count(), 0, 'the buttons wait for the guess');
    await page.button(`${before}, the old value`).click();
    await lessonSays(page, /Press Add 1/);
    const small = (await openFaults(stage)).map((fault) => fault.node_id);
    const [large] = this.without(small);
    assert.equal(await this.counterAt(large), before);

    this.raised = before + 1;
    assert.equal((await this.press('majority', 'add')).figure, String(this.raised));
    assert.equal(await this.counterAt(large), this.raised);
    assert.equal((await this.press('majority', 'read')).figure, String(this.raised));
    assert.equal((await this.press('minority', 'add')).figure, 'no answer');
    await page.tab.reload();
    assert.equal((await this.press('minority', 'read')).figure, 'no answer');
    assert.equal((await look(page)).points, '', 'the explanation comes last');
    const old = await this.press('minority', 'read_old');
    const through = Number(await page.tab.getByTestId('minority').getAttribute('data-through'));
    assert.ok(small.includes(through));
    assert.deepEqual(
      [Number(old.figure), await this.counterAt(through, old.statement)],
      [before, before],
    );
    const { points } = await lessonSays(
      page,
      /You guessed \d+, the old value, but region \w+ gave no answer/,
    );
    assert.match(
      points,
      /Consistency.*Kept.*Availability.*only if you ask for old data.*Partition/,
    );

    await page.untilHeadline(/cut off/, kStepMs);
    for (const node of this.without(small)) await clients.commits(node, table);
    const refusals = small.flatMap((node) => [
      clients.writeWaits(node, table),
      clients.readWaits(node, 'faultline_probe.counter'),
    ]);
    assert.ok((await Promise.all(refusals)).every(Boolean));
    assert.equal((await look(page)).table, 'faultline_probe.counter', 'the map shows the counter');
    await noFindings(page, 'cut');
  }

  async watchClients() {
    const viewer = await this.page.another();
    await viewer.tab.goto(`${this.stage.url}/?watch=1`);
    const both = viewer.tab.getByTestId('side-clients');
    await viewer.untilText(both, /no answer/);
    assert.equal(await both.getByRole('button').count(), 0);
    await viewer.tab.close();
  }

  async heal() {
    const { page, clients, table } = this;
    for (const key of ['n', 'Enter']) await page.tab.keyboard.press(key);
    const { match, points } = await lessonSays(page, /both clients read (\d+).* 0 were lost/);
    assert.equal(Number(match[1]), this.raised);
    assert.match(points, /Two nodes down stopped \d+ table.*refused to guess/);
    for (const node of this.nodes) assert.equal(await this.counterAt(node), this.raised);
    for (const node of this.nodes) await clients.commits(node, table);
    for (const node of this.nodes) assert.deepEqual(await clients.missing(node, table), []);
    await noFindings(page, 'recap');
    await page.button('Start over').click();
    await untilShown(page, 'the lesson begins again', (shown) => /step 1/.test(shown.step));
    await lessonSays(page, /passes it to the leaseholder/, ({ counts }) => counts.length === 1);
    const { step } = await (await fetch(`${this.stage.url}/api/chaos/v1/lesson`)).json();
    assert.equal(step, 1);
    assert.deepEqual(page.complaints, []);
  }

  async closeViewer() {
    await this.viewer?.close();
    this.viewer = null;
  }
}

/** Returns the play, to close its second browser, and its steps as [what holds, check]. */
export async function lessonOn(page, stage, clients = null) {
  const play = new Play(page, stage, await stage.state(), clients);
  const steps = [
    ['the first step names the leaseholder', () => play.followWrite()],
    ['two clicks leave a node down, and writes go on', () => play.killOne()],
    ['its copies are rebuilt where a node is free', () => play.leaveDead()],
    ['the lesson survives a reload', () => play.reload()],
    ['a second browser follows, and its link changes nothing', () => play.secondBrowser()],
    ['without a majority, writes wait', () => play.loseMajority()],
    ['the majority counts on, and the minority has only old data', () => play.cutOff()],
    ['the link for watching shows the results, and no buttons', () => play.watchClients()],
    ['after healing, no write is lost', () => play.heal()],
  ];
  return { play, steps };
}

/** Closes the lesson, which must stay closed in this browser. */
export async function closeLesson(page) {
  await page.button('Close the lesson').click();
  await page.tab.reload();
  await page.tab.getByRole('button', { name: /^Take the lesson/ }).waitFor({ timeout: kStepMs });
  assert.equal(await page.tab.getByTestId('lesson').count(), 0);
}
