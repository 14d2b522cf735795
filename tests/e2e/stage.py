#!/usr/bin/env python3
"""`faultline demo` on free ports, for the browser tests, which tell it on stdin whom to kill and start.

Commands, one a line, answered by one line of JSON each: `pid NAME`, `kill NAME`, `start NAME` (exporter or chaosd), `sql STATEMENT`, and
`watch WHAT`, which starts the exporter anew: `alone` without chaosd and probe, `fleet` for 60 nodes with 24,000 ranges, `demo` as at first.
`watch fleet NODES RANGES` chooses another size. `watch FOLDER` is the demo's exporter with the recording in that folder. `proxy PATH` starts a second Caddy, as in docs/SECURITY.md.
The end of stdin ends everything. FAULTLINE_E2E_NODES says how many nodes there are (5);
with `as-make-demo`, tools/demo starts the demo and chooses their number."""

import json
import os
import pathlib
import signal
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/support")]
os.environ["FAULTLINE_BUILD"] = sys.argv[1]

from cluster import BIN, HOST, free_ports, ports_in_a_row  # noqa: E402
from launched import Launched  # noqa: E402
from local.processes import Failed, Process, command_line, kill_pid, port_is_free, wait_until  # noqa: E402

# Ports are set aside for this many nodes if tools/demo chooses their number.
NODES_MAX = 9
PROXY = """{{
	admin off
}}
http://:{port} {{
	bind 127.0.0.1
	basicauth {{
		alice $2b$04$saltsaltsaltsaltsaltsOEXLPHbcq7qubCsl.pOsTPfard93d6F.
	}}
	handle_path {path}/* {{
		reverse_proxy 127.0.0.1:{page}
	}}
}}
"""


class Stage:
    """A daemon must stay away until a test starts it, so the demo's supervisor is paused once all is up."""

    def __init__(self, directory):
        self.dir = pathlib.Path(directory).resolve()
        simulator = {name: value for name, value in os.environ.items() if name.startswith("CRDBSIM_")}
        nodes = os.environ.get("FAULTLINE_E2E_NODES", "5")
        self.demo = Launched(self.dir, "demo", page=os.environ.get("FAULTLINE_E2E_PAGE", ROOT / "dashboard/dist"),
                             nodes=NODES_MAX if nodes == "as-make-demo" else int(nodes), program=[ROOT / "tools/demo"],
                             FAULTLINE_BUILD=BIN.parent, FAULTLINE_DEMO_DIR=self.dir, **simulator)
        if nodes == "as-make-demo":
            self.demo.argv.remove(f"--nodes={NODES_MAX}")
        self.own = []

    def start(self):
        self.demo.start().await_line("All is well: any")
        self.pids = self.demo.pids()
        self.argv = {name: command_line(self.pids[name])[:-1] for name in ("exporter", "chaosd")}
        self.demo_argv = self.argv["exporter"]
        self.demo.process.signal(signal.SIGSTOP)

    def serve(self):
        print(json.dumps({"url": self.demo.url, "exporter": f"http://{HOST}:{self.demo.ports['exporter-port']}"}), flush=True)
        for line in sys.stdin:
            verb, name = line.strip().split(maxsplit=1)
            answer = getattr(self, f"do_{verb}")(name)
            print(json.dumps({verb: name, **answer}), flush=True)

    def close(self):
        for process in self.own:
            process.kill()
        if self.demo.process:
            self.demo.process.signal(signal.SIGTERM)  # Before it wakes and starts a daemon again.
        self.demo.close()

    def spawn(self, name, argv, env=None):
        self.own.append(Process(name, argv, self.dir / f"{name}.log", env))
        self.argv[name], self.pids[name] = argv, self.own[-1].pid
        return {"pid": self.pids[name]}

    def do_pid(self, name):
        is_node = name.startswith("crdb-")
        return {"pid": int((self.dir / f"{name}.pid").read_text()) if is_node else self.pids[name]}

    def do_kill(self, name):
        pid = self.pids[name]
        kill_pid(pid)
        if f"{name}-port" in self.demo.ports:  # Its last thread may still hold the port.
            wait_until(lambda: port_is_free(self.demo.ports[f"{name}-port"]), 30)
        return {"pid": pid}

    def do_start(self, name):
        self.do_kill(name)
        return self.spawn(name, self.argv[name])

    def do_sql(self, statement):
        subprocess.run([BIN / "crdbsim", "sql", "--insecure", f"--host={HOST}:{self.demo.ports['sql-port']}", "-e", statement],
                       stdout=subprocess.DEVNULL, timeout=60, check=True)
        return {}

    def do_proxy(self, path):
        [port], config = free_ports(1), self.dir / "proxy.caddyfile"
        config.write_text(PROXY.format(port=port, path=path, page=self.demo.ports["port"]))
        self.spawn("proxy", ["caddy", "run", "--config", config, "--adapter", "caddyfile"],
                   {"XDG_DATA_HOME": str(self.dir / "caddy"), "XDG_CONFIG_HOME": str(self.dir / "caddy")})
        wait_until(lambda: not port_is_free(port), 30)
        return {"url": f"http://127.0.0.1:{port}{path}/"}

    def do_watch(self, what):
        self.do_kill("exporter")
        for process in self.own:
            if process.name == "fleet":
                process.kill()
        what, *size = what.split() if what.startswith("fleet") else [what]
        left_out = {"alone": ("--chaosd.", "--collector.probe", "--web.enable-counter"), "fleet": ("--chaosd.", "--collector.", "--cockroach.", "--web.enable-counter")}.get(what, ())
        argv = [flag for flag in self.demo_argv if not flag.startswith(left_out)]
        if what == "fleet":
            argv += self.start_fleet(*map(int, size))
        elif os.path.isdir(what):
            argv.append(f"--recorder.dir={what}")
        return self.spawn("exporter", argv)

    def start_fleet(self, nodes=60, ranges=24000):
        """The exporter's flags for it."""
        sql = ports_in_a_row(2 * nodes)[0]
        http = sql + nodes
        self.spawn("fleet", [BIN / "crdbsim", "fleet", f"--nodes={nodes}", f"--ranges={ranges}", "--localities=9", "--dead=2",
                             f"--sql-port={sql}", f"--http-port={http}", "--profile=22.1"])
        return [f"--cockroach.{kind}={HOST}:{first + number}"
                for kind, first in (("sql", sql), ("http", http)) for number in range(nodes)]


def main(directory):
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    stage = Stage(directory)
    try:
        stage.start()
        stage.serve()
        return 0
    except Failed as failure:
        print(f"stage: {failure}", file=sys.stderr)
        return 1
    finally:
        stage.close()


if __name__ == "__main__":
    sys.exit(main(sys.argv[2]))
