#!/usr/bin/python3
"""Pays orders with an idempotency key and timeouts, so that trying again is safe."""

import uuid

import psycopg2.errors
import shop


def pay(order: int) -> None:
    key = str(uuid.uuid4())  # Every attempt uses the same primary key.
    while True:
        try:
            with shop.transaction() as cursor:
                cursor.execute(shop.PAY, (key, order))
            return
        except psycopg2.errors.UniqueViolation:
            return  # An earlier attempt took effect.
        except psycopg2.Error:
            shop.reconnect()


# The first limit ends a wait for an unacknowledged request, and keepalives one for a lost reply.
shop.run(pay, tcp_user_timeout=2000, keepalives_idle=1, keepalives_interval=1, connect_timeout=2)
