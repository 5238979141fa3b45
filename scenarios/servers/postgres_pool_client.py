"""A squall client (`protocol: client`) that acts as one pooled connection to PostgreSQL.

A request that takes longer than TIMEOUT_S loses its connection, and the next request opens a new one.
"""
import json
import os
import random
import select
import sys
import time
from typing import Any

import psycopg2
import psycopg2.extensions

OPTIONS = "user=postgres sslmode=disable gssencmode=disable"
SQL = {"read": "SELECT value FROM kv WHERE key = %(key)s",
       "write": "INSERT INTO kv VALUES (%(key)s, %(value)s) ON CONFLICT (key) DO UPDATE SET value = %(value)s"}
TIMEOUT_S = float(os.environ["TIMEOUT_S"])
BACKOFF_S = float(os.environ["BACKOFF_S"])


def wait(waiting: Any) -> None:
    """Waits for the server until the deadline. After an exception, psycopg2 closes the connection."""
    while (state := waiting.poll()) != psycopg2.extensions.POLL_OK:
        readers, writers = ([waiting], []) if state == psycopg2.extensions.POLL_READ else ([], [waiting])
        if not any(select.select(readers, writers, [], max(deadline - time.monotonic(), 0))):
            raise psycopg2.OperationalError("timeout")


def connect() -> Any:
    opened = psycopg2.connect(OPTIONS, keepalives_idle=os.environ.get("KEEPALIVES_IDLE_S"))
    opened.autocommit = True
    return opened


psycopg2.extensions.set_wait_callback(wait)
deadline = time.monotonic() + 30  # the pool opens its first connections patiently
connection = connect()

for line in sys.stdin:
    op = json.loads(line)
    deadline = time.monotonic() + TIMEOUT_S
    try:
        if connection.closed:
            connection = connect()
        cursor = connection.cursor()
        cursor.execute(SQL[op["f"]], op)
        row = cursor.fetchone() if op["f"] == "read" else None
        op.update(type="ok", value=row and row[0])
    except psycopg2.Error as error:
        op.update(type="info", error=str(error).partition("\n")[0])
        time.sleep(random.uniform(0, BACKOFF_S))  # meanwhile, other connections serve the requests
    print(json.dumps(op), flush=True)
