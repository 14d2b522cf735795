// A made-up cluster, for what the simulator cannot be: 200 nodes that change ten times a second. It answers
// as the exporter does (schema/stream.schema.json); the page's own checks refuse a frame that does not conform.
import { readFileSync } from "node:fs";
import { judgementOf } from "./fake_judgement.mjs";
import { sumRanges } from "./fake_ranges.mjs";
import { patch } from "./merge_patch.mjs";

const fixture = JSON.parse(
  readFileSync(
    new URL("../../../schema/fixtures/snapshot.json", import.meta.url),
    "utf8",
  ),
);
/** After this time without an answer the other nodes take over. */
const kExpiresMs = 4_800;

export class FakeCluster {
  #count;
  #ids;
  #zones;
  #faults = [];
  #known = { key: null, states: [] };
  #sums = { states: null };
  ranges = [];
  tables;

  /** zones: names such as "eu-a". tables: { name, ranges, zones } with the indexes of the zones that hold them. */
  constructor({ count, zones, tables }) {
    this.#count = count;
    this.#ids = Array.from({ length: count }, (_, index) => index + 1);
    this.#zones = zones;
    this.tables = tables;
    let id = 1;
    for (const table of tables) {
      const own = table.zones ?? zones.map((_, index) => index);
      for (let i = 0; i < table.ranges; i += 1, id += 1) {
        const replicas = [0, 1, 2].map((n) => {
          const members = this.#members(own[(i + n) % own.length]);
          return members[(i * 7 + n * 3) % members.length];
        });
        this.ranges.push({
          id,
          table: table.name,
          replicas: [...new Set(replicas)].sort((a, b) => a - b),
        });
      }
    }
  }

  #members(zone) {
    return this.#ids.filter((id) => (id - 1) % this.#zones.length === zone);
  }

  kill(nodeId, from, to) {
    this.#faults.push({ kind: "kill", nodeId, from, to });
  }

  #isDown(id, at) {
    return this.#faults.some(
      ({ nodeId, from, to }) => nodeId === id && at >= from && at < to,
    );
  }

  /** When the others have taken over; Infinity while the node is up. */
  #gone(id, at) {
    const fault = this.#faults.find(
      ({ nodeId, from, to }) => nodeId === id && at >= from && at < to,
    );
    return fault ? fault.from + kExpiresMs : Infinity;
  }

  /** The same until a node goes or comes back, or its leases move. */
  #states(at) {
    const key = this.#faults
      .map(({ nodeId }) => [
        this.#isDown(nodeId, at),
        at >= this.#gone(nodeId, at),
      ])
      .join();
    if (this.#known.key !== key)
      this.#known = { key, states: this.#statesAt(at) };
    return this.#known.states;
  }

  #statesAt(at) {
    return this.ranges.map((range) => {
      const live = range.replicas.filter((id) => !this.#isDown(id, at));
      const first = range.replicas[range.id % range.replicas.length];
      const waits = !live.includes(first) && at < this.#gone(first, at);
      const lost = live.length * 2 <= range.replicas.length;
      return {
        ...range,
        leaseholder:
          lost || waits
            ? null
            : live.includes(first)
              ? first
              : live[range.id % live.length],
        state: lost
          ? "unavailable"
          : live.length < range.replicas.length
            ? "underreplicated"
            : "healthy",
      };
    });
  }

  rangesAt(at) {
    return sumRanges(this.#states(at), this.tables, at);
  }

  snapshotAt(at, seq) {
    const states = this.#states(at);
    const total = states.length;
    const { lost, missing, waiting, leases, replicas } = this.#sumsOf(states);
    const down = this.#faults.filter(({ from, to }) => at >= from && at < to);
    const traffic = {
      valid: true,
      reason: "",
      at_ms: Math.floor(at / 1_000) * 1_000,
      period_ms: 1_000,
      rate: 4 * this.#count,
      errors: (4 * this.#count * waiting) / total,
      p50_ms: 3,
      p99_ms: 21 + 3 * Math.sin(at / 4_000) + (waiting > 0 ? 40 : 0),
    };
    return {
      ...fixture,
      boot: "fake",
      seq,
      timestamp: at,
      cluster: {
        ...fixture.cluster,
        simulated: true,
        nodes_expected: this.#count,
        nodes_up: this.#count - down.length,
      },
      verdict: {
        ...fixture.verdict,
        state:
          lost > 0 ? "unavailable" : missing > 0 ? "degraded" : "available",
        sentence:
          lost > 0
            ? `${lost} ranges without quorum`
            : missing > 0
              ? `Available, but one more node lost would take quorum from ${missing} ranges`
              : "Available, can lose 1 more node",
        can_lose_nodes: lost + missing > 0 ? 0 : 1,
      },
      ranges_total: total,
      ranges_unavailable: lost,
      ranges_underreplicated: missing,
      ranges_without_lease: waiting,
      clients_balanced: traffic,
      judgement: judgementOf(down, lost, traffic),
      nodes: this.#ids.map((id) => this.#node(id, at, leases, replicas)),
      sources: fixture.sources.map((source) => ({
        ...source,
        ok: true,
        stale: false,
        error: "",
        read_at_ms: at,
      })),
      faults: this.#faults
        .filter(({ from, to }) => at >= from && at < to + 60_000)
        .map(({ kind, nodeId, from, to }) => ({
          id: `f-${nodeId}-${from}`,
          kind,
          state: at < to ? "active" : "reverted",
          target: `crdb-${nodeId}`,
          node_id: nodeId,
          reason: "",
          created_at_ms: from,
          active_at_ms: from,
          expires_at_ms: to,
          ended_at_ms: at < to ? null : to,
          overdue: false,
        })),
      targets: [],
    };
  }

  #sumsOf(states) {
    if (this.#sums.states === states) return this.#sums;
    const having = (state) =>
      states.filter((range) => range.state === state).length;
    const leases = new Map();
    const replicas = new Map();
    for (const range of states) {
      leases.set(range.leaseholder, (leases.get(range.leaseholder) ?? 0) + 1);
      for (const id of range.replicas)
        replicas.set(id, (replicas.get(id) ?? 0) + 1);
    }
    this.#sums = {
      states,
      lost: having("unavailable"),
      missing: having("underreplicated"),
      waiting: leases.get(null) ?? 0,
      leases,
      replicas,
    };
    return this.#sums;
  }

  #node(id, at, leases, replicas) {
    const [region, zone] =
      this.#zones[(id - 1) % this.#zones.length].split("-");
    const fault = this.#faults.find(
      ({ nodeId, from, to }) => nodeId === id && at >= from && at < to,
    );
    const isDown = fault?.kind === "kill";
    const gone = this.#gone(id, at);
    const suspect = at >= gone;
    const template = fixture.nodes[0];
    return {
      ...template,
      node_id: id,
      address: `10.0.0.${id}:26257`,
      sql_address: `10.0.0.${id}:26257`,
      locality: `region=${region},zone=${zone}`,
      up: !suspect,
      is_live: !suspect,
      ranges: replicas.get(id) ?? 0,
      leader_ranges: suspect ? 0 : (leases.get(id) ?? 0),
      container_state: isDown ? "exited" : "running",
      liveness: {
        ...template.liveness,
        state: suspect ? "suspect" : "live",
        expires_at_ms: isDown ? gone : at + 6_000,
        read_at_ms: at,
      },
      process: {
        ...template.process,
        state: isDown ? "unreachable" : "reachable",
        reason: isDown ? "connection refused" : "",
        read_at_ms: at,
      },
      container: {
        ...template.container,
        state: isDown ? "exited" : "running",
        name: `crdb-${id}`,
        read_at_ms: at,
      },
      replication: { ...template.replication, valid: !isDown, read_at_ms: at },
      connectivity: {
        ...template.connectivity,
        peers: [],
      },
      stores: null,
      status: {
        code: isDown ? "down" : "live", gone: isDown, unsure: false, ours: isDown,
        clients: { code: isDown ? "not_connected" : "succeed", failed_share: isDown ? 1 : 0, left_out: false },
      },
    };
  }

  /** The frame that leads from `last` to the cluster at `at`: all nodes once a second, a tenth of them in between. */
  deltaAt(at, last, all) {
    const next = this.snapshotAt(at, last.seq + 1);
    const nodes = {};
    next.nodes = next.nodes.map((node, index) => {
      const before = last.nodes[index];
      const news =
        node.container_state !== before.container_state ||
        node.is_live !== before.is_live;
      if (!all && !news && index % 10 !== next.seq % 10) return before;
      nodes[node.node_id] = patch(before, node);
      return node;
    });
    const set = patch({ ...last, nodes: [] }, { ...next, nodes: [] });
    const frame = {
      v: 1,
      boot: "fake",
      seq: next.seq,
      type: "delta",
      base_seq: last.seq,
      set,
      nodes,
      removed_nodes: [],
    };
    return { frame, next };
  }

  rangesFrame(at, seq) {
    const ranges = this.rangesAt(at);
    return {
      v: 1,
      boot: "fake",
      seq,
      type: "ranges",
      whole: true,
      removed: [],
      ranges,
    };
  }
}
