// The second half of Cockroach Labs' tutorial on fault tolerance: five replicas, and two failures.
import { strict as assert } from 'node:assert';
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { Clients } from './lib/clients.mjs';
import { until } from './lib/stage.mjs';
import { stop } from './stop_and_start.mjs';

const kSettleMs = 120_000;

/**
 * Needs a healthy demo with five nodes or more, and leaves it with three replicas again.
 * @param {import('./lib/page.mjs').Page} page
 * @param {import('./lib/stage.mjs').Stage} stage
 */
export async function surviveTwoFailures(page, stage) {
  const { nodes } = await stage.state();
  const clients = Clients.local(stage.build, nodes);
  const psql = async (/** @type {string} */ statement) => {
    const words = ['-XAt', `postgresql://root@${nodes[0].sql_address}/bank`, '-c', statement];
    return (await promisify(execFile)('psql', words, { timeout: kSettleMs })).stdout;
  };
  const replicasShown = async () => {
    const cards = await Promise.all(nodes.map(({ node_id }) => page.text(page.row(node_id))));
    return cards.reduce((sum, text) => sum + Number(text.match(/(\d+) replicas/)?.[1]), 0);
  };
  const setReplicas = async (/** @type {number} */ count) => {
    await psql(`ALTER RANGE default CONFIGURE ZONE USING num_replicas = ${count}`);
    const shown = await psql('SHOW ZONE CONFIGURATION FROM DATABASE bank');
    assert.match(shown, new RegExp(`num_replicas = ${count},`));
    const isPlaced = async () => {
      const rows = await psql('SELECT array_length(replicas, 1) FROM [SHOW CLUSTER RANGES]');
      const sizes = rows.trim().split('\n').map(Number);
      const total = sizes.reduce((sum, size) => sum + size);
      return (
        Math.min(...sizes) === count && sizes.at(-1) === count && total === (await replicasShown())
      );
    };
    await until(`the page shows ${count} replicas of every table`, isPlaced, kSettleMs);
  };

  await setReplicas(5);
  await page.untilHeadline(/any (two|2) nodes can fail/, kSettleMs);
  await page.picture('five-replicas');
  const headlines = await page.watchHeadlines();
  for (const id of [2, 3]) assert.doesNotMatch(await stop(page, id), /(would|may) lose quorum/);
  for (const id of [2, 3]) await page.untilText(page.row(id), /exited.*Start$/, kSettleMs);
  for (const row of (await psql('SHOW TABLES')).trim().split('\n')) {
    await clients.commits(1, `bank.${row.split('|')[1]}`);
  }
  await page.untilText(page.tab.getByTestId('tables'), /^All \d+ tables respond/, kSettleMs);
  await page.untilText(page.number('unavailable'), /^0 of/, kSettleMs);
  await page.picture('five-replicas-two-stopped');
  assert.doesNotMatch((await headlines()).join('\n'), /unavailable/i);

  for (const id of [2, 3]) await page.button(`Start n${id}`).click();
  await setReplicas(3);
}
