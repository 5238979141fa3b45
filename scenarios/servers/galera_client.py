"""A squall client (`protocol: client`) for MySQL, and for MariaDB with Galera. Each operation is one transaction.

The copies of this client use different nodes. Each moves to the next node after an error.
"""
import json
import os
import sys
from typing import Any

# Only MySQL's SHA-256 passwords need this package, and each copy of the client would import it.
sys.modules["cryptography"] = None  # type: ignore[assignment]
import pymysql  # noqa: E402

HOSTS = os.environ["HOSTS"].split(",")
TIMEOUT_S = 0.5
# Galera reports a failed certification as a deadlock.
CONFLICTS = (1020, 1205, 1213)  # ER_CHECKREAD, ER_LOCK_WAIT_TIMEOUT, ER_LOCK_DEADLOCK
INSERT = "INSERT INTO kv VALUES (%(key)s, "
SQL = {
    "r": "SELECT value, list FROM kv WHERE k = %(key)s",
    "w": INSERT + "%(new)s, NULL) ON DUPLICATE KEY UPDATE value = %(new)s",
    "d": "DELETE FROM kv WHERE k = %(key)s",
    "append": INSERT + "NULL, %(new)s) ON DUPLICATE KEY UPDATE list = CONCAT(list, ',', %(new)s)",
    "create": "INSERT IGNORE INTO kv VALUES (%(key)s, %(new)s, NULL)",
    "cas": "UPDATE kv SET value = %(new)s WHERE k = %(key)s AND value = %(old)s",
}


def step(cursor: Any, f: str, key: int, value: Any) -> Any:
    cursor.execute(SQL[f], {"key": key, "new": value})
    if f != "r":
        return value
    stored, elements = cursor.fetchone() or (None, None)
    return elements.split(",") if elements else stored


def perform(cursor: Any, op: dict[str, Any]) -> dict[str, Any]:
    if op["f"] == "txn":
        return {"type": "ok", "value": [[f, key, step(cursor, f, key, value)] for f, key, value in op["value"]]}
    if op["f"] == "delete":  # a transaction that changes no row would commit without the replicas
        cursor.execute(SQL["create"], {"key": op["key"], "new": None})
    if op["f"] in ("read", "write", "delete"):
        return {"type": "ok", "value": step(cursor, op["f"][0], op["key"], op.get("value"))}
    if op["f"] == "cas":
        old, new = op["value"]
        cursor.execute(SQL["create" if old is None else "cas"], {"key": op["key"], "old": old, "new": new})
        return {"type": "ok"} if cursor.rowcount else {"type": "fail", "error": "precondition-failed"}
    return {"type": "fail", "error": "not-supported"}


class Client:
    def __init__(self, hosts: list[str]) -> None:
        self.hosts = hosts
        self.host = int(os.environ["SQUALL_COPY"])
        self.connection: Any = None

    def transact(self, op: dict[str, Any]) -> dict[str, Any]:
        may_have_committed = False
        try:
            self.connection = self.connection or pymysql.connect(
                host=self.hosts[self.host % len(self.hosts)], user="app", database="app",
                client_flag=pymysql.constants.CLIENT.FOUND_ROWS, connect_timeout=TIMEOUT_S, read_timeout=TIMEOUT_S)
            self.connection.begin()  # wsrep_sync_wait=1 waits here
            response = perform(self.connection.cursor(), op)
            may_have_committed = op["f"] != "read"
            self.connection.commit()
            return response
        except pymysql.Error as error:
            if self.connection and self.connection.open:
                self.connection.close()  # rolls back
            self.connection = None
            if error.args[0] in CONFLICTS:
                return {"type": "fail", "error": "txn-conflict"}
            self.host += 1
            return {"type": "info" if may_have_committed else "fail", "error": str(error.args[-1])}


clients: dict[str | None, Client] = {None: Client(HOSTS)}
for line in sys.stdin:
    request = json.loads(line)
    node = request.get("node")  # squall names a node to read its copy
    client = clients.setdefault(node, Client([node]))
    print(json.dumps({"id": request["id"], **client.transact(request)}), flush=True)
