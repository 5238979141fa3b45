"""A squall client (`protocol: client`) for Consul's key-value store. Each operation goes to a random server."""
import base64
import http.client
import json
import os
import random
import sys
from typing import Any

TIMEOUT = 0.2
SERVERS = os.environ["SERVERS"].split(",")
READS = os.environ["READS"]  # Consul's consistency mode: stale, default or consistent


class Unknown(Exception):
    """The request may have taken effect."""


def request(server: str, method: str, path: str, body: str | None = None) -> Any:
    """Returns the decoded response, or None for a missing key. An OSError means that nothing was sent."""
    connection = http.client.HTTPConnection(server, timeout=TIMEOUT)
    connection.connect()
    try:
        connection.request(method, f"/v1/kv/{path}", body)
        response = connection.getresponse()
        text = response.read().decode()
    except (OSError, http.client.HTTPException) as error:
        raise Unknown("timeout" if isinstance(error, TimeoutError) else type(error).__name__) from error
    finally:
        connection.close()
    if response.status == 404 and method == "GET":
        return None
    if response.status != 200:  # a deposed leader reports an error, but its successor can commit the write
        raise Unknown(text)
    return json.loads(text)


def read(server: str, key: int, mode: str) -> tuple[str | None, int]:
    """Returns the value and its ModifyIndex, which is 0 for a missing key."""
    try:
        entries = request(server, "GET", str(key) if mode == "default" else f"{key}?{mode}")
    except Unknown as error:  # a read has no effect
        raise OSError(str(error)) from error
    if entries is None:
        return None, 0
    return base64.b64decode(entries[0]["Value"] or "").decode(errors="replace"), entries[0]["ModifyIndex"]


def perform(server: str, f: str, key: int, value: Any) -> dict[str, Any]:
    if f == "read":
        return {"type": "ok", "value": read(server, key, READS)[0]}
    if f == "write":
        is_written = request(server, "PUT", str(key), str(value))
    elif f == "delete":
        is_written = request(server, "DELETE", str(key))
    elif f == "cas":
        old, index = read(server, key, "consistent")
        if old != (value[0] and str(value[0])):
            return {"type": "fail", "error": "precondition-failed"}
        is_written = request(server, "PUT", f"{key}?cas={index}", str(value[1]))
    else:
        return {"type": "fail", "error": "not-supported"}
    return {"type": "ok"} if is_written else {"type": "fail", "error": "txn-conflict"}


for line in sys.stdin:
    op = json.loads(line)
    try:
        if "node" in op:  # a server answers a stale read from its own copy
            member = next(server for server in SERVERS if server.startswith(op["node"] + ":"))
            result = {"type": "ok", "value": read(member, op["key"], "stale")[0]}
        else:
            result = perform(random.choice(SERVERS), op["f"], op.get("key"), op.get("value"))
    except Unknown as error:
        result = {"type": "info", "error": str(error)}
    except OSError as error:
        is_refused = isinstance(error, ConnectionRefusedError)
        result = {"type": "fail", "error": "connection-refused" if is_refused else str(error)}
    print(json.dumps({"id": op["id"], **result}), flush=True)
