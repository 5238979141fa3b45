# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of defaults.py: `server` is an HTTP store with one thread, and `client` is its driver.

REQUEST, START   rounds of PBKDF2 in each request, and before the server listens
SYNCS            0: the server does not sync its log
TIMEOUT          of the driver, in seconds; 0: it has none
"""
import json
import os
import socket
import sys
from hashlib import pbkdf2_hmac


def setting(name, default=0):
    return int(os.environ.get(name, default))


def compute(name):
    if setting(name):
        pbkdf2_hmac('sha512', b'word', b'salt', setting(name))


def read_request(stream):
    method, path, _ = stream.readline().split()
    length = 0
    while (line := stream.readline().strip()):
        length = int(line.split(':')[1]) if line.lower().startswith('content-length') else length
    return method, path, stream.read(length)


def serve():
    log = open('log', 'a+')
    log.seek(0)
    values = {'/': '0', **dict(line.split() for line in log if len(line.split()) == 2)}
    os.fsync(os.open('.', os.O_RDONLY))
    compute('START')
    listener = socket.create_server(('', 80), backlog=4000)
    while True:
        try:
            with listener.accept()[0] as peer, peer.makefile('rw', newline='\n') as stream:
                method, path, body = read_request(stream)
                compute('REQUEST')
                if method == 'PUT':
                    values[path] = body
                    print(path, body, file=log, flush=True)
                    if setting('SYNCS', 1):
                        os.fsync(log)
                value = values.get(path, '')
                stream.write(f'HTTP/1.1 {200 if value else 404} Status\r\nConnection: close\r\n'
                             f'Content-Length: {len(value)}\r\n\r\n{value}')
        except (OSError, ValueError):
            continue  # the client has gone


def call(method, key, body):
    with socket.create_connection(('db-1', 80), timeout=1) as peer:
        peer.settimeout(setting('TIMEOUT') or None)
        peer.sendall(f'{method} /{key} HTTP/1.1\r\nContent-Length: {len(body)}\r\n\r\n{body}'.encode())
        return peer.makefile(newline='').read().split('\r\n\r\n')[1]


def drive():
    for line in sys.stdin:
        request = json.loads(line)
        reply = {'id': request['id'], 'type': 'ok'}
        try:
            if request['f'] == 'read':
                reply['value'] = int(call('GET', request['key'], '') or 0) or None
            else:
                call('PUT', request['key'], str(request['value']))
        except (OSError, IndexError):
            reply['type'] = 'info'
        print(json.dumps(reply), flush=True)


drive() if sys.argv[1] == 'client' else serve()
