# SPDX-License-Identifier: GPL-3.0-or-later
"""IPv6 and socket options on the nodes n1, n2 and n3. `ipv6.py CASE` runs one function on each node.

A node prints "passed" after its checks. n1 makes most of them. A fault lasts from 1 s to 2 s."""
import errno
import os
import select
import socket
import struct
import sys
import time
from socket import AF_INET, AF_INET6, IPPROTO_IPV6, SOCK_DGRAM, SOCK_STREAM, SOL_SOCKET

PORT = 7000
UPTIME = 10  # of a node at time 0
GROUP = 'ff15:1:2:3:4:5:6:7'
NODE = socket.gethostname()
N1, N2, N3 = 'fd00::a00:1', 'fd00::a00:2', 'fd00::a00:3'
IPV6_RECVERR, IPV6_MTU, MCAST_JOIN_SOURCE_GROUP, TCP_INQ = 25, 24, 46, 36


def bound(kind, port=0, host='::', only=False):
    own = socket.socket(AF_INET6, kind)
    own.setsockopt(IPPROTO_IPV6, socket.IPV6_V6ONLY, only)
    own.bind((host, port))
    if kind == SOCK_STREAM:
        own.listen()
    return own


def sleep_until(second):
    time.sleep(max(0, UPTIME + second - time.monotonic()))


def error_of(call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        return error.errno
    return 0


def drain(own):
    found = []
    while select.select([own], [], [], 0)[0]:
        found.append(own.recvfrom(70000))
    return found


def connections():
    """A listener of n2 tells each peer both addresses of the connection."""
    listeners = [bound(SOCK_STREAM, PORT), bound(SOCK_STREAM, PORT + 1, only=True), bound(SOCK_STREAM, PORT + 2, '::1'),
                 socket.create_server(('', PORT + 3)), bound(SOCK_STREAM, PORT + 4)]
    listeners[4].setsockopt(SOL_SOCKET, socket.SO_BINDTODEVICE, b'lo')
    while NODE == 'n2':
        peer, address = select.select(listeners, [], [])[0][0].accept()
        peer.send(f'{address[0]} {peer.getsockname()[0]}'.encode())

    def ask(family, host, port):
        own = socket.socket(family)
        return own.connect_ex((host, port)) or own.recv(100).decode()

    sleep_until(0.2)
    mapped = '::ffff:10.0.0.1 ::ffff:10.0.0.2'
    refused = errno.ECONNREFUSED
    assert [ask(AF_INET6, N2, PORT + i) for i in range(5)] == [f'{N1} {N2}'] * 2 + [refused] * 3
    for family, host in (AF_INET, '10.0.0.2'), (AF_INET6, '::ffff:10.0.0.2'):
        replies = [ask(family, host, PORT + i) for i in range(5)]
        assert replies == [mapped, refused, refused, '10.0.0.1 10.0.0.2', refused], replies
    assert socket.socket(AF_INET6).connect_ex(('::1', PORT + 4)) == 0
    sleep_until(1.1)
    assert ask(AF_INET6, N2, PORT) == f'{N1} {N2}' and time.monotonic() > UPTIME + 2  # after the partition


def datagrams():
    """n2 reports the size, the hop limit and the source. The fault limits the bandwidth to 20 bytes per ms."""
    own = bound(SOCK_DGRAM, PORT)
    own.setsockopt(IPPROTO_IPV6, socket.IPV6_RECVHOPLIMIT, 1)
    while NODE == 'n2':
        data, control, _, source = own.recvmsg(70000, 100)
        report = repr((len(data), [item[2][0] for item in control], source[0]))
        own.sendto(report.encode().ljust(len(data)), source)

    def echo(size, host=N2):
        start = time.monotonic()
        own.sendto(bytes(size), (host, PORT))
        return *eval(own.recv(200)), round((time.monotonic() - start) * 1000)

    sleep_until(0.2)
    own.setsockopt(IPPROTO_IPV6, socket.IPV6_UNICAST_HOPS, 9)
    assert echo(65527)[:3] == (65527, [9], N1) and echo(1, '::ffff:10.0.0.2')[:3] == (1, [], '::ffff:10.0.0.1')
    own.setsockopt(IPPROTO_IPV6, socket.IPV6_DONTFRAG, 1)
    assert echo(1452)[0] == 1452 and error_of(echo, 1453) == errno.EMSGSIZE
    sleep_until(1.1)
    assert echo(952)[3] == 52  # with its headers, the reply has 1,000 bytes
    sleep_until(2.1)
    own.setsockopt(IPPROTO_IPV6, IPV6_RECVERR, 1)
    own.sendto(b'x' * 1000, (N2, PORT + 1))
    assert error_of(own.recv, 1) == errno.ECONNREFUSED
    data, control, _, address = own.recvmsg(2000, 200, socket.MSG_ERRQUEUE)
    assert (data, address[:2], control[-1][2][0]) == (b'x' * 500, (N2, PORT + 1), errno.ECONNREFUSED)
    own.connect(('2001:db8::1', PORT))
    assert own.getsockname()[0] == N1 and own.getsockopt(IPPROTO_IPV6, IPV6_MTU) == 1500


def groups():
    """The other nodes answer what n1 sends. n3 accepts the group only from n2, and the fault isolates n2."""
    def storage(host):
        return struct.pack('H6x16s104x', AF_INET6, socket.inet_pton(AF_INET6, host))

    own = bound(SOCK_DGRAM, PORT)
    own.setsockopt(IPPROTO_IPV6, socket.IPV6_RECVPKTINFO, 1)
    if NODE == 'n3':
        for group, source in (GROUP, N2), ('ff35::9', N1):
            own.setsockopt(IPPROTO_IPV6, MCAST_JOIN_SOURCE_GROUP, bytes(8) + storage(group) + storage(source))
    else:
        own.setsockopt(IPPROTO_IPV6, socket.IPV6_JOIN_GROUP, socket.inet_pton(AF_INET6, GROUP) + bytes(4))
    while NODE != 'n1':
        _, control, _, source = own.recvmsg(1, 100)
        own.sendto(control[0][2][:16], source)

    def answers(address):
        own.sendto(b'x', (address, PORT))
        time.sleep(0.05)
        found = drain(own)
        assert all(data in (b'x', socket.inet_pton(AF_INET6, address)) for data, _ in found), found
        return sorted(source[0] for _, source in found)

    sleep_until(0.2)
    assert answers(GROUP) == [N1, N2] and answers('ff15:9:2:3:4:5:6:7') == [] and answers('ff35::9') == [N3]
    assert answers('ff02::1') == [N1, N2, N3] and answers('ff01::1') == [N1]
    with open('/proc/net/igmp6') as table:
        assert [row.split()[2][:8] for row in table if 'eth0' in row] == ['ff020000', 'ff010000', 'ff150001']
    own.setsockopt(IPPROTO_IPV6, socket.IPV6_MULTICAST_LOOP, 0)
    assert answers(GROUP) == [N2]
    sleep_until(1.5)
    assert answers('ff02::1') == [N3]


def interfaces():
    route = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
    route.send(struct.pack('IHHII', 24, 22, 0x301, 1, 0) + bytes([AF_INET6]) + bytes(7))  # dump the addresses
    data = route.recv(4096)
    assert [struct.unpack('16xBB2xI4x16s', data[at:at + 44]) for at in (0, 44)] == [
        (AF_INET6, 128, 1, socket.inet_pton(AF_INET6, '::1')), (AF_INET6, 64, 2, socket.inet_pton(AF_INET6, N1))]
    route = socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)
    route.send(struct.pack('IHHII', 32, 18, 0x301, 2, 0) + bytes(16))  # dump the links
    assert route.recv(4096).count(struct.pack('HH', 4 + 24 * 8, 23)) == 2  # each has IFLA_STATS64
    with open('/proc/net/if_inet6') as table:
        assert table.read().split()[6:] == [socket.inet_pton(AF_INET6, N1).hex(), '02', '40', '00', '80', 'eth0']
    assert [error_of(bound, SOCK_DGRAM, 0, host) for host in (N1, N2)] == [0, errno.EADDRNOTAVAIL]


def options():
    listener = bound(SOCK_STREAM, PORT)
    client = socket.create_connection(('::1', PORT))
    server, _ = listener.accept()
    server.setsockopt(socket.SOL_TCP, TCP_INQ, 1)
    client.send(b'12345')
    assert server.recvmsg(2, 100)[1] == [(socket.SOL_TCP, TCP_INQ, struct.pack('i', 3))]
    one, other = socket.socketpair()
    process, user, group = os.getpid(), os.getuid(), os.getgid()
    claims = [(process, user, group), (process, 0, group), (process + 1, user, group)]
    assert [error_of(one.sendmsg, [b'x'], [(SOL_SOCKET, socket.SCM_CREDENTIALS, struct.pack('iII', *claim))])
            for claim in claims] == [0, errno.EPERM, errno.EPERM]
    assert error_of(socket.socket(socket.AF_UNIX).bind, '//') == errno.EADDRINUSE


def without_effect():
    own = socket.socket()
    own.setsockopt(socket.SOL_TCP, socket.TCP_NODELAY, 1)
    own.setsockopt(socket.SOL_TCP, socket.TCP_CONGESTION, b'reno')


def outside():
    assert socket.socket(AF_INET6).connect_ex(('2001:db8::1', 80)) == errno.ENETUNREACH


def redis(only, expected):
    """Answers the built-in client, if that has the expected address."""
    listener = bound(SOCK_STREAM, 6379, only=only)
    peers = []
    while True:
        for ready in select.select([listener, *peers], [], [])[0]:
            if ready is listener:
                peer, address = listener.accept()
                assert address[0].startswith(expected), address
                peers.append(peer)
            elif not ready.recv(1000):
                peers.remove(ready)
            else:
                ready.send(b'$-1\r\n')


def redis_on_both():
    redis(False, '::ffff:10.128.')


def redis_on_ipv6():
    redis(True, 'fd00::a80:')


globals()[sys.argv[1]]()
print('passed', flush=True)
time.sleep(99)
