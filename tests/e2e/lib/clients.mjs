// SQL clients of a test's own, which know nothing of the exporter's judgement.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { until } from './stage.mjs';

const kAnswerMs = 20_000;
/** A statement that is not answered in this time counts as waiting. */
const kWaitsMs = 4_000;

export class Clients {
  #commandOf;
  #nextId = 1_000;
  /** The rows that the database has acknowledged: { table, id }. */
  acknowledged = [];

  /** `commandOf` returns the command line of a SQL shell that connects to a node. */
  constructor(commandOf) {
    this.#commandOf = commandOf;
  }

  /** Returns clients of nodes on this machine. */
  static local(build, nodes) {
    const addressOf = (id) => nodes.find((node) => node.node_id === id).sql_address;
    return new Clients((id) => [
      `${build}/bin/crdbsim`,
      'sql',
      '--insecure',
      `--host=${addressOf(id)}`,
    ]);
  }

  /** Its output; null if it fails or takes too long. */
  async ask(node, statement, timeout = kAnswerMs) {
    const [program, ...words] = [...this.#commandOf(node), '-e', statement];
    const run = promisify(execFile)(program, words, { timeout, killSignal: 'SIGKILL' });
    return run.then(({ stdout }) => stdout).catch(() => null);
  }

  async #write(node, table, timeout) {
    const id = (this.#nextId += 1);
    const done = await this.ask(node, `INSERT INTO ${table} VALUES (${id}, 'lesson')`, timeout);
    if (done !== null) this.acknowledged.push({ table, id });
    return done !== null;
  }

  /** Until a write through this node is acknowledged. */
  commits(node, table) {
    return until(`a write to ${table} through n${node} commits`, () => this.#write(node, table));
  }

  async writeWaits(node, table) {
    return !(await this.#write(node, table, kWaitsMs));
  }

  async readWaits(node, table) {
    return (await this.ask(node, `SELECT id FROM ${table}`, kWaitsMs)) === null;
  }

  /** The acknowledged rows of the table that this node does not return. */
  async missing(node, table) {
    const read = () => this.ask(node, `SELECT id FROM ${table}`);
    const found = (await until(`n${node} reads ${table}`, read)).match(/\d+/g).map(Number);
    return this.acknowledged.filter((row) => row.table === table && !found.includes(row.id));
  }

  /** Of the table's only range, as the database says; null while it does not. */
  async placement(node, table) {
    const show = `SHOW RANGES FROM TABLE ${table}`;
    // Old releases have no options, and always name the leaseholder.
    const text = (await this.ask(node, `${show} WITH DETAILS`)) ?? (await this.ask(node, show));
    const [names, values] = text?.split('\n').map((line) => line.split('\t')) ?? [];
    if (!values || !names.includes('lease_holder')) return null;
    const numbers = (name) => values[names.indexOf(name)].match(/\d+/g)?.map(Number) ?? [];
    return { leaseholder: numbers('lease_holder')[0], replicas: numbers('replicas').sort() };
  }
}
