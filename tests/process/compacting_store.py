# SPDX-License-Identifier: GPL-3.0-or-later
"""The server of tests/cli/engine/fault_mix_plans.sh.

It appends requests to a log, and compacts on demand or after $EVERY requests.
A compaction replaces a data file and its index. With $BUG, the server cannot start if only one of them was replaced."""
import _socket as socket
import os
import sys


def append(name, text):
    try:
        with open(name, 'a') as file:
            file.write(text)
    except OSError:
        print('cannot write', name, flush=True)


def read(name):
    return open(name).read() if os.path.exists(name) else ''


def compact():
    generation = os.urandom(4).hex()
    for name in 'data', 'index':
        append(f'{name}.{generation}', generation)
    for name in 'data', 'index':
        os.rename(f'{name}.{generation}', name)


os.stat('settings')
if os.environ['BUG'] and read('data') != read('index'):
    sys.exit('the index has another generation')
listener = socket.socket()
listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
listener.bind(('', 80))
listener.listen()
print(socket.gethostname(), 'listens', flush=True)
for number in range(1, sys.maxsize):
    client = socket.socket(fileno=listener._accept()[0])
    try:
        append('log', client.recv(999).decode()[:20])
        client.send(b'HTTP/1.1 200 -\r\nConnection: close\r\nContent-Length: 0\r\n\r\n')
    except OSError:
        pass
    client.close()
    if number == 5:
        print('is warm', flush=True)
    if os.path.exists('/tmp/compact'):
        os.remove('/tmp/compact')
        compact()
    elif number % int(os.environ.get('EVERY', sys.maxsize)) == 0:
        compact()
