"""A squall client (`protocol: client`) for a MongoDB replica set. Each key is a document."""
import json
import os
import sys
from typing import Any

import pymongo
from pymongo.errors import DuplicateKeyError, PyMongoError, ServerSelectionTimeoutError

TIMEOUT_MS = 400
kv = pymongo.MongoClient(
    f"mongodb://{os.environ['HOSTS']}/?replicaSet=rs&w={os.environ['WRITE_CONCERN']}",
    readConcernLevel=os.environ["READ_CONCERN"], heartbeatFrequencyMS=500,
    connectTimeoutMS=TIMEOUT_MS, socketTimeoutMS=TIMEOUT_MS, serverSelectionTimeoutMS=TIMEOUT_MS).test.kv
members: dict[str, Any] = {}


def member(node: str) -> Any:
    """Returns the collection as one node has it."""
    if node not in members:
        members[node] = pymongo.MongoClient(node, directConnection=True, readPreference="nearest",
                                            socketTimeoutMS=TIMEOUT_MS, serverSelectionTimeoutMS=TIMEOUT_MS).test.kv
    return members[node]


def read(key: int, collection: Any = kv) -> Any:
    document = collection.find_one({"_id": key}, max_time_ms=TIMEOUT_MS)
    return document and document["value"]


def compare_and_set(key: int, old: str | None, new: str) -> bool:
    if old is not None:
        return bool(kv.update_one({"_id": key, "value": old}, {"$set": {"value": new}}).matched_count)
    try:
        kv.insert_one({"_id": key, "value": new})
    except DuplicateKeyError:
        return False
    return True


def perform(op: dict[str, Any]) -> dict[str, Any]:
    if op["f"] == "read":
        return {"type": "ok", "value": read(op["key"], member(op["node"]) if "node" in op else kv)}
    if op["f"] == "write":
        kv.replace_one({"_id": op["key"]}, {"value": op["value"]}, upsert=True)
        return {"type": "ok"}
    if op["f"] == "delete":
        # A deposed primary may find nothing to delete, so only a read proves that the key is missing.
        if kv.delete_one({"_id": op["key"]}).deleted_count or read(op["key"]) is None:
            return {"type": "ok"}
        return {"type": "fail", "error": "txn-conflict"}
    if op["f"] == "cas":
        if compare_and_set(op["key"], *op["value"]):
            return {"type": "ok"}
        # A deposed primary compares with stale data, so only a read proves that the value differs.
        return {"type": "fail", "error": "txn-conflict" if read(op["key"]) == op["value"][0] else "precondition-failed"}
    return {"type": "fail", "error": "not-supported"}


for line in sys.stdin:
    request = json.loads(line)
    try:
        result = perform(request)
    except ServerSelectionTimeoutError:  # the driver has sent nothing
        result = {"type": "fail", "error": "no primary"}
    except PyMongoError as error:
        # The driver retries a write once. Even "not primary" can therefore follow an attempt that took effect.
        result = {"type": "fail" if request["f"] == "read" else "info", "error": type(error).__name__}
    print(json.dumps({"id": request["id"], **result}), flush=True)
