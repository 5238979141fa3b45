"""A web service that calls each of STORES for each request. After a failed call, it has the bug BUG.

Without STORES, it is a store, whose status is the query of the request."""
import os
import select
import socket
import sys

bug, stores = os.environ.get('BUG'), os.environ.get('STORES', '').split()
failed = set()


def call(store, status=200):
    host, port = store.split(':')
    try:
        with socket.create_connection((host, int(port)), 0.3) as peer:
            peer.send(b'GET /rows?%d HTTP/1.0\r\n\r\n' % status)
            return b' 200 ' in peer.makefile('rb').read()
    except OSError:
        failed.add(store)
        if bug == 'exit':
            sys.exit(f'cannot reach {host}')
        return False


def serve():
    if not failed or bug == 'leak':
        return all([store not in failed and call(store) for store in stores])
    # The remaining bugs hit db1 in a way that depends on the store that was away.
    is_second = stores[1] in failed
    if bug == 'port':
        return call('db1-1:82' if is_second else 'db1-1:81', 500)
    return call(stores[0], 503 if is_second else 500)


listeners = [socket.create_server(('', port)) for port in (82, 81, 80)]
while True:
    with select.select(listeners, [], [])[0][0].accept()[0] as client:
        query = client.recv(4096).partition(b'?')[2]
        status = int(query[:3]) if query else 200 if serve() else 500
        client.send(b'HTTP/1.0 %d -\r\nContent-Length: 0\r\n\r\n' % status)
