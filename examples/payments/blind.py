#!/usr/bin/python3
"""Pays orders, and after any error simply tries again. Do not copy this one."""

import uuid

import psycopg2
import shop


def pay(order: int) -> None:
    while True:
        try:
            with shop.transaction() as cursor:
                cursor.execute(shop.PAY, (str(uuid.uuid4()), order))
            return
        except psycopg2.Error:
            shop.reconnect()  # The commit may have taken effect all the same.


shop.run(pay)
