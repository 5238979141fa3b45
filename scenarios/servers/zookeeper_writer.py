"""A squall client (`protocol: client`) that writes to one ZooKeeper server until a write fails, and then to the next.

It keeps a session with every server, so it measures the ensemble's outages and not the client's session timeout.
"""
import json
import os
import sys

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError

sessions = [KazooClient(host, connection_retry={"max_tries": -1, "max_delay": 0.2})
            for host in os.environ["HOSTS"].split(",")]
for session in sessions:
    session.start_async().wait(1)

for line in sys.stdin:
    op = json.loads(line)
    sessions.sort(key=lambda session: not session.connected)
    try:
        sessions[0].set_async("/", str(op["value"]).encode()).get(timeout=0.18)
        op.update(type="ok")
    except (KazooException, KazooTimeoutError) as error:
        op.update(type="info", error=type(error).__name__)
        sessions.append(sessions.pop(0))
    print(json.dumps(op), flush=True)
