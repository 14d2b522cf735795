import { until } from './stage.mjs';

/** Injects latency on a node through "Break…", accepts what is asked, and waits for the lesson. */
export async function slowDown(page, id, withinMs) {
  const { tab } = page;
  await page.button('Break…').click({ timeout: withinMs });
  await page.button('Latency').click({ timeout: withinMs });
  await tab.getByLabel('Duration').selectOption({ label: '5 min' });
  await page.unfoldMore();
  const chips = tab.getByRole('group', { name: 'Nodes', exact: true }).getByRole('button');
  for (const chip of await chips.all()) {
    const isChosen = (await chip.getAttribute('aria-pressed')) === 'true';
    if (isChosen !== ((await page.text(chip)) === `n${id}`)) await chip.click();
  }
  const order = tab.getByRole('button', { name: new RegExp(`n${id}\\b.* for 5 min`) });
  await order.and(tab.locator('[aria-disabled=false]')).click({ timeout: withinMs });
  const consent = tab.getByRole('dialog').getByRole('button', { name: /latency/i });
  const isInjected = async () => {
    if (await consent.isVisible()) await consent.click();
    return tab.getByTestId('lesson').getByText(`Latency on n${id}`).isVisible();
  };
  await until('the lesson has noticed the latency', isInjected, withinMs);
}
