// The programs under test, started by stage.py and controlled line by line.
import { execFile, spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const kStartMs = 300_000;

export class Stage {
  #child;
  #answers;
  #build;
  url = "";
  exporter = "";

  static async start(build, directory) {
    const stage = new Stage();
    stage.#build = build;
    const script = fileURLToPath(new URL("../stage.py", import.meta.url));
    const python = fileURLToPath(new URL("../../../tools/python", import.meta.url));
    stage.#child = spawn(python, [script, build, directory], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    stage.#answers = createInterface({ input: stage.#child.stdout })[
      Symbol.asyncIterator
    ]();
    const timer = setTimeout(() => stage.#child.stdin.end(), kStartMs);
    Object.assign(stage, await stage.#answer());
    clearTimeout(timer);
    return stage;
  }

  get build() {
    return this.#build;
  }

  async #answer() {
    const { value, done } = await this.#answers.next();
    if (done) throw new Error("the stage ended; see its output above");
    return JSON.parse(value);
  }

  async #tell(line) {
    this.#child.stdin.write(`${line}\n`);
    return (await this.#answer()).pid;
  }

  pid(name) {
    return this.#tell(`pid ${name}`);
  }
  /** Node ids are dealt out in the order of joining, so the name of the process does not tell. */
  async pidOfNode(id) {
    const { targets } = await this.state();
    return this.pid(targets.find((target) => target.node_id === id).name);
  }
  kill(name) {
    return this.#tell(`kill ${name}`);
  }
  restart(name) {
    return this.#tell(`start ${name}`);
  }
  sql(statement) {
    return this.#tell(`sql ${statement}`);
  }
  /** Starts a proxy that serves the page under `path`, to alice with "sesame". Returns its URL. */
  async proxy(path) {
    this.#child.stdin.write(`proxy ${path}\n`);
    return (await this.#answer()).url;
  }
  /** Starts the exporter anew: "alone", "fleet" or "demo". */
  watch(what) {
    return this.#tell(`watch ${what}`);
  }

  /** What the exporter says, asked directly: the page is compared with it. */
  async state() {
    const response = await fetch(`${this.exporter}/api/v1/state`);
    if (!response.ok)
      throw new Error(`the exporter has no state: ${await response.text()}`);
    return response.json();
  }

  /** The last incident once it is closed; null if there was none. */
  async closedIncident(withinMs) {
    const isClosed = async () => {
      const { incident } = (await this.state()).judgement;
      return incident?.closed_at_ms !== null && { incident };
    };
    return (await until("the incident is closed", isClosed, withinMs)).incident;
  }

  /** What the command line prints. It must succeed. */
  async faultline(...words) {
    const places = [`--exporter=${this.url}`, `--chaosd=${this.url}`];
    const program = `${this.#build}/bin/faultline`;
    return (await promisify(execFile)(program, [...places, ...words])).stdout;
  }

  async end() {
    this.#child.stdin.end();
    if (this.#child.exitCode === null)
      await new Promise((resolve) => this.#child.once("exit", resolve));
  }
}

/** A zombie waits only for its parent to look: it is gone. */
export function isGone(pid) {
  try {
    return readFileSync(`/proc/${pid}/stat`, "utf8")
      .split(") ")
      .at(-1)
      .startsWith("Z");
  } catch {
    return true;
  }
}

export async function until(what, check, withinMs = 30_000) {
  const end = Date.now() + withinMs;
  for (;;) {
    const value = await check();
    if (value) return value;
    if (Date.now() > end) throw new Error(`not within ${withinMs} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}
