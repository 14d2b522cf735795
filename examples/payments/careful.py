#!/usr/bin/python3
"""Pays orders with an idempotency key and timeouts, so that trying again is safe."""

import uuid

import psycopg2.errors
import shop


def pay(order: int) -> None:
    key = str(uuid.uuid4())  # Every attempt uses the same primary key.
    while True:
        try:
            # TCP's own timeouts do not fire behind a proxy, which acknowledges every packet.
            with shop.transaction(deadline_s=2) as cursor:
                cursor.execute(shop.PAY, (key, order))
            return
        except psycopg2.errors.UniqueViolation:
            return  # An earlier attempt took effect.
        except psycopg2.Error:
            shop.reconnect()


shop.run(pay, connect_timeout=2)
