// The browser, and functions for the parts of the page.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AxeBuilder } from "@axe-core/playwright";
import { chromium } from "playwright-core";
import { until } from "./stage.mjs";

const kArguments = [
  "--no-sandbox",
  "--disable-gpu",
  "--disable-quic",
  "--no-first-run",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
];
const kRules = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
/** What the browser itself writes when a program is away on purpose. */
const kOutage =
  /WebSocket connection to .* failed|Failed to load resource: the server responded with a status of 50\d/;
/** The browser also notes each fault that chaosd refuses until its plan is accepted: the page asks then. */
const kRefused =
  /Failed to load resource: the server responded with a status of 409/;

export class Page {
  #context;
  #profile;
  #pictures;
  complaints = [];
  /** While a program is dead on purpose, failed connections are no complaint. */
  outage = false;

  /** Opens the page as on a later visit, or with `lesson` as on the first. */
  static async open(url, pictures, { lesson = false } = {}) {
    const page = new Page();
    page.#pictures = pictures;
    page.#profile = await mkdtemp(join(tmpdir(), "faultline-e2e-"));
    page.#context = await chromium.launchPersistentContext(page.#profile, {
      executablePath: join(import.meta.dirname, "chromium"),
      args: kArguments,
      headless: true,
      viewport: { width: 1440, height: 900 },
    });
    if (!lesson)
      await page.#context.addInitScript(() => {
        if (location.protocol.startsWith("http")) localStorage["faultline.lesson"] ??= "closed";
      });
    page.tab = page.#context.pages()[0] ?? (await page.#context.newPage());
    page.#listen();
    await page.tab.goto(url);
    return page;
  }

  /** A second tab. */
  async another() {
    const page = new Page();
    page.#pictures = this.#pictures;
    page.tab = await this.#context.newPage();
    page.complaints = this.complaints;
    page.#listen();
    return page;
  }
  /** The folder for pictures and other files of a test. */
  get pictures() {
    return this.#pictures;
  }

  #listen() {
    this.tab.on("pageerror", (error) =>
      this.complaints.push(`error: ${error.message}`),
    );
    this.tab.on("console", (message) => {
      if (!["error", "warning"].includes(message.type())) return;
      if (kRefused.test(message.text())) return;
      if (this.outage && kOutage.test(message.text())) return;
      const from = message.location().url;
      this.complaints.push(`console: ${message.text()} (${from})`);
    });
  }

  row(id) {
    return this.tab.getByTestId(`row-n${id}`);
  }
  button(name) {
    return this.tab.getByRole("button", { name, exact: true });
  }
  openTab(name) {
    return this.tab.getByRole("link", { name, exact: true }).click();
  }
  get headline() {
    return this.tab.getByTestId("headline");
  }
  get detail() {
    return this.tab.getByTestId("detail");
  }
  get story() {
    return this.tab.getByTestId("story");
  }
  get answer() {
    return this.tab.getByTestId("answer");
  }
  /** One of the four: unavailable, ranges, clients, margin. */
  number(id) {
    return this.tab.getByTestId(`number-${id}`);
  }
  figure(id) {
    return this.text(this.number(id));
  }

  async text(locator) {
    return ((await locator.textContent()) ?? "").replace(/\s+/g, " ").trim();
  }
  word(id) {
    return this.text(this.row(id).getByTestId("word"));
  }

  until(what, check, withinMs) {
    return until(what, check, withinMs);
  }
  untilWord(id, word, withinMs) {
    return until(
      `the row of n${id} says ${word}`,
      async () => (await this.word(id)) === word,
      withinMs,
    );
  }
  untilHeadline(pattern, withinMs) {
    return this.untilText(this.headline, pattern, withinMs);
  }
  async untilText(locator, pattern, withinMs) {
    let text;
    const says = async () => pattern.test((text = await this.text(locator)));
    await until(`${locator} says ${pattern}`, says, withinMs).catch((error) => {
      throw new Error(`${error.message}; it says: ${text}`);
    });
  }

  /** Returns a function that tells the headlines that were shown since, in their order. */
  async watchHeadlines() {
    const shown = await this.headline.evaluateHandle((element) => {
      const texts = [element.textContent];
      new MutationObserver(() => {
        if (element.textContent !== texts.at(-1)) texts.push(element.textContent);
      }).observe(element, { characterData: true, childList: true, subtree: true });
      return texts;
    });
    return async () => (await shown.jsonValue()).slice(1);
  }

  /** Records when the node's row first shows one of `words`; see `changedAt`. */
  async watchWord(id, words) {
    await this.row(id)
      .getByTestId("word")
      .evaluate(
        (element, [key, wanted]) => {
          window.seen ??= {};
          delete window.seen[key];
          new MutationObserver(() => {
            if (wanted.includes(element.textContent))
              window.seen[key] ??= Date.now();
          }).observe(element, {
            characterData: true,
            childList: true,
            subtree: true,
          });
        },
        [`n${id}`, words],
      );
  }
  changedAt(id) {
    return until(`the row of n${id} changes`, () =>
      this.tab.evaluate((key) => window.seen?.[key], `n${id}`),
    );
  }

  /** Opens "Break…" with this fault, and waits for its plan. duration: the text of a choice. */
  async plan(action, ids, duration = "5 min") {
    if (
      (await this.answer.count()) === 0 ||
      !(await this.button(action).count())
    )
      await this.button("Break…").click();
    await this.button(action).click();
    await this.tab.getByLabel("Duration").selectOption({ label: duration });
    await this.unfoldMore();
    for (const chip of await this.tab
      .getByRole("group", { name: "Nodes", exact: true })
      .getByRole("button")
      .all()) {
      const chosen = (await chip.getAttribute("aria-pressed")) === "true";
      const wanted = ids.includes(Number((await chip.textContent()).slice(1)));
      if (chosen !== wanted) await chip.click();
    }
    const names = ids
      .map((id) => `n${id}`)
      .join(", ")
      .replace(/, (n\d+)$/, " and $1");
    const order = this.button(new RegExp(`^${action} (${names}|region \\w+) for`));
    await until(
      `${action} ${names} is planned`,
      async () => (await order.getAttribute("aria-disabled")) === "false",
    );
    return order;
  }

  /** Shows the part of "Break…" that is folded away. */
  async unfoldMore() {
    const more = this.button("More");
    if ((await more.getAttribute("aria-expanded")) === "false") await more.click();
  }

  /** Breaks something, and confirms where it asks. Returns the question, or null. */
  async act(action, id, duration) {
    const order = await this.plan(action, [id].flat(), duration);
    await order.click();
    const dialog = this.tab.getByRole("dialog");
    await until(
      "the fault is ordered, or needs a confirmation",
      async () => (await dialog.isVisible()) || !(await order.isVisible()),
    );
    if (!(await dialog.isVisible())) return null;
    const asked = await this.text(dialog.locator("ul"));
    await dialog.getByRole("button", { name: action }).click();
    return asked;
  }

  /** Opens the panel of a node, from its menu on the map. */
  async details(id) {
    await this.row(id).click();
    await this.button(`Details of n${id}`).click();
  }

  /** Kills a node for good, with three clicks on the map. */
  async leaveDead(id) {
    await this.row(id).click();
    await this.tab.getByRole("radio", { name: "Leave it dead" }).click();
    await this.tab.getByRole("button", { name: `Leave n${id} dead for` }).click();
  }

  /** Unfolds the story, if it has more lines than are shown. */
  async wholeStory() {
    const more = this.tab.getByRole("button", { name: "Show all", exact: true });
    if (await more.count()) await more.click();
  }

  /** Ends the fault of a node, in its menu on the map. */
  async undo(id) {
    await this.row(id).click();
    await this.tab
      .getByRole("button", { name: /^End “/ })
      .first()
      .click();
    await this.tab.keyboard.press("Escape");
  }

  async picture(name) {
    await this.tab.evaluate(() => scrollTo(0, 0));
    await this.tab.screenshot({
      path: join(this.#pictures, `${name}.png`),
      fullPage: true,
    });
  }

  /** The findings of axe in both themes. */
  async axeFindings(name) {
    const found = [];
    for (const colorScheme of ["dark", "light"]) {
      await this.tab.emulateMedia({ colorScheme });
      const { violations } = await new AxeBuilder({ page: this.tab })
        .withTags(kRules)
        .analyze();
      found.push(
        ...violations.map(
          (one) => `${colorScheme}: ${one.id}: ${one.nodes[0].html}`,
        ),
      );
      await this.picture(`${name}-${colorScheme}`);
    }
    return found;
  }

  async close() {
    await this.#context.close();
    await rm(this.#profile, { recursive: true, force: true });
  }
}
