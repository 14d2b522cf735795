"""The manual's Ansible task restarts simulated nodes, each on a loopback address of its own.

Only Ansible's module `systemd` is replaced; docker/test_ssh_restart.py has a real systemd."""

import os
import re
import subprocess

import pytest
import yaml

import truth
import wire
from cluster import BIN, ROOT, Cluster, until
from restart_scripts import write_restart_scripts
from user import exporter_of

HOSTS = ["127.0.0.11", "127.0.0.12", "127.0.0.13"]
# Ansible passes the file with the arguments. NODE comes with each host's interpreter.
MODULE = """#!/bin/sh
. "$1"
[ "$name $state" = "securecockroachdb restarted" ] && sh "$NODE" && echo '{"changed": true}'
"""


@pytest.fixture(scope="module")
def cluster(tmp_path_factory):
    folder = tmp_path_factory.mktemp("ansible")
    cluster = Cluster(folder)
    for node, host in zip(cluster.nodes, HOSTS, strict=True):
        node.host = host
        node.join = [cluster.node(1).address]
    try:
        first = cluster.start().node(1)
        until(lambda: set(map(len, truth.placement(first).values())) == {3}, 180, "three replicas")
        write_restart_scripts(cluster)
        (folder / "library").mkdir()
        (folder / "library/systemd").write_text(MODULE)
        (folder / "the hosts").write_text(
            "".join(
                f"{node.host} ansible_connection=local ansible_become=false "
                f"ansible_sh_interpreter='/usr/bin/env NODE={folder}/restart-{node.id} sh'\n"
                for node in cluster.nodes
            )
        )
        with exporter_of(first.address, folder) as cluster.exporter:
            until(lambda: wire.state(cluster.exporter)["ranges_total"], 60, "the ranges are read")
            yield cluster
    finally:
        cluster.close()


@pytest.mark.parametrize(
    ("serial", "flags", "wanted"),
    [(0, ["--check"], []), (0, ["--limit", HOSTS[1]], HOSTS[1:2]), (2, [], HOSTS)],
    ids=["check", "limit", "serial"],
)
def test_each_host_of_the_play_is_restarted_once(cluster, serial, flags, wanted):
    folder = cluster.directory
    manual = (ROOT / "docs/MAINTENANCE.md").read_text()
    tasks = yaml.safe_load(re.search(r"### With Ansible.*?```yaml(.*?)```", manual, re.DOTALL)[1])
    play = {
        "hosts": "all",
        "gather_facts": False,
        "serial": serial,
        "vars": {"cockroach_url": f"postgresql://root@{cluster.node(1).address}?sslmode=disable"},
        "tasks": tasks,
    }
    (folder / "play.yml").write_text(yaml.safe_dump([play]))
    (folder / "restarted").write_text("")
    done = subprocess.run(
        ["ansible-playbook", "-i", "the hosts", *flags, "play.yml"],
        cwd=folder,
        env={
            "PATH": f"{BIN}:{os.environ['PATH']}",
            "HOME": str(folder),
            "LC_ALL": "C.UTF-8",
            "ANSIBLE_LIBRARY": str(folder / "library"),
            "ANSIBLE_REMOTE_TEMP": str(folder / "remote"),
            "FAULTLINE_EXPORTER": cluster.exporter.url,
        },
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=900,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    hosts = {str(node.id): node.host for node in cluster.nodes}
    assert sorted(hosts[each] for each in (folder / "restarted").read_text().split()) == wanted
