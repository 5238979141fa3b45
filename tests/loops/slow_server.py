# SPDX-License-Identifier: GPL-3.0-or-later
"""An HTTP server that recovers slowly from a stall. The arguments are: CAUSE SECONDS FAILING_SHARE.

Until it has recovered, it fails that share of the requests, and logs a warning each second. Only the cause `loop`
depends on the load: it ends in the first second without a request."""
import random
import socket
import sys
import time

cause, seconds, share = sys.argv[1], float(sys.argv[2]), float(sys.argv[3])


def recover():
    """Yields once per second until the server is healthy."""
    end = time.monotonic() + seconds
    if cause == 'backoff':  # the jitter shares its generator with the requests, so each arm draws another
        delay = 1.0
        while time.monotonic() < end:
            yield from range(round(delay * random.uniform(0.8, 1.2)))
            delay *= 1.6
    elif cause == 'replay':
        with open('table', 'wb', buffering=0) as table:
            for _ in range(int(seconds)):
                yield table.write(bytes(20000))
    else:
        while time.monotonic() < (served + 1 if cause == 'loop' else end):
            yield 0


listener = socket.create_server(('', 8080), backlog=1000)
listener.settimeout(0.25)
recovery = None
awake = stepped = served = time.monotonic()
while True:
    try:
        connection, _ = listener.accept()
        served = time.monotonic()
    except TimeoutError:
        connection = None
    now = time.monotonic()
    if now - awake > 3:
        recovery, stepped = recover(), now
    awake = now
    if recovery and now >= stepped + 1:
        stepped += 1
        print('warning: still recovering', flush=True)
        recovery = None if next(recovery, None) is None else recovery
    if connection:
        status = b'503 Recovering' if random.random() < share and recovery else b'200 OK'
        with connection:
            try:
                connection.recv(4096)
                connection.sendall(b'HTTP/1.1 %s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n' % status)
            except OSError:
                pass
