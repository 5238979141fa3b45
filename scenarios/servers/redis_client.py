"""A squall client (`protocol: client`) for Redis with Sentinel."""
import json
import os
import sys
from typing import Any

import redis

CAS = "return (redis.call('GET', KEYS[1]) or 'None') == ARGV[1] and redis.call('SET', KEYS[1], ARGV[2])"
COMMANDS = {"read": "GET {key}", "write": "SET {key} {value}", "add": "INCRBY {key} {value}",
            "append": "RPUSH {key} {value}", "list": "LRANGE {key} 0 -1", "delete": "DEL {key}"}
replicas = int(os.environ["WAIT"])
sentinels = redis.Sentinel([(host, 26379) for host in os.environ["SENTINELS"].split(",")], socket_timeout=0.2)
primary = sentinels.master_for("main", socket_timeout=0.4, decode_responses=True, encoding_errors="replace")
members: dict[str, redis.Redis] = {}


def execute(command: list[Any], node: str | None) -> Any:
    """Returns the reply, and the number of replicas that have acknowledged it. `node` reads its own copy."""
    if node is None:  # the pipeline keeps WAIT on the command's connection
        return primary.pipeline(transaction=False).execute_command(*command).wait(replicas, 50).execute()
    if node not in members:
        members[node] = redis.Redis(node, socket_timeout=0.4, decode_responses=True, encoding_errors="replace")
    return members[node].execute_command(*command), replicas


for line in sys.stdin:
    op = json.loads(line)
    command = (["EVAL", CAS, 1, op["key"], *map(str, op["value"])] if op["f"] == "cas"
               else COMMANDS[op["f"]].format(**op).split())
    try:
        value, acks = execute(command, op.get("node"))
        if acks < replicas:
            primary.connection_pool.disconnect()  # the next operation asks the Sentinels again
            op.update(type="info", error="WAIT timed out")
        elif op["f"] == "cas" and value is None:
            op.update(type="fail", error="precondition-failed")
        elif op["f"] == "delete" and value == 0:  # Redis replicates nothing, so WAIT has confirmed nothing
            op.update(type="fail", error="key-does-not-exist")
        elif op["f"] in ("read", "list"):
            op.update(type="ok", value=value)
        else:
            op.update(type="ok")
    except redis.RedisError as error:  # unless no primary was found, the command may have run
        op.update(type="fail" if isinstance(error, redis.sentinel.MasterNotFoundError) else "info", error=str(error))
    print(json.dumps(op), flush=True)
