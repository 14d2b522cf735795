// Stops two nodes on their cards, holds the page against SQL clients, and starts the nodes again.
import { strict as assert } from 'node:assert';
import { until } from './lib/stage.mjs';

const kSettleMs = 120_000;

/** Returns the names in the list "Unavailable tables" whose row has the text `hasText`. */
function listed({ tab }, hasText) {
  const rows = tab.getByRole('list', { name: 'Unavailable tables' }).getByRole('listitem');
  return rows.filter({ hasText }).getByRole('button').allTextContents();
}

/** Presses Stop twice at once, and accepts what is asked. Returns the questions. */
export async function stop(page, id) {
  const dialog = page.tab.getByRole('dialog');
  const questions = [];
  await page
    .row(id)
    .getByRole('button', { name: `Stop n${id}` })
    .dblclick();
  const isOrdered = async () => {
    if (await dialog.isVisible()) {
      questions.push(await page.text(dialog));
      await dialog.getByRole('button', { name: `Stop n${id}` }).click();
    }
    return /(Stopping|Start)$/.test(await page.text(page.row(id)));
  };
  await until(`n${id} stops`, isOrdered, kSettleMs);
  return questions.join(' ');
}

/** Returns the user's tables, two nodes that hold a majority of the first, and another node. */
async function choose(url) {
  const { tables, ranges } = await (await fetch(`${url}/api/v1/ranges`)).json();
  const names = tables.map(({ name }) => name).filter((name) => name.startsWith('bank.'));
  const shared = tables.find(({ name }) => name === names[0])?.shared_range;
  const replicas = (shared ?? ranges.find(({ table }) => table === names[0]))?.replicas;
  return replicas?.length === 3 && { names, gateway: replicas[0], nodes: replicas.slice(1) };
}

/** Needs a healthy cluster with tables in the database bank. `look` sees the page in the outage. */
export async function stopAndStart(page, url, clients, look = async () => {}) {
  await page.untilText(page.tab.getByTestId('tables'), /^All \d+ tables respond/, kSettleMs);
  const { names, gateway, nodes } = await until('a table has three replicas', () => choose(url));
  assert.match(await page.figure('unavailable'), /^0 of \d+/);
  await page.untilText(page.row(gateway), /\d+ replicas.* \d+ leases?/);

  await stop(page, nodes[0]);
  assert.match(await stop(page, nodes[1]), /would lose quorum|majority|is not known/);
  for (const id of nodes) await page.untilText(page.row(id), /exited.*Start$/, kSettleMs);
  await page.untilText(page.number('unavailable'), /^[1-9]/, kSettleMs);

  // A leaseholder that survives serves reads until its lease ends. Until then its table is rightly
  // listed with "no quorum", so the list is final only once no row says that.
  let hanging, measured, computed;
  const agrees = async () => {
    const waits = await Promise.all(names.map((name) => clients.readWaits(gateway, name)));
    hanging = names.filter((_, index) => waits[index]).sort();
    computed = await listed(page, 'no quorum');
    measured = (await listed(page, 'no response')).sort();
    return hanging.length > 0 && hanging.join() === measured.join() && computed.length === 0;
  };
  await until('the page names the tables that hang', agrees, kSettleMs).catch((error) => {
    throw new Error(`${error.message}; ${JSON.stringify({ hanging, measured, computed })}`);
  });
  assert.equal(await page.tab.locator('.clients.good').count(), 0, 'no client has a tick');
  await page.button('More lanes').click();
  await page.untilText(page.tab.getByTestId('peak-silent'), new RegExp(`^${hanging.length} of`));
  await page.button('Fewer lanes').click();
  assert.deepEqual(await page.axeFindings('measured'), []);
  await look();

  await page.openTab('Operate');
  await page.tab
    .getByRole('list', { name: 'Unavailable tables' })
    .getByText(hanging[0], { exact: true })
    .waitFor();
  await page.untilText(page.tab.getByTestId('bars'), /Data unavailable/);
  assert.deepEqual(await page.axeFindings('measured-operate'), []);
  await page.openTab('Cluster');

  for (const id of nodes) await page.button(`Start n${id}`).dblclick();
  await page.untilText(page.number('unavailable'), /^0 of/, kSettleMs);
  for (const name of hanging) await clients.commits(gateway, name);
  await page.untilText(page.tab.getByTestId('tables'), /^All \d+ tables respond/, kSettleMs);
  for (const id of nodes) await page.button(`Stop n${id}`).waitFor({ timeout: kSettleMs });
}

/** Starts a node that went down without a fault, from the next action in Operate. */
export async function startAfterFailure(page, id) {
  await page.untilText(page.row(id), /exited.*Start$/, kSettleMs);
  await page.openTab('Operate');
  await page.untilText(page.tab.getByTestId('bars'), new RegExp(`n${id} down for`), kSettleMs);
  await page.untilText(page.tab.getByTestId('axis-tick').first(), /^\d\d:\d\d/);
  assert.deepEqual(await page.axeFindings('failed-by-itself'), []);
  await page.tab
    .getByTestId('next-action')
    .getByRole('button', { name: `Start n${id}` })
    .click();
  await page.openTab('Cluster');
  await page.untilWord(id, 'Live', kSettleMs);
}
