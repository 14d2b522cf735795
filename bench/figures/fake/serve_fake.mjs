// Serves a made-up cluster to one tab, in place of the exporter and chaosd.
import { readFileSync } from "node:fs";

/** What the stream sends at each tick, as text: all nodes once a second, and ranges when they change. */
function ticksOf(cluster, from, { everyMs, forMs }) {
  let last = cluster.snapshotAt(from, 1);
  const head = { v: 1, boot: "fake", seq: last.seq };
  const ticks = [
    [
      { ...head, type: "hello", server: "fake", heartbeat_ms: 5_000 },
      { ...head, type: "snapshot", snapshot: last },
      cluster.rangesFrame(from, last.seq),
    ],
  ];
  for (let at = from + everyMs; at <= from + forMs; at += everyMs) {
    const { frame, next } = cluster.deltaAt(
      at,
      last,
      (at - from) % 1_000 === 0,
    );
    const moved = next.ranges_underreplicated !== last.ranges_underreplicated;
    ticks.push(moved ? [frame, cluster.rangesFrame(at, next.seq)] : [frame]);
    last = next;
  }
  return ticks.map((frames) => frames.map((frame) => JSON.stringify(frame)));
}

/**
 * Answers the page's calls with the made-up cluster, from the time `from` on. The frames are made
 * beforehand, so that this does not compete with the page for the CPU.
 */
export async function serveFake(tab, cluster, from, pace) {
  const ticks = ticksOf(cluster, from, pace);
  const capabilities = JSON.parse(
    readFileSync(
      new URL(
        "../../../schema/fixtures/chaos-capabilities.json",
        import.meta.url,
      ),
      "utf8",
    ),
  );
  await tab.route("**/api/chaos/v1/capabilities", (route) =>
    route.fulfill({ json: capabilities }),
  );
  await tab.route("**/api/v1/recording*", (route) =>
    route.fulfill({ body: "" }),
  );
  let timer;
  await tab.routeWebSocket("**/ws", (socket) => {
    const tick = () => ticks.shift()?.forEach((text) => socket.send(text));
    tick();
    timer = setInterval(tick, pace.everyMs);
  });
  return () => clearInterval(timer);
}
