import { kNodeWords, kStageWords } from './node_state';
import { kTableLooks } from './tables';

type Entry = [name: string, meaning: string];

/** Explains every term and mark of the page, by heading. What a new user needs most comes first. */
export const kLegend: Record<string, Entry[]> = {
  'Words on this page': [
    ['Node', 'one database server, such as n1'],
    ['Range', 'a table, or a slice of a large one'],
    ['Replica', 'one copy of a range'],
    ['Leaseholder', 'the replica that leads'],
    ['Quorum', 'a majority of the replicas, 2 of 3'],
    ['Probe', 'a test client that writes through every node'],
  ],
  'More words': [
    ['Cluster', 'nodes that work together as one database'],
    ['Region, zone', 'where a node stands; a region has one or more zones'],
    ['Gateway', 'the node that a client is connected to'],
    ['Committed', 'stored by a quorum, so the write counts'],
    ['Lease', 'the right to lead a range'],
    ['Non-voter', 'a replica that does not count for quorum'],
    ['Under-replicated', 'a replica of the range is missing'],
    ['System range', 'a range with the cluster’s own data, which all tables need'],
    ['Liveness', 'a record that each node renews to show that it runs'],
    ['Raft', 'how replicas agree on writes; its log lists them in order'],
    ['Catch up', 'to fetch the writes that a replica has missed'],
    ['Gauge', 'a figure that a node reports about itself, up to 10 s late'],
    ['p99', '99 of 100 writes are faster than this'],
    ['Stale read', 'an answer with old data'],
    ['Fault', 'something that is broken on purpose, for a limited time'],
    ['Partition', 'a network cut that splits the nodes into sides'],
    ['Incident', 'the time from a fault or other trouble until all is well again'],
    ['Scenario', 'a script of faults, with expectations to check'],
    ['Simulated', 'played by Faultline’s simulator, not by CockroachDB'],
  ],
  'Marks on the map': [
    ['Drum', 'a replica of the followed table; a hollow one does not answer'],
    ['★', 'the leaseholder'],
    ['1, 2, 3', 'the way of one write, derived from where the replicas are'],
    ['Dashed arrow', 'no answer (✕), or not known (?)'],
    ['Jagged line', 'a partition'],
    [
      'People',
      'the clients of that node, with their median time or the share of their writes that fail',
    ],
    ['✓ on other data', 'these clients succeed, because they do not write to the followed range'],
    ['▾', 'opens the faults for that node or region'],
  ],
  'Marks of tables': Object.values(kTableLooks).map(({ sign, meaning }) => [sign, meaning]),
  'States of nodes': Object.values({ ...kNodeWords, ...kStageWords }).map(
    ([sign, word, meaning]) => [`${sign} ${word}`.trim(), meaning],
  ),
  'Colours and charts': [
    ['Violet', 'a fault, or a button that starts or ends one'],
    ['Red', 'clients suffer'],
    ['Amber', 'one step from that'],
    ['Dashed', 'expected, or not certain'],
    ['A dash for a number', 'not known, or nothing to count'],
    ['Lane', 'one chart on the time axis; what is right of “now” is expected'],
  ],
};
