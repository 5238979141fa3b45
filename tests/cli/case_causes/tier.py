"""A web service that calls NEXT for each request. After a failed call, it has the bug BUG."""
import os
import socket

bug, is_hit = os.environ.get('BUG'), False
address = socket.gethostbyname(os.environ['NEXT']), 80


def call(method):
    try:
        with socket.create_connection(address, 0.4) as peer:
            peer.send(os.environb.get(b'PREFIX', b'') + method + b' /rows HTTP/1.0\r\n\r\n')
            return b' 200 ' in peer.makefile('rb').read()
    except OSError:
        return False


def serve():
    global is_hit
    if is_hit and bug == 'leak':
        return False
    if call(b'PUT' if is_hit and bug == 'verb' else b'GET'):
        return not (is_hit and bug == 'parser')
    if bug == 'crash':
        raise RuntimeError('no <rows>')
    for _ in range(1200 if bug == 'storm' and not is_hit else 0):
        call(b'GET')
    is_hit = True
    return False


listener = socket.create_server(('', 80))
while True:
    with listener.accept()[0] as client:
        client.recv(4096)
        client.send(b'HTTP/1.0 %d -\r\nContent-Length: 0\r\n\r\n' % (200 if serve() else 500))
