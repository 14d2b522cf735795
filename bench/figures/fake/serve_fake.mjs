// Serves a made-up cluster to one tab, in place of the exporter and chaosd.
import { readFileSync } from "node:fs";

/**
 * Answers the page's calls with the made-up cluster. everyMs: the time between two frames.
 */
export async function serveFake(tab, cluster, { everyMs = 500 } = {}) {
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
  const timers = [];
  await tab.routeWebSocket("**/ws", (socket) => {
    const send = (frame) => socket.send(JSON.stringify(frame));
    let last = cluster.snapshotAt(Date.now(), 100_000);
    const head = { v: 1, boot: "fake", seq: last.seq };
    send({ ...head, type: "hello", server: "fake", heartbeat_ms: 5_000 });
    send({ ...head, type: "snapshot", snapshot: last });
    socket.onMessage(() => send(cluster.rangesFrame(Date.now(), last.seq)));
    const perSecond = Math.round(1_000 / everyMs);
    const tick = () => {
      const at = Date.now();
      const { frame, next } = cluster.deltaAt(
        at,
        last,
        last.seq % perSecond === 0,
      );
      send(frame);
      if (next.ranges_underreplicated !== last.ranges_underreplicated)
        send(cluster.rangesFrame(at, next.seq));
      last = next;
    };
    timers.push(setInterval(tick, everyMs));
  });
  return () => timers.forEach(clearInterval);
}
