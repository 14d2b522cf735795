// The answer of /api/v1/ranges for the ranges of a made-up cluster (fake_cluster.mjs).

/** Above this number the exporter only sends the sums of each table. */
const kListedMax = 2_000;

function count(ranges, nodesOf) {
  const sums = {};
  for (const range of ranges)
    for (const id of nodesOf(range)) sums[id] = (sums[id] ?? 0) + 1;
  return sums;
}

function sumTable(name, ranges) {
  const having = (state) =>
    ranges.filter((range) => range.state === state).length;
  return {
    name,
    ranges: ranges.length,
    underreplicated: having("underreplicated"),
    unavailable: having("unavailable"),
    replicas: count(ranges, (range) => range.replicas),
    leases: count(ranges, ({ leaseholder }) =>
      leaseholder === null ? [] : [leaseholder],
    ),
  };
}

export function sumRanges(ranges, tables, at) {
  return {
    total: ranges.length,
    read_at_ms: at,
    leases_read_at_ms: at,
    reason: "",
    tables: tables.map(({ name }) =>
      sumTable(
        name,
        ranges.filter((range) => range.table === name),
      ),
    ),
    ranges: ranges.length > kListedMax ? [] : ranges,
  };
}
