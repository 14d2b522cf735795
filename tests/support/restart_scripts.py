"""Writes the scripts with which an operator without a service manager would restart a node."""

import shlex

import truth
from cluster import Cluster


def write_restart_scripts(cluster: Cluster, down_s: int = 0) -> list[str]:
    """Writes a script for each node, and returns the command that runs one, with {id} in it. A
    script drains its node, starts it in the background, and appends the id to `restarted`."""
    rows = truth.ask(cluster.node(1), "SELECT address, node_id FROM crdb_internal.gossip_nodes")
    ids = dict(rows)
    for node in cluster.nodes:
        node.id = ids[node.address]
        (cluster.directory / f"restart-{node.id}").write_text(f"""set -e
echo {node.id} >>{cluster.directory}/restarted
pid=$(cat {node.pid_file})
kill $pid
while grep -qs . /proc/$pid/cmdline; do sleep 0.1; done
sleep {down_s}
{shlex.join(node.argv)} >>{node.log} 2>&1 &
echo $! >{node.pid_file}
""")
    return ["sh", f"{cluster.directory}/restart-{{id}}"]
