"""This machine's PostgreSQL server in a container."""

import pathlib

BINARIES = max(pathlib.Path("/usr/lib/postgresql").glob("*/bin"), default=None)
# The container borrows the machine's programs, and keeps its data in its own /tmp.
FLAGS = (
    *(f"-v={path}:{path}:ro" for path in ("/usr/bin", "/usr/lib", "/usr/share")),
    "--user=nobody",
)
COMMAND = (
    "sh",
    "-c",
    f"{BINARIES}/initdb --no-sync -A trust -U root -D /tmp/data >/dev/null"
    " && echo 'host all all all trust' >> /tmp/data/pg_hba.conf"
    f" && exec {BINARIES}/postgres -D /tmp/data -h '*' -k /tmp -F",
)
