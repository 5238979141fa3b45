"""A squall client (`protocol: client`) for PostgreSQL. Each operation is one transaction."""
import json
import os
import sys
from typing import Any

import psycopg2

# libpq tries each host of $PGHOST. The TCP timeouts detect a host that has lost power.
OPTIONS = ("user=postgres sslmode=disable gssencmode=disable "
           "tcp_user_timeout=300 keepalives_idle=1 keepalives_interval=1")
INSERT = "INSERT INTO kv VALUES (%(key)s, %(new)s) ON CONFLICT (key) DO "
SQL = {
    "r": "SELECT value, list FROM kv WHERE key = %(key)s",
    "w": INSERT + "UPDATE SET value = %(new)s",
    "d": "DELETE FROM kv WHERE key = %(key)s",
    "create": INSERT + "NOTHING",
    "cas": "UPDATE kv SET value = %(new)s WHERE key = %(key)s AND value = %(old)s",
    "append": "INSERT INTO kv VALUES (%(key)s, NULL, ARRAY[%(new)s]) "
              "ON CONFLICT (key) DO UPDATE SET list = kv.list || excluded.list",
}
connections: dict[str, Any] = {}


def step(cursor: Any, f: str, key: int, value: Any) -> Any:
    cursor.execute(SQL[f], {"key": key, "new": str(value)})
    if f != "r":
        return value
    stored, elements = cursor.fetchone() or (None, None)
    return elements or stored


def perform(cursor: Any, op: dict[str, Any]) -> dict[str, Any]:
    if op["f"] == "txn":
        return {"type": "ok", "value": [[f, key, step(cursor, f, key, value)] for f, key, value in op["value"]]}
    if op["f"] == "delete":  # a transaction that changes no row would commit without the replicas
        cursor.execute(SQL["create"], {"key": op["key"], "new": None})
    if op["f"] in ("read", "write", "delete"):
        return {"type": "ok", "value": step(cursor, op["f"][0], op["key"], op.get("value"))}
    if op["f"] == "cas":
        old, new = op["value"]
        cursor.execute(SQL["create" if old is None else "cas"], {"key": op["key"], "old": str(old), "new": str(new)})
        return {"type": "ok"} if cursor.rowcount else {"type": "fail", "error": "precondition-failed"}
    return {"type": "fail", "error": "not-supported"}


def transact(op: dict[str, Any]) -> dict[str, Any]:
    read_only = op["f"] == "read" or op["f"] == "txn" and all(f == "r" for f, _, _ in op["value"])
    role = "standby" if read_only and os.environ["READS"] == "both" and op["id"] % 2 else "primary"
    connection = connections.get(role)
    may_have_committed = False
    try:
        if connection is None or connection.closed:
            connection = connections[role] = psycopg2.connect(OPTIONS, target_session_attrs=role)
        connection.rollback()  # ends the previous transaction if it failed
        response = perform(connection.cursor(), op)
        may_have_committed = not read_only
        connection.notices.clear()
        connection.commit()
        # A canceled wait for a synchronous standby is only a warning, although a failover may undo the commit.
        return {"type": "info", "error": connection.notices[0]} if connection.notices else response
    except psycopg2.Error as error:
        if error.pgcode in ("40001", "40P01"):  # a serialization failure or a deadlock
            return {"type": "fail", "error": "txn-conflict"}
        reason = str(error).partition("\n")[0].rpartition(" failed: ")[2]
        return {"type": "info" if may_have_committed else "fail", "error": reason}


def read_member(op: dict[str, Any]) -> dict[str, Any]:
    """Reads the copy of one node. A standby rejects serializable transactions."""
    node = op["node"]
    try:
        if node not in connections or connections[node].closed:
            connections[node] = psycopg2.connect(OPTIONS, host=node)
            connections[node].set_session(isolation_level="read committed", autocommit=True)
        return perform(connections[node].cursor(), op)
    except psycopg2.Error as error:
        return {"type": "fail", "error": str(error).partition("\n")[0]}


for line in sys.stdin:
    request = json.loads(line)
    print(json.dumps({"id": request["id"], **(read_member if "node" in request else transact)(request)}), flush=True)
