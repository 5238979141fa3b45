# SPDX-License-Identifier: GPL-3.0-or-later
"""A replicated dictionary on PySyncObj, served over HTTP as /KEY and /KEY/VALUE.

One thread and few imports keep restarts cheap."""
import functools
import os
import select
import socket
import sys

from pysyncobj import SyncObj, SyncObjConf, replicated


class Store(SyncObj):  # type: ignore[misc]
    def __init__(self) -> None:
        super().__init__(sys.argv[1], sys.argv[2].split(','), SyncObjConf(
            autoTick=False, journalFile='journal', fullDumpFile='dump', useFork=False, connectionRetryTime=0.5,
            logCompactionMinEntries=int(os.environ.get('COMPACT', 5000)), commandsWaitLeader=False,
            onStateChanged=lambda _, new: print('role', new, flush=True)))
        if os.environ.get('RESTORE_TERM'):
            self._SyncObj__raftCurrentTerm = self._SyncObj__getCurrentLogTerm()
        self.data: dict[str, str] = {}

    @replicated  # type: ignore[misc]
    def access(self, key: str, value: str = '') -> str:
        if value:
            self.data[key] = value
        return self.data.get(key, '')


def reply(client: socket.socket, body: str | None, error: int) -> None:
    body = body or ''
    try:
        client.sendall(f'HTTP/1.1 {503 if error else 200} \r\nConnection: close\r\n'
                       f'Content-Length: {len(body)}\r\n\r\n{body}'.encode())
    except OSError:
        pass
    client.close()


def serve(client: socket.socket) -> None:
    try:
        path = client.recv(999).decode().split()[1].split('/')[1:]
    except (OSError, IndexError):
        client.close()
        return
    store.access(*path, callback=functools.partial(reply, client))


store = Store()
server = socket.create_server(('', 8080))
waiting: list[socket.socket] = []
print('role 0', flush=True)
while True:
    store.doTick(0.02)
    for ready in select.select([server, *waiting], [], [], 0)[0]:
        if ready is server:
            waiting.append(server.accept()[0])
        else:
            waiting.remove(ready)
            serve(ready)
