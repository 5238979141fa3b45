# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of tests/cli/engine/steps.sh. Each writes a letter to the file `notes` for each piece of progress."""
import _socket as socket
import sys
import time

notes = open('notes', 'ab', buffering=0)


def serve(handle):
    listener = socket.socket()
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    listener.bind(('', 80))
    listener.listen()
    while True:
        client = socket.socket(fileno=listener._accept()[0])
        try:
            while request := client.recv(999):
                client.send(handle(request))
        except OSError:
            pass
        client.close()


def store():
    serve(lambda request: notes.write(request[4:5]) and b'+OK\r\n')


def connect():
    server = socket.socket()
    server.connect(('store-1', 80))
    return server


def once():
    """Notes s for a send, r for a receive, P for a pause in that call, and R for a reset."""
    time.sleep(999 if notes.tell() else 1)
    server = connect()
    notes.write(b'-')
    try:
        for request in b'SET a\r\n', b'SET b\r\n':
            for letter, call, argument in (b's', server.send, request), (b'r', server.recv, 99):
                start = time.monotonic()
                call(argument)
                notes.write(b'P' * (time.monotonic() > start + 0.09) + letter)
    except ConnectionResetError:
        notes.write(b'R')
    time.sleep(999)


def api():
    """Sends `SET a` as often as its argument says, and then `SET b`."""
    def handle(_request):
        server = connect()
        for request in [b'SET a\r\n'] * int(sys.argv[2]) + [b'SET b\r\n']:
            server.send(request)
            server.recv(99)
        server.close()
        return b'HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n'
    serve(handle)


globals()[sys.argv[1]]()
