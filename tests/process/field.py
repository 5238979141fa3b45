# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of tests/cli/engine/field_faults.sh. `api` has the bug that BUG names, and otherwise none."""
import _socket as socket
import _thread
import os
import sys
import time

BUG = os.environ.get('BUG')
POOL = [None] * 5
LOCKED_UNTIL = [0]


def serve(handle):
    def talk(client):
        try:
            while request := client.recv(999):
                client.send(handle(request))
        except OSError:
            pass
        client.close()

    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(('', 80))
    listener.listen()
    while True:
        _thread.start_new_thread(talk, (socket.socket(fileno=listener._accept()[0]),))


def store(request):
    """A few commands of Redis. The file `log` is the list."""
    words = request.split()
    if words[0] == b'SET' and time.monotonic() < LOCKED_UNTIL[0]:
        return b'+BUSY\r\n'
    if words[0] != b'LLEN':
        LOCKED_UNTIL[0] = time.monotonic() + int(words[-1]) if words[0] == b'SET' else 0
    with open('log', 'ab') as log:
        log.write(words[-1] + b'\n' if words[0] == b'RPUSH' else b'')
        return b':%d\r\n' % log.tell() if words[0] == b'LLEN' else b'+OK\r\n'


def connect():
    server = socket.socket()
    server.settimeout(2)
    server.connect(('store-1', 80))
    return server


class Parser:
    rest = b''
    retry_at = 0


def call(request):
    server = POOL.pop()
    try:
        if not server and time.monotonic() < Parser.retry_at:
            raise OSError
        try:
            server = server or connect()
        except OSError:
            Parser.retry_at = time.monotonic() + (20 if BUG == 'backoff' else 0)
            raise
        server.send(request + b'\r\n')
        while b'\n' not in Parser.rest:
            Parser.rest += server.recv(99) or server.recv(-1)
    except (OSError, ValueError) as error:
        if BUG != 'leak' or not isinstance(error, ConnectionResetError):
            POOL.append(None)
        Parser.rest = Parser.rest if BUG == 'half' else b''
        raise OSError from error
    POOL.append(server)
    reply, Parser.rest = Parser.rest.strip(), b''
    if reply.count(b':') + reply.count(b'+') != 1:
        os.abort()
    return reply[1:]


def api(_request, turn=_thread.allocate_lock()):
    try:
        with turn:
            if BUG != 'lock':
                call(b'LLEN log')
            elif call(b'SET lock 1 NX EX 30') == b'OK':
                call(b'RPUSH log ' + call(b'LLEN log'))
        status = 200
    except (OSError, IndexError):
        status = 500
    return b'HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n' % status


serve(globals()[sys.argv[1]])
