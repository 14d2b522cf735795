// What only a real layout shows: nothing sticks out, nothing is covered, nothing moves.
import { strict as assert } from 'node:assert';
import { until } from './lib/stage.mjs';

export const kDesk = { width: 1440, height: 900 };
export const kLaptop = { width: 1280, height: 720 };
/** Two phones, and a desk at 200 %. */
const kSmall = [
  { width: 320, height: 568 },
  { width: 390, height: 844 },
  { width: 720, height: 450 },
];

export function isUncovered(element) {
  const { left, top, width, height } = element.getBoundingClientRect();
  return element.contains(
    element.ownerDocument.elementFromPoint(left + width / 2, top + height / 2),
  );
}

/** After each of these keys, on each small screen. */
export async function fitsSmallScreens(page, keys) {
  const root = page.tab.locator('html');
  for (const key of keys) {
    await page.tab.keyboard.press('Escape');
    await page.tab.keyboard.press(key);
    for (const size of kSmall) {
      const where = `after ${key}, at ${size.width} px`;
      await page.tab.setViewportSize(size);
      const fits = async () => (await root.evaluate((html) => html.scrollWidth)) <= size.width;
      await until(`nothing sticks out ${where}`, fits);
      // On a phone, an open lesson takes the place of the two main buttons.
      const buttons = page.button('Break…').or(page.tab.locator('#lesson-next'));
      const isFree = async () => {
        for (const one of await buttons.all()) if (await one.evaluate(isUncovered)) return true;
        return false;
      };
      await root.evaluate((html) => html.scrollTo(0, 0));
      await until(`nothing covers the main button ${where}`, isFree);
    }
  }
  await page.tab.setViewportSize(kDesk);
}

/** On a laptop, the page does not scroll, and the picture ends above the time axis. */
export async function fitsLaptop({ tab }) {
  await tab.setViewportSize(kLaptop);
  const fits = async () => {
    const size = await tab
      .locator('html')
      .evaluate((html) => [html.scrollWidth, html.scrollHeight]);
    const map = await tab.getByTestId('map').evaluate((one) => ({
      bottom: one.getBoundingClientRect().bottom,
      hidden: one.scrollHeight - one.clientHeight,
    }));
    const axis = await tab.getByTestId('axis').boundingBox();
    return (
      size[0] <= kLaptop.width &&
      size[1] <= kLaptop.height &&
      map.hidden <= 1 &&
      map.bottom <= axis.y
    );
  };
  await until('the page fits 1280 by 720 pixels', fits);
  await tab.setViewportSize(kDesk);
}

/** With reduced motion no animation runs, and the map looks the same a second later. */
export async function standsStill(page) {
  const map = page.tab.getByTestId('map');
  await page.tab.emulateMedia({ reducedMotion: 'reduce' });
  await page.untilText(page.tab.getByTestId('count'), /commits/);
  const running = await map.evaluate((one) => one.getAnimations({ subtree: true }).length);
  assert.equal(running, 0);
  const isStill = async () => {
    const before = await map.screenshot();
    await page.tab.waitForTimeout(1_100);
    return before.equals(await map.screenshot());
  };
  // A new cluster still moves its replicas and leases, and the map must show that.
  await until('the map stands still', isStill, 120_000);
  await page.tab.emulateMedia({ reducedMotion: null });
}

/** The large numbers of a report do not run into each other or off the page, however long. */
export async function figuresApart({ tab }) {
  const cells = tab.locator('.figures td');
  await cells.locator('b').evaluateAll((all) => {
    for (const one of all) one.textContent = '12 min 58 s';
  });
  for (const size of [...kSmall, kDesk]) {
    await tab.setViewportSize(size);
    const over = await cells.evaluateAll((all) =>
      all.filter(
        (cell) =>
          cell.scrollWidth > cell.clientWidth + 1 ||
          cell.getBoundingClientRect().right > cell.closest('main').getBoundingClientRect().right,
      ),
    );
    assert.equal(over.length, 0, `at ${size.width} px`);
  }
}

/** The report of a run has this word under its first line, and names its expectations in words, not by their keys. */
export async function beginsWithVerdict(page, address, word) {
  const { tab } = await page.another();
  try {
    await tab.goto(address);
    const text = await tab.locator('main').first().innerText();
    assert.match(text, new RegExp(`^.*\\s+${word}`));
    assert.doesNotMatch(text, /_within_s|ranges_without_quorum|writes_lost|stale_reads/);
  } finally {
    await tab.close();
  }
}
