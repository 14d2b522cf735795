"""What CockroachDB and Compose need of compose/docker-compose.yml, read without an Engine."""

import pathlib
import re

import yaml

COMPOSE = pathlib.Path(__file__).resolve().parents[3] / "compose"
FILE = yaml.safe_load((COMPOSE / "docker-compose.yml").read_text())
SERVICES = FILE["services"]
NODES = {name: one for name, one in SERVICES.items() if one.get("command", [""])[0] == "start"}


def with_dependencies(name):
    return {name}.union(
        *(with_dependencies(other) for other in SERVICES[name].get("depends_on", ()))
    )


def test_every_node_advertises_its_name():
    assert len(NODES) == 10
    for name, node in NODES.items():
        assert f"--advertise-addr={name}:26257" in node["command"], (
            "0.0.0.0 would be advertised as written"
        )


def test_the_node_with_wal_failover_has_no_log_files():
    assert {"--log-dir=", "--logtostderr=INFO"} <= set(NODES["crdb-wal"]["command"])


def test_the_memory_of_a_node_follows_the_limit_of_its_container():
    for node in NODES.values():
        assert node["mem_limit"] == "2g"
        assert not [flag for flag in node["command"] if re.match("--cache|--max-.*-memory", flag)]


def test_the_profile_six_has_six_nodes_in_three_regions():
    nodes = [node for node in NODES.values() if "six" in node.get("profiles", ["six"])]
    regions = [re.findall(r"region=(\w+)", " ".join(node["command"]))[0] for node in nodes]
    assert (len(regions), len(set(regions))) == (6, 3)


def test_exactly_the_services_with_the_engines_socket_have_no_selinux_label():
    for name, service in SERVICES.items():
        has_socket = any("docker.sock" in volume for volume in service.get("volumes", ()))
        assert ("label=disable" in service.get("security_opt", ())) == has_socket, name


def test_each_chaosd_breaks_only_the_nodes_of_its_own_cluster():
    for prefix in ("", "secure-"):
        [label] = {
            SERVICES[prefix + name]["environment"]["FAULTLINE_DOCKER_LABEL"]
            for name in ("chaosd", "watchdog")
        }
        assert "${FAULTLINE_NAME_PREFIX" in label, "a second stack on the Engine has another label"
        targets = {name for name, one in NODES.items() if f"{label}=true" in one["labels"]}
        assert targets == {name for name in NODES if name.startswith(prefix or "crdb-")}


def test_no_tag_is_built_twice():
    built = [one["image"] for one in SERVICES.values() if "build" in one]
    assert sorted(built) == sorted(set(built))


def test_the_secure_cluster_alone_builds_all_that_it_needs():
    started = [SERVICES[name] for name in with_dependencies("secure-page")]
    needed = {one["image"] for one in started if "faultline-" in one["image"]}
    needed.add(SERVICES["secure-chaosd"]["environment"]["FAULTLINE_DOCKER_HELPER_IMAGE"])
    assert needed == {one["image"] for one in started if "build" in one}


def test_stores_are_named_after_the_release_line():
    [image] = {one["image"] for one in SERVICES.values() if "COCKROACH_IMAGE" in one["image"]}
    [line] = re.findall(r":(v\d+\.\d+)\.\d+}", image)
    for name, node in NODES.items():
        store = node["volumes"][0].removeprefix("${FAULTLINE_DISKS:-}")
        assert store == f"{name}-{line}:/cockroach/cockroach-data"
    assert NODES["crdb-wal"]["volumes"][1].endswith(f"-{line}}}:/cockroach/second-disk")


def test_each_exporter_keeps_its_reports_in_a_volume_of_its_own():
    volumes = set()
    for exporter in (SERVICES["exporter"], SERVICES["secure-exporter"]):
        mounts = {mount.split(":")[1]: mount.split(":")[0] for mount in exporter["volumes"]}
        volumes.add(mounts[exporter["environment"]["FAULTLINE_RECORDER_DIR"]])
    assert len(volumes) == 2 and volumes <= set(FILE["volumes"])
