"""Administers the local member of a MongoDB replica set. conda-forge's MongoDB has no shell.

    mongodb_admin.py initiate HOST,HOST,...
    mongodb_admin.py await-primary
    mongodb_admin.py step-down
    mongodb_admin.py checkpoint
    mongodb_admin.py compact
    mongodb_admin.py reconfigure
    mongodb_admin.py dump
"""
import os
import sys
import time

import pymongo
from pymongo.errors import OperationFailure

NODE_NOT_FOUND = 74
member = pymongo.MongoClient("127.0.0.1", directConnection=True, readPreference="nearest")
admin = member.admin


def initiate(hosts: list[str]) -> None:
    """Repeats the command until all members listen."""
    timeout_ms = int(os.environ["ELECTION_TIMEOUT_MS"])
    config = {"_id": "rs", "members": [{"_id": i, "host": host} for i, host in enumerate(hosts)],
              "settings": {"electionTimeoutMillis": timeout_ms, "heartbeatIntervalMillis": timeout_ms // 5}}
    while True:
        try:
            admin.command("replSetInitiate", config)
            return
        except OperationFailure as error:
            if error.code != NODE_NOT_FOUND:
                raise
        time.sleep(0.2)


def await_primary() -> None:
    """Returns once this member accepts writes, or follows a primary."""
    while True:
        state = admin.command("hello")
        if state["isWritablePrimary"] or state.get("primary", state["me"]) != state["me"]:
            return
        time.sleep(0.1)


def reconfigure() -> None:
    """Adds a member without a vote that never starts, or removes it."""
    config = admin.command("replSetGetConfig")["config"]
    members = config["members"]
    if members[-1]["votes"] == 0:
        members.pop()
    else:
        host = members[0]["host"].split(":")[0]
        members.append({"_id": 99, "host": f"{host}:27099", "votes": 0, "priority": 0, "hidden": True})
    config["version"] += 1
    admin.command("replSetReconfig", config)


if sys.argv[1] == "initiate":
    initiate(sys.argv[2].split(","))
elif sys.argv[1] == "await-primary":
    await_primary()
elif sys.argv[1] == "step-down":
    admin.command("replSetStepDown", 2, secondaryCatchUpPeriodSecs=1)
elif sys.argv[1] == "checkpoint":
    admin.command("fsync")
elif sys.argv[1] == "compact":
    member.test.command("compact", "kv", force=True)
elif sys.argv[1] == "reconfigure":
    reconfigure()
elif sys.argv[1] == "dump":
    print(list(member.test.kv.find().sort("_id")))
else:
    sys.exit(__doc__)
