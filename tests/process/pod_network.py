"""Servers and clients in pods, for tests/cli/kernel/pod_services.sh and pod_network.sh.

    pod_network.py serve PORT [UNREADY_SECOND]  answers lines over TCP and UDP, and HTTP requests
    pod_network.py respond ADDRESS              answers probes on port 80, as their paths ask
    pod_network.py ROLE                         runs the assertions of that function, and prints "passed"

A server is ready while it listens on PORT + 1, which the first pod stops doing for 18 s.
It outlives SIGTERM, unless QUITS is set.
"""

import errno
import os
import select
import signal
import socket
import struct
import sys
import time
from collections.abc import Callable

DOMAIN = 'default.svc.cluster.local'
TERMINATING: list[str] = []
CLOSED: list[socket.socket] = []
Address = tuple[str, int]


def serve(port: int, unready_s: float) -> None:
    quits = 'QUITS' in os.environ
    signal.signal(signal.SIGTERM, lambda *_: os._exit(0) if quits else TERMINATING.append('terminating'))
    name = socket.gethostname()
    listener = socket.create_server(('', port))
    datagrams = socket.socket(type=socket.SOCK_DGRAM)
    datagrams.bind(('', port))
    ready = socket.create_server(('', port + 1))
    sockets = [listener, datagrams, ready]
    end = time.monotonic() + (unready_s if socket.gethostbyname(name) == '10.0.0.1' else 1e9)
    while True:
        is_ready = not end <= time.monotonic() < end + 18
        if ready in sockets and not is_ready:
            sockets.remove(ready)
            ready.close()
        elif ready not in sockets and is_ready:
            ready = socket.create_server(('', port + 1))
            sockets.append(ready)
        for own in select.select(sockets, [], [], 0.5)[0]:
            if own is ready:
                own.accept()[0].close()
            elif own is listener:
                sockets.append(own.accept()[0])
            elif own is datagrams:
                peer = own.recvfrom(99)[1]
                own.sendto(f'{name} {peer[0]}'.encode(), peer)
            elif not answer(own, name, end + 3):
                sockets.remove(own)
                own.close()


def answer(connection: socket.socket, name: str, removal_s: float) -> bool:
    """The path /once makes the first pod end one connection, when the Service has just removed it."""
    is_removed = time.monotonic() > removal_s
    try:
        request = connection.recv(999)
    except ConnectionResetError:
        return False
    if request.startswith(b'GET'):
        closes = b'Connection: close' in request
        print('served when removed' if is_removed else f'served by {name}', flush=True)
        if b'/once' in request and name == 'web-0' and time.monotonic() > removal_s - 1 and not CLOSED:
            closes = True
            CLOSED.append(connection)
        connection.send(b'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n' + b'Connection: close\r\n' * closes + b'\r\n')
        return not closes
    if request:
        connection.send(' '.join([name, connection.getpeername()[0], *TERMINATING]).encode())
    return bool(request)


def respond(address: str) -> None:
    signal.signal(signal.SIGTERM, lambda *_: sys.exit('terminated'))
    listener = socket.create_server((address, 80), family=socket.AF_INET6 if address else socket.AF_INET)
    bodies = {'/endless': 'x' * 10240, '/stalled': 'x', '/broken': 'x'}
    kept = []
    while True:
        connection = listener.accept()[0]
        path = connection.recv(999).decode().split()[1]
        location = path.partition('?to=')[2]
        status = 302 if location else 200 if path in ('/Up', *bodies) else 500
        connection.sendall(f'HTTP/1.1 {status} -\r\nLocation: {location or "/"}\r\n'
                           f'Content-Length: {99999 * (path in bodies)}\r\n\r\n{bodies.get(path, "")}'.encode())
        kept.append(connection)
        if path == '/broken':
            connection.close()


def connect(to: Address, kind: int = socket.SOCK_STREAM) -> socket.socket:
    connection = socket.socket(type=kind)
    connection.settimeout(0.3)
    connection.connect(to)
    return connection


def ask(connection: socket.socket) -> list[str]:
    """The host name of the server, and the client's address as the server sees it."""
    connection.send(b'?')
    return connection.recv(99).decode().split()


def reached(to: Address, kind: int = socket.SOCK_STREAM) -> set[str]:
    return {ask(connect(to, kind))[0] for _ in range(24)}


def fails(error: type[Exception], call: Callable[[], object]) -> bool:
    try:
        call()
    except error:
        return True
    return False


def wait_for(condition: Callable[[], object]) -> None:
    while not condition():
        time.sleep(0.1)


def addresses(name: str) -> set[str]:
    try:
        return set(socket.gethostbyname_ex(name)[2])
    except socket.gaierror:
        return set()


def srv(name: str) -> set[tuple[str, int]]:
    labels = b''.join(bytes([len(label)]) + label.encode() for label in name.split('.')) + b'\0'
    query = struct.pack('!6H', 1, 0x100, 1, 0, 0, 0) + labels + struct.pack('!2H', 33, 1)
    server = connect(('127.0.0.11', 53), socket.SOCK_DGRAM)
    server.send(query)
    response = server.recv(512)
    rest, records = response[len(query):], set()
    for _ in range(response[7]):
        ttl, size, port = struct.unpack('!6xIH4xH', rest[:18])
        assert ttl == 30
        records.add((rest[19:19 + rest[18]].decode(), port))
        rest = rest[12 + size:]
    return records


def names() -> None:
    own = socket.gethostbyname(socket.gethostname())
    with open('/etc/resolv.conf') as file:
        assert file.read().split('\n') == [f'search {DOMAIN} svc.cluster.local cluster.local extra.test',
                                           'nameserver 127.0.0.11', 'options ndots:5', '']
    assert socket.getfqdn() == f'me.testers.{DOMAIN}' and addresses('legacy') == {'192.0.2.1'}
    for name in 'web', 'WEB.default', 'web.default.svc', f'web.{DOMAIN}', f'web.{DOMAIN}.', 'alias', 'alias.other':
        assert addresses(name) == {'10.247.0.10'}, name
    assert socket.gethostbyname_ex('alias')[0] == f'web.{DOMAIN}'
    assert addresses('peers') == {'10.0.0.1', '10.0.0.2'} and addresses('web-1.peers') == {'10.0.0.2'}
    assert addresses('10-0-0-2.web') == addresses('10-0-0-2.default.pod') == {'10.0.0.2'}
    assert not addresses('web-1') and not addresses('web-1.web') and not addresses('web-7.peers')
    assert not addresses('peers.other') and own in addresses('testers')
    assert socket.gethostbyaddr('10.247.0.10')[0] == f'web.{DOMAIN}'
    assert socket.gethostbyaddr('10.0.0.2')[0].endswith(DOMAIN)
    assert srv(f'_line._tcp.peers.{DOMAIN}') == {('web-0', 7000), ('web-1', 7000)}
    assert srv(f'_line._tcp.web.{DOMAIN}') == {('web', 80)} and not srv(f'_line._udp.web.{DOMAIN}')


def translation() -> None:
    """web-0 turns unready after 8 s, and web-1 is then deleted with a grace period of 4 s. The delay is 1 s."""
    wait_for(lambda: len(addresses('peers')) == 2 and addresses('testers'))
    own = socket.gethostbyname(socket.gethostname())
    names()
    kept = []
    for kind in socket.SOCK_STREAM, socket.SOCK_DGRAM:
        assert reached(('web', 80), kind) == {'web-0', 'web-1'}
        assert len(reached(('sticky', 80), kind)) == 1
        assert fails(ConnectionRefusedError, lambda: ask(connect(('empty', 80), kind)))
        assert fails(TimeoutError, lambda: ask(connect(('web', 81), kind)))
        connection = next(one for one in (connect(('web', 80), kind) for _ in range(99)) if ask(one)[0] == 'web-0')
        assert connection.getpeername() == ('10.247.0.10', 80)
        assert all(ask(connection) == ['web-0', own] for _ in range(8))
        kept.append(connection)
    wait_for(lambda: len(addresses('peers')) == 1)
    assert reached(('web', 80)) == {'web-1'} and addresses('peers') == {'10.0.0.2'}
    assert not addresses('web-0.peers') and len(addresses('everyone')) == 2
    assert [ask(one)[0] for one in kept] == ['web-0', 'web-1']  # only a UDP flow moves
    direct = connect(('web-1.peers', 7000))
    wait_for(lambda: 'terminating' in ask(direct))
    time.sleep(0.7)
    assert addresses('peers') == {'10.0.0.2'}
    time.sleep(0.4)
    assert not addresses('peers') and reached(('web', 80)) == {'web-1'}
    direct.settimeout(None)
    assert not direct.recv(1)
    time.sleep(0.3)
    assert fails(OSError, lambda: connect(('web', 80)))
    wait_for(lambda: addresses('peers'))
    assert addresses('web-1.peers') == {'10.1.0.2'} and reached(('web', 80)) == {'web-1'}
    assert fails(TimeoutError, lambda: connect(('10.0.0.2', 7000)))


def bind(to: Address, kind: int = socket.SOCK_STREAM) -> int:
    try:
        socket.socket(type=kind).bind(to)
    except OSError as error:
        return error.errno or 0
    return 0


def sidecar() -> None:
    """The main container serves port 7000, and a third one port 8000. The pod is then cut off for a while."""
    own = socket.gethostbyname(socket.gethostname())
    assert (socket.gethostname(), own) == ('app-0', '10.0.0.1')
    time.sleep(1.5)
    for kind in socket.SOCK_STREAM, socket.SOCK_DGRAM:
        for port in 7000, 8000:
            assert ask(connect(('127.0.0.1', port), kind)) == ['app-0', '127.0.0.1']
            assert ask(connect((own, port), kind)) == ['app-0', own]
            assert bind(('127.0.0.1', port), kind) == errno.EADDRINUSE
        assert bind(('', 7500), kind) == 0
        assert fails(ConnectionRefusedError, lambda: ask(connect(('127.0.0.1', 7500), kind)))
        assert ask(connect(('app', 80), kind))[0] == 'app-0'
        assert ask(connect(('far', 80), kind)) == ['far-0', own]
    wait_for(lambda: fails(TimeoutError, lambda: connect(('far', 80))))
    assert ask(connect(('127.0.0.1', 7000)))
    wait_for(lambda: not fails(TimeoutError, lambda: connect(('far', 80))))
    before = time.monotonic()
    connect(('far', 80))
    assert 0.04 <= time.monotonic() - before < 0.05  # the link rule of the main group


def visitor() -> None:
    """Another pod, while the init container of `app` still waits for it."""
    for kind in socket.SOCK_STREAM, socket.SOCK_DGRAM:
        assert fails(ConnectionRefusedError, lambda: ask(connect(('10.0.0.1', 7000), kind)))
    assert ask(connect(('10.0.0.1', 8000)))[0] == 'app-0'


def main() -> None:
    if sys.argv[1] == 'serve':
        serve(int(sys.argv[2]), float(sys.argv[3]) if len(sys.argv) > 3 else 1e9)
    if sys.argv[1] == 'respond':
        respond(sys.argv[2])
    {'translation': translation, 'sidecar': sidecar, 'visitor': visitor}[sys.argv[1]]()
    print('passed', flush=True)
    signal.pause()


main()
