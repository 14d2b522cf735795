// Tests the page in a real browser, through Caddy, with the programs of a build:
//   npm test                     build/release, or the folder in FAULTLINE_BUILD
//   npm test -- DIR [PATTERN]    another build, and only journeys with matching names (or FAULTLINE_E2E_JOURNEYS)
import { mkdir } from "node:fs/promises";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { journeys } from "./journeys.mjs";
import { Page } from "./lib/page.mjs";
import { isGone, Stage } from "./lib/stage.mjs";

const root = fileURLToPath(new URL("../../", import.meta.url));
const build = resolve(
  process.argv[2] ??
    process.env["FAULTLINE_BUILD"] ??
    resolve(root, "build/release"),
);
const pattern = new RegExp(process.argv[3] ?? process.env["FAULTLINE_E2E_JOURNEYS"] ?? ".", "i");
const pictures = resolve(root, "build/e2e");
await mkdir(pictures, { recursive: true });

let passed = 0;
const failed = [];
let stage;
let page;
try {
  stage = await Stage.start(build, resolve(pictures, "demo"));
  // With the demo's short time, the machine's speed would decide whether a killed node is declared
  // dead in a journey. run_lesson.mjs tests the rebuilding.
  await stage.sql("SET CLUSTER SETTING server.time_until_store_dead = '30m'");
  page = await Page.open(stage.url, pictures);
  for (const { name, run } of journeys.filter((one) =>
    pattern.test(one.name),
  )) {
    const began = Date.now();
    try {
      await run(page, stage);
      passed += 1;
      console.log(`  ok    ${name} (${(Date.now() - began) / 1000} s)`);
    } catch (error) {
      failed.push(name);
      console.log(`  FAIL  ${name}\n        ${error.stack ?? error}`);
      await page.picture(`failed-${failed.length}`).catch(() => {});
      // Restores a healthy cluster for the next journey.
      for (const name of ["exporter", "chaosd"])
        if (isGone(await stage.pid(name))) await stage.restart(name);
      page.outage = false;
      await fetch(`${stage.url}/api/chaos/v1/heal`, { method: "POST" }).catch(
        () => {},
      );
      await page.tab.reload();
    }
  }
} catch (error) {
  failed.push("the stage");
  console.log(`  FAIL  ${error.stack ?? error}`);
} finally {
  await page?.close();
  await stage?.end();
}
console.log(
  `\n Tests  ${passed} passed${failed.length > 0 ? ` | ${failed.length} failed` : ""}; pictures in ${pictures}`,
);
process.exit(failed.length > 0 || passed === 0 ? 1 : 0);
