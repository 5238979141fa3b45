"""virtual_addresses.py CASE: n1 is a client, and n2 and n3 may hold the address. A fault lasts from 1 s to 2 s."""
import os
import socket
import struct
import sys
import threading
import time
from socket import AF_INET, AF_PACKET, SOCK_DGRAM, SOCK_RAW

from addresses import ACK, ARP, DELADDR, NEWADDR, arp, attribute, change, echo, listed, request, result

VIRTUAL, PORT, GETROUTE = '10.0.0.100', 80, 26
NODE = socket.gethostname()
START = time.monotonic()


def at(seconds: float) -> None:
    time.sleep(max(0, START + seconds - time.monotonic()))


def ask(sender: str, target: str) -> socket.socket:
    link = socket.socket(AF_PACKET, SOCK_DGRAM)
    link.bind(('eth0', ARP))
    link.sendto(arp(link, sender, target), ('eth0', ARP, 0, 0, b'\xff' * 6))
    return link


def serve() -> None:
    """Sends the node's name on each connection, and again after 1.2 s."""
    def greet(connection: socket.socket) -> None:
        for pause in 1.2, 100:
            result(connection.send, NODE.encode())
            time.sleep(pause)

    listener = socket.create_server(('', PORT))
    while True:
        threading.Thread(target=greet, args=(listener.accept()[0],), daemon=True).start()


def connect() -> socket.socket:
    return socket.create_connection((VIRTUAL, PORT), timeout=90)


def ping(address: str) -> bool:
    with socket.socket(AF_INET, SOCK_DGRAM, socket.IPPROTO_ICMP) as one:
        one.sendto(echo(), (address, 0))
        time.sleep(0.1)
        return result(one.recv, 99, socket.MSG_DONTWAIT) != 'EAGAIN'


def hold(*, deletes: bool = False, takes_over: bool = False, announces: bool = False) -> None:
    """n2 has the address first. It moves at 1.2 s."""
    if NODE == 'n1':
        at(0.5)
        return
    threading.Thread(target=serve, daemon=True).start()
    if NODE == 'n2':
        change(NEWADDR, VIRTUAL)
    at(1)
    own = connect() if NODE == 'n2' and deletes and announces else None
    at(1.2)
    if NODE == 'n2' and deletes:
        change(DELADDR, VIRTUAL)
    if own:  # a connection within n2 now leads to n3 too
        at(1.5)
        assert own.recv(2) == b'n2' and own.send(b'?') and result(own.recv, 2) == 'ECONNRESET'
        print('reset', flush=True)
    if NODE == 'n3' and takes_over:
        change(NEWADDR, VIRTUAL)
    if NODE == 'n3' and announces:
        ask(VIRTUAL, VIRTUAL)
    at(1000)


def moved(deletes: bool = True) -> None:
    hold(deletes=deletes, takes_over=True, announces=True)
    old = connect()
    assert old.recv(2) == b'n2'
    announcement, sender = socket.socket(AF_PACKET, SOCK_DGRAM, socket.htons(ARP)).recvfrom(99)
    assert announcement.endswith(socket.inet_aton(VIRTUAL)) and sender[2] == socket.PACKET_BROADCAST
    at(1.5)
    assert connect().recv(2) == b'n3'
    at(1.8)
    old.setblocking(False)
    assert result(old.recv, 2) == 'EAGAIN'
    old.send(b'?')
    at(1.9)
    assert result(old.recv, 2) == 'ECONNRESET'


def isolated() -> None:
    moved(deletes=False)


def unannounced() -> None:
    hold(deletes=True, takes_over=True)
    assert ping(VIRTUAL)
    at(1.5)
    while not ping(VIRTUAL):
        time.sleep(1)
    assert 15 + 8 < time.monotonic() - START < 45 + 8 + 3
    assert connect().recv(2) == b'n3'


def shared() -> None:
    hold(takes_over=True)
    assert connect().recv(2) == b'n2'
    at(60)
    assert connect().recv(2) == b'n2'
    link = ask('10.0.0.1', VIRTUAL)
    assert {link.recvfrom(99)[1][4][-1] for _ in range(2)} == {2, 3}


def vacant() -> None:
    hold(deletes=True)
    at(1.5)
    assert result(connect) == 'EHOSTUNREACH' and round(time.monotonic() - START, 1) == 4.5


def early() -> None:
    """The client starts before any node has had the address."""
    if NODE == 'n1':
        assert result(connect) == 'EHOSTUNREACH' and round(time.monotonic() - START, 1) == 3
        assert connect().recv(2) == b'n2'
    elif NODE == 'n2':
        at(4.5)
        change(NEWADDR, VIRTUAL)
        serve()


def flushed() -> None:
    hold(deletes=True, takes_over=True)
    assert ping(VIRTUAL)
    at(1.5)
    assert not ping(VIRTUAL)
    assert os.popen('/usr/sbin/ip neighbor').read().split()[:5:4] == [VIRTUAL, '02:00:0a:00:00:02']
    assert os.system('/usr/sbin/ip neighbor flush all') == 0
    assert connect().recv(2) == b'n3' and time.monotonic() - START < 2
    assert os.system(f'/usr/sbin/ip neighbor delete {VIRTUAL} dev eth0') == 0
    assert os.popen('/usr/sbin/ip neighbor').read() == ''


def queued() -> None:
    """A datagram waits up to 3 s for a holder."""
    own = socket.socket(AF_INET, SOCK_DGRAM)
    own.bind(('', PORT))
    if NODE == 'n1':
        for seconds, data in (0.5, b'lost'), (4, b'kept'):
            at(seconds)
            own.sendto(data, (VIRTUAL, PORT))
    elif NODE == 'n2':
        change(NEWADDR, VIRTUAL)
        change(DELADDR, VIRTUAL)
        at(5.5)
        change(NEWADDR, VIRTUAL)
        assert own.recv(9) == b'kept' and round(time.monotonic() - START, 1) == 6
        print('received', flush=True)


def handed_on() -> None:
    """A node hears an announcement while it holds the address itself."""
    hold(takes_over=True, announces=True)
    assert connect().recv(2) == b'n2'
    change(NEWADDR, VIRTUAL)
    at(1.5)
    change(DELADDR, VIRTUAL)
    assert connect().recv(2) == b'n3'
    destination = attribute(1, socket.inet_aton(VIRTUAL))
    error, (route,) = request(GETROUTE, ACK, struct.pack('BB10x', AF_INET, 32) + destination)
    assert error == 0 and route.endswith(socket.inet_aton('10.0.0.1'))


def unreachable() -> None:
    hold()
    at(1.4)
    assert not ping('10.0.0.2') and ping('10.0.0.3')
    assert connect().recv(2) == b'n2' and time.monotonic() - START > 2


def restarted(survives: bool) -> None:
    if NODE == 'n2' and os.path.exists('/squall-node/started'):
        assert (VIRTUAL in [entry[0] for entry in listed()]) == survives
        print('restarted', flush=True)
        serve()
    os.mkdir('/squall-node/started')
    os.sync()
    hold()
    at(1.5)
    assert ping(VIRTUAL) == survives
    at(3)
    assert ping(VIRTUAL) == survives and ping('10.0.0.2')


def killed() -> None:
    restarted(True)


def powered_off() -> None:
    restarted(False)


def unsupported() -> None:
    assert change(NEWADDR, '10.0.0.2', 32) != 0 and change(DELADDR, '10.0.0.1') != 0
    assert result(socket.socket, AF_INET, SOCK_RAW, socket.IPPROTO_TCP) == 'EPROTONOSUPPORT'
    assert result(socket.socket, AF_PACKET, SOCK_RAW, socket.htons(3)) == 'EPROTONOSUPPORT'
    timestamp_request = struct.pack('B19x', 13)
    raw = socket.socket(AF_INET, SOCK_RAW, socket.IPPROTO_ICMP)
    assert result(raw.sendto, timestamp_request, ('10.0.0.2', 0)) in ('EOPNOTSUPP', 'ENOTSUP')


if NODE == 'n1' or sys.argv[1] != 'unsupported':
    globals()[sys.argv[1]]()
print('passed', flush=True)
at(1000)
