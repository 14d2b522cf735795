"""Stands in for the add-ons whose images cannot be pulled: CoreDNS and a provisioner of volumes."""

import http.client
import json
import pathlib
import socket
import ssl
import struct
import sys
import threading
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

Object = dict[str, Any]
STATE = pathlib.Path("/run/cluster")
TYPE_A = b"\0\1"
ANSWER, NO_SUCH_NAME = 0x8580, 0x8583


class ApiServer:
    def __init__(self, host: str) -> None:
        self.url = f"https://{host}:6443"
        self.tls = ssl.create_default_context(cafile=STATE / "cert.pem")
        self.tls.load_cert_chain(STATE / "cert.pem", STATE / "key.pem")

    def call(self, path: str, body: Object | None = None) -> Any:
        data = json.dumps(body).encode() if body else None
        request = urllib.request.Request(self.url + path, data)
        request.add_header("Content-Type", "application/json")
        return urllib.request.urlopen(request, context=self.tls, timeout=3600)

    def watch(self, path: str, handle: Callable[[str, Object], None]) -> None:
        """Calls `handle` for each event, forever. Each new watch begins with all objects as ADDED,
        which also retries the calls that failed."""
        while True:
            try:
                with self.call(f"{path}?watch=true&resourceVersion=0") as lines:
                    for event in map(json.loads, lines):
                        if event["type"] != "ERROR":
                            handle(event["type"], event["object"])
            except (OSError, http.client.HTTPException) as error:
                print(f"{path}: {error}", file=sys.stderr)
                time.sleep(1)

    def provide_volume(self, change: str, claim: Object) -> None:
        """Creates a volume for a new claim. All machines see it, as they would a network disk."""
        meta, wanted = claim["metadata"], claim["spec"]
        if change != "ADDED" or wanted.get("volumeName"):
            return
        folder = STATE / "volumes" / meta["uid"]
        folder.mkdir(exist_ok=True)
        folder.chmod(0o777)
        spec = {
            "claimRef": {key: meta[key] for key in ("namespace", "name", "uid")},
            "capacity": wanted["resources"]["requests"],
            "accessModes": wanted["accessModes"],
            "storageClassName": wanted.get("storageClassName"),
            "hostPath": {"path": str(folder)},
        }
        volume = {"metadata": {"name": meta["uid"]}, "spec": spec}
        self.call("/api/v1/persistentvolumes", volume).close()


def records_of(item: Object) -> Iterator[tuple[str, str]]:
    """Yields the DNS name and address of a Service, or of the pods behind a headless Service."""
    meta = item["metadata"]
    labels, domain = meta.get("labels", {}), f"{meta['namespace']}.svc.cluster.local"
    if item.get("spec", {}).get("clusterIP", "None") != "None":
        yield f"{meta['name']}.{domain}", item["spec"]["clusterIP"]
    for pod in item.get("endpoints") or []:
        if "service.kubernetes.io/headless" in labels and pod["conditions"]["ready"]:
            service = f"{labels['kubernetes.io/service-name']}.{domain}"
            yield service, pod["addresses"][0]
            if "hostname" in pod:
                yield f"{pod['hostname']}.{service}", pod["addresses"][0]


class Dns:
    def __init__(self) -> None:
        self.records: dict[str, list[tuple[str, str]]] = {}

    def learn(self, change: str, item: Object) -> None:
        self.records[item["metadata"]["uid"]] = [] if change == "DELETED" else [*records_of(item)]

    def answer(self, query: bytes) -> bytes:
        labels, at = [], 12
        while length := query[at]:
            labels.append(query[at + 1 : at + 1 + length].decode(errors="replace").lower())
            at += 1 + length
        asked, known = ".".join(labels), list(self.records.values())
        found = [address for records in known for name, address in records if name == asked]
        addresses = found if query[at + 1 : at + 3] == TYPE_A else []
        header = struct.pack("!5H", ANSWER if found else NO_SUCH_NAME, 1, len(addresses), 0, 0)
        # A record has the question's name, type A, class IN, a TTL of 0, and a 4-byte address.
        record = struct.pack("!3HIH", 0xC00C, 1, 1, 0, 4)
        answers = b"".join(record + socket.inet_aton(address) for address in addresses)
        return query[:2] + header + query[12 : at + 5] + answers


def main(host: str) -> None:
    server, dns = ApiServer(host), Dns()
    for watched in (
        ("/api/v1/services", dns.learn),
        ("/apis/discovery.k8s.io/v1/endpointslices", dns.learn),
        ("/api/v1/persistentvolumeclaims", server.provide_volume),
    ):
        threading.Thread(target=server.watch, args=watched, daemon=True).start()
    with socket.socket(type=socket.SOCK_DGRAM) as listener:
        listener.bind((host, 53))
        while True:
            query, client = listener.recvfrom(4096)
            try:
                listener.sendto(dns.answer(query), client)
            except (IndexError, OSError) as error:
                print(f"no answer for {client[0]}: {error}", file=sys.stderr)


if __name__ == "__main__":
    main(sys.argv[1])
