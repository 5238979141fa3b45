"""Administers the local member of a MongoDB replica set. conda-forge's MongoDB has no shell.

    mongodb_admin.py initiate HOST,HOST,...
    mongodb_admin.py await-primary
    mongodb_admin.py step-down
    mongodb_admin.py checkpoint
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


if sys.argv[1] == "initiate":
    initiate(sys.argv[2].split(","))
elif sys.argv[1] == "await-primary":
    await_primary()
elif sys.argv[1] == "step-down":
    admin.command("replSetStepDown", 2, secondaryCatchUpPeriodSecs=1)
elif sys.argv[1] == "checkpoint":
    admin.command("fsync")
elif sys.argv[1] == "dump":
    print(list(member.test.kv.find().sort("_id")))
else:
    sys.exit(__doc__)
