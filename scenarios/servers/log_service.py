"""An HTTP service whose start is slow after a crash.

A clean shutdown leaves a snapshot of the account balances. Without one, the service replays its whole log before it
listens. `log_service.py create` writes the log and its snapshot.
"""
import collections
import contextlib
import json
import os
import signal
import socket
import sys

ACCOUNTS = 100
ENTRIES_PER_ACCOUNT = 12000


def save_snapshot(balances: dict[str, int]) -> None:
    with open("snapshot.json", "w") as snapshot:
        json.dump(balances, snapshot)


def create() -> None:
    entries = "".join(json.dumps([str(account), 1]) + "\n" for account in range(ACCOUNTS))
    with open("log.jsonl", "w") as log:
        log.write(entries * ENTRIES_PER_ACCOUNT)
    save_snapshot({str(account): ENTRIES_PER_ACCOUNT for account in range(ACCOUNTS)})


def load() -> dict[str, int]:
    with contextlib.suppress(FileNotFoundError), open("snapshot.json") as snapshot:
        os.remove("snapshot.json")
        return json.load(snapshot)
    print("replaying the log", flush=True)
    balances: dict[str, int] = collections.Counter()
    with open("log.jsonl") as log:
        for account, amount in map(json.loads, log):
            balances[account] += amount
    return balances


def serve(balances: dict[str, int]) -> None:
    listener = socket.create_server(("", 8080))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(save_snapshot(balances)))
    body = b"%d" % sum(balances.values())
    while True:
        with listener.accept()[0] as connection, contextlib.suppress(ConnectionError):
            connection.recv(4096)
            connection.sendall(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                               % (len(body), body))


if sys.argv[1:] == ["create"]:
    create()
else:
    serve(load())
