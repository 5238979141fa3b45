"""A squall client (`protocol: client`) for ZooKeeper. Each key is a znode."""
import json
import os
import sys
from typing import Any

from kazoo.client import KazooClient
from kazoo.exceptions import BadVersionError, KazooException, NodeExistsError, NoNodeError
from kazoo.handlers.threading import KazooTimeoutError

TIMEOUT = 0.4
zk = KazooClient(os.environ["HOSTS"], timeout=2, connection_retry={"max_tries": -1, "max_delay": 0.2})
zk.start_async().wait(TIMEOUT)
members: dict[str, KazooClient] = {}


def read(path: str) -> tuple[str | None, int | None]:
    """Returns the value and its version. Without the sync, a follower may return a stale value."""
    zk.sync_async(path).get(timeout=TIMEOUT)
    try:
        data, stat = zk.get_async(path).get(timeout=TIMEOUT)
    except NoNodeError:
        return None, None
    return (data or b"").decode(errors="replace"), stat.version


def read_member(node: str, path: str) -> str | None:
    """A server answers a read without a sync from its own copy."""
    if node not in members:
        members[node] = KazooClient(node, timeout=10, connection_retry={"max_tries": -1, "max_delay": 2})
        members[node].start_async().wait(TIMEOUT)
    try:
        return str(members[node].get_async(path).get(timeout=TIMEOUT)[0] or b"", errors="replace")
    except NoNodeError:
        return None


def write(path: str, value: str, version: int | None) -> None:
    """The version -1 matches any version, and None requires a missing znode."""
    data = str(value).encode()
    (zk.create_async(path, data) if version is None else zk.set_async(path, data, version)).get(timeout=TIMEOUT)


def perform(f: str, path: str, value: Any) -> dict[str, Any]:
    if f == "read":
        return {"type": "ok", "value": read(path)[0]}
    if f == "write":
        try:
            write(path, value, -1)
        except NoNodeError:
            write(path, value, None)
    elif f == "delete":
        try:
            zk.delete_async(path).get(timeout=TIMEOUT)
        except NoNodeError:
            pass
    elif f == "cas":
        old, version = read(path)
        if old != (value[0] and str(value[0])):
            return {"type": "fail", "error": "precondition-failed"}
        write(path, value[1], version)
    else:
        return {"type": "fail", "error": "not-supported"}
    return {"type": "ok"}


for line in sys.stdin:
    op = json.loads(line)
    result: dict[str, Any] = {"type": "fail", "error": "not connected"}
    try:
        if "node" in op:
            result = {"type": "ok", "value": read_member(op["node"], f"/{op['key']}")}
        elif zk.connected:
            result = perform(op["f"], f"/{op.get('key')}", op.get("value"))
    except (BadVersionError, NodeExistsError, NoNodeError):  # another client wrote first
        result = {"type": "fail", "error": "txn-conflict"}
    except (KazooException, KazooTimeoutError) as error:
        result = {"type": "info", "error": type(error).__name__}
    print(json.dumps({"id": op["id"], **result}), flush=True)
