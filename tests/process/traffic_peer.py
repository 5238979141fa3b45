# SPDX-License-Identifier: GPL-3.0-or-later
"""The programs of tests/cli/verdicts/traffic.sh: `traffic_peer.py server`, and `traffic_peer.py client`."""
import socket
import sys
import threading
import time

REQUEST = b'GET /%s HTTP/1.1\r\n\r\n'


def serve_http(connection):
    """The path selects the behavior."""
    with connection, connection.makefile('rb') as lines:
        for line in lines:
            if line.startswith(b'GET /drop'):
                return
            if line.startswith(b'GET'):
                time.sleep(2 if b'/slow' in line else 0.01)
                status = 503 if b'/fail' in line else 200
                connection.sendall(b'HTTP/1.1 %d X\r\nContent-Length: 0\r\n\r\n' % status)


def serve_echo(connection):
    with connection:
        connection.sendall(connection.recv(100) * 2)


def listen(port, serve):
    listener = socket.create_server(('', port))
    while True:
        threading.Thread(target=serve, args=listener.accept()[:1]).start()


def call(port, *messages):
    try:
        with socket.create_connection(('web-1', port), timeout=0.2) as connection:
            for message in messages:
                connection.sendall(message)
                connection.recv(100)
    except OSError:
        pass


if sys.argv[1] == 'server':
    threading.Thread(target=listen, args=(7000, serve_echo)).start()
    threading.Thread(target=listen, args=(8001, serve_http)).start()
    listen(8000, serve_http)

call(8000, *[REQUEST % b'ok'] * 5, REQUEST % b'fail', REQUEST % b'drop')
for _ in range(3):
    call(8000, REQUEST % b'slow')
call(7000, b'\x16\x03\x01secret')
call(7001, b'nobody listens')
call(8001, REQUEST % b'ok')
call(8001, b'\x16\x03\x01\n')
time.sleep(4)
