// A partition of a real network, between containers:
//   node partition.mjs URL     of the compose file with five nodes (tests/integration/docker/test_compose.py)
import { strict as assert } from "node:assert";
import { mkdir } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { Page } from "./lib/page.mjs";

const kSettleMs = 120_000;
const pictures = fileURLToPath(new URL("../../build/e2e", import.meta.url));
await mkdir(pictures, { recursive: true });

const url = process.argv[2];
const page = await Page.open(url, pictures);
try {
  await page.row(5).waitFor({ timeout: kSettleMs });
  await page.untilHeadline(/^All is well/, kSettleMs);
  await page.act("Partition", 2);
  await page.untilWord(2, "Isolated", kSettleMs);
  await page.tab.getByTestId("cut").waitFor({ timeout: kSettleMs });
  await page.untilText(page.tab.getByTestId("clients-n2"), /fail/, kSettleMs);
  assert.deepEqual(await page.axeFindings("partition-map"), []);
  await page.openTab("Operate");
  const cuts = page.tab.getByTestId("mesh").locator(".cut");
  const isAlone = async () => (await cuts.count()) === 8;
  await page.until("n2 reaches none of the four others", isAlone, kSettleMs);
  await page.openTab("Cluster");
  await page.wholeStory();
  await page.untilText(page.story, /Partition n2.*The partition ends/);
  assert.deepEqual(await page.axeFindings("partition"), []);
  await page.button("Heal everything").click();
  await page.untilHeadline(/^All is well/, kSettleMs);
  assert.match(await page.word(2), /Back|Live/);
  assert.deepEqual(page.complaints, []);
} catch (error) {
  await page.picture("failed-partition");
  const { nodes } = await (await fetch(`${url}/api/v1/state`)).json();
  for (const node of nodes) console.error(node.node_id, node.container_state, node.process.state, node.process.reason);
  await fetch(`${url}/api/chaos/v1/heal`, { method: "POST" });
  throw error;
} finally {
  await page.close();
}
