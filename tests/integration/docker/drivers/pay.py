"""Pays orders in all four ways with psycopg, and retries blindly. Arguments: URL, a file that stops it."""

import itertools
import pathlib
import sys

import psycopg

url, stop = sys.argv[1:]
link = None
for order in itertools.takewhile(lambda _: not pathlib.Path(stop).exists(), itertools.count(1)):
    while True:
        try:
            link = link or psycopg.connect(
                url,
                connect_timeout=10,
                tcp_user_timeout=2000,
                keepalives_idle=1,
                keepalives_interval=1,
            )
            link.autocommit = order % 2 == 0
            if order % 4 < 2:
                link.execute(f"INSERT INTO payments VALUES ({order})")
            else:
                link.execute("INSERT INTO payments VALUES (%s)", [order])
            link.commit()
            break
        except psycopg.Error as error:
            print(error.sqlstate or "closed", flush=True)
            link = link.close() if link else None
