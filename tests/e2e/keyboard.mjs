// Pauses a node from the map with four presses of Tab, looks at it, and heals it.
import { strict as assert } from 'node:assert';
import { until } from './lib/stage.mjs';

const kSettleMs = 60_000;

export async function pauseByKeys(page, stage) {
  const pid = await stage.pidOfNode(2);
  const press = async (...keys) => {
    for (const key of keys) await page.tab.keyboard.press(key);
  };
  const hasFocus = (locator) =>
    until(`${locator} has the focus`, () =>
      locator.evaluate((element) => element === document.activeElement),
    );
  const planned = (order) =>
    until('the plan is there', async () => (await order.getAttribute('aria-disabled')) === 'false');
  const able = page.tab.waitForResponse(/capabilities/);
  await page.tab.goto(stage.url);
  await (await able).finished();
  await page.untilWord(2, 'Live');
  await press('Tab', 'Enter', 'Tab', 'Tab', 'Enter');
  await hasFocus(page.tab.getByRole('radio', { name: 'Kill' }));
  await press('ArrowRight', 'Tab');
  await planned(page.button('Pause n2 for 30 s'));
  assert.deepEqual(await page.axeFindings('menu'), []);
  await page.button('Pause n2 for 30 s').press('Enter');
  await page.untilWord(2, 'Paused');
  await hasFocus(page.row(2).getByRole('button', { name: /other faults/ }));
  await press('2');
  await page.untilText(page.tab.getByTestId('facts'), /Paused/);
  assert.deepEqual(await page.axeFindings('node'), []);
  await press('Shift+H');
  await page.untilWord(2, 'Live', kSettleMs);
  assert.equal(await stage.pidOfNode(2), pid, 'it is the same process');
}
