# SPDX-License-Identifier: GPL-3.0-or-later
"""A key-value server on PySyncObj. Any node accepts PUT /KEY, and answers GET /KEY from its own copy.

The arguments are the node's name and those of its peers. $SETTINGS holds further options of SyncObjConf as JSON.
"""
import json
import os
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated


def log_role(_old: int, new: int) -> None:
    print("became", ("follower", "candidate", "leader")[new], flush=True)


class Store(SyncObj):  # type: ignore[misc]
    def __init__(self, addresses: list[str]) -> None:
        if os.environ.get("EARLY_ATTRIBUTE"):
            # Snapshots omit every attribute that exists before SyncObj's constructor has run.
            self.values: dict[str, bytes] = {}
        super().__init__(addresses[0], addresses[1:], SyncObjConf(
            bindAddress="0.0.0.0:4321", journalFile="journal", fullDumpFile="dump", useFork=False,
            connectionRetryTime=0.5, onStateChanged=log_role, onReady=lambda: print("caught up", flush=True),
            **json.loads(os.environ.get("SETTINGS", "{}"))))
        self.values = {}

    @replicated  # type: ignore[misc]
    def put(self, key: str, value: bytes) -> None:
        self.values[key] = value

    @replicated  # type: ignore[misc]
    def barrier(self) -> None:
        """Passes through the log, so that the caller's node has applied all earlier writes when it returns."""


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def reply(self, status: int, body: bytes = b"") -> None:
        self.wfile.write(b"HTTP/1.1 %d \r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))

    def do_GET(self) -> None:
        try:
            store.barrier(sync=True, timeout=0.8)
            self.reply(200 if self.path in store.values else 404, store.values.get(self.path, b""))
        except SyncObjException:
            self.reply(503)

    def do_PUT(self) -> None:
        try:
            store.put(self.path, self.rfile.read(int(self.headers["Content-Length"])), sync=True, timeout=0.8)
            self.reply(200)
        except SyncObjException:
            self.reply(503)


log_role(0, 0)
store = Store([f"{name}:4321" for name in sys.argv[1:]])
ThreadingHTTPServer(("0.0.0.0", 8080), Handler).serve_forever()
