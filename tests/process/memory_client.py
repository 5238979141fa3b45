"""A client for `protocol: client` that is its own store, for every workload. Run one copy.

Each argument is Python code that runs after an operation, and may change `response`.
"""

import collections
import json
import sys

values = {}
lists = collections.defaultdict(list)


class Mismatch(Exception):
    pass


def step(f, key, value):
    if f != "r":
        perform("write" if f == "w" else f, key, value)
    return [f, key, value if f != "r" else list(lists[key]) if lists[key] else values.get(key)]


def perform(f, key, value):
    items = lists[key]
    if f == "read":
        return values.get(key)
    if f == "cas" and values.get(key) != value[0]:
        raise Mismatch
    if f in ("write", "cas", "add"):
        values[key] = value if f == "write" else value[1] if f == "cas" else values.get(key, 0) + value
    elif f in ("append", "send") or (f == "insert" and value not in items):
        items.append(value)
        return len(items) - 1
    elif f == "delete":
        values.pop(key, None)
    elif f == "dequeue" and items:
        return items.pop(0)
    elif f in ("list", "fetch"):
        return items if f == "list" else items[value[0]:][:value[1]]
    elif f == "scan":
        return sorted(pair for pair in values.items() if pair[0] >= key)[:value]
    elif f == "generate":
        perform("add", "id", 1)
        return f"id-{values['id']}"
    elif f == "transfer":
        if value[0] != 0 and values.get(value[0], 0) < value[2]:
            raise Mismatch
        perform("add", value[0], -value[2])
        perform("add", value[1], value[2])
    elif f == "txn":
        return [step(*one) for one in value]
    return None


for line in sys.stdin:
    op = json.loads(line)
    try:
        response = {"id": op["id"], "type": "ok", "value": perform(op["f"], op.get("key"), op.get("value"))}
    except Mismatch:
        response = {"id": op["id"], "type": "fail", "error": "precondition-failed"}
    for code in sys.argv[1:]:
        exec(code)
    print(json.dumps(response), flush=True)
