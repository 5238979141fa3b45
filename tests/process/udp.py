# SPDX-License-Identifier: GPL-3.0-or-later
"""UDP between the nodes n1, n2 and n3. `udp.py CASE` runs one function on each node.

A node prints "passed" after its checks. n1 makes most of them. A fault lasts from 1 s to 2 s."""
import errno
import select
import socket
import struct
import sys
import time

PORT = 7000
GROUP = '239.1.2.3'
IP_PKTINFO, IP_MTU_DISCOVER, IP_RECVERR, IP_MTU, SO_TIMESTAMPNS, PMTUDISC_DO = 8, 10, 11, 14, 35, 2
NODE = socket.gethostname()
N1, N2, N3 = '10.0.0.1', '10.0.0.2', '10.0.0.3'


def udp(port=None):
    own = socket.socket(type=socket.SOCK_DGRAM)
    if port is not None:
        own.bind(('', port))
    return own


def sleep_until(second):
    time.sleep(max(0, 10 + second - time.monotonic()))  # the clock starts at 10 s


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


def stream(size=100):
    """n2 sends datagram I at I * 100 ms + 50 ms. Returns the numbers and the delays in ms that n1 sees."""
    own = udp(PORT)
    own.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    for number in range(30 if NODE == 'n2' else 0):
        sleep_until(number / 10 + 0.05)
        own.sendto(struct.pack('qq', number, time.time_ns()).ljust(size), (N1, PORT))
    sleep_until(4)
    numbers, delays = [], {}
    while select.select([own], [], [], 0)[0]:
        data, control, _, _ = own.recvmsg(16, 100)
        number, sent = struct.unpack('qq', data)
        seconds, nanoseconds = struct.unpack('qq', control[0][2])
        numbers.append(number)
        delays[number] = (seconds * 10**9 + nanoseconds - sent) // 10**6
    if NODE != 'n1':
        time.sleep(99)
    return numbers, delays


def dropped():
    numbers, delays = stream()
    assert numbers == [*range(10), *range(20, 30)] and set(delays.values()) == {1}, (numbers, delays)


def duplicated():
    numbers, _ = stream()
    assert numbers == sorted([*range(30), *range(10, 20)]), numbers


def delayed():
    numbers, delays = stream()
    assert [delays[n] for n in numbers] == [1] * 10 + [41] * 10 + [1] * 10, delays


def clogged():
    numbers, delays = stream()
    assert numbers == [*range(30)] and 950 <= delays[10] <= 951 and delays[20] == 1, delays


def narrowed():
    """With its headers, a datagram has 1,000 bytes."""
    numbers, delays = stream(972)
    assert [delays[n] for n in numbers] == [1] * 10 + [51] * 10 + [1] * 10, delays


def paused():
    numbers, delays = stream()
    assert numbers == [*range(30)] and set(delays.values()) == {1}, delays


def probe(address, port):
    """The error that a connected socket gets for one datagram."""
    own = udp()
    own.connect((address, port))
    own.send(b'x')
    own.settimeout(0.1)
    return error_of(own.recv, 1)


def killed(error=errno.ECONNREFUSED):
    listener = udp(PORT)
    sleep_until(0.5)
    if NODE == 'n1':
        assert probe(N2, PORT) is None and probe(N2, PORT + 1) == errno.ECONNREFUSED
        sleep_until(1.5)
        assert probe(N2, PORT) == error
    return listener


def powered_off():
    return killed(None)


def errors():
    own = udp()
    sleep_until(0.5)
    if NODE != 'n1':
        return
    own.sendto(b'lost', (N2, PORT))
    assert select.select([own], [], [], 0.1)[0] == []
    own.setsockopt(socket.SOL_IP, IP_RECVERR, 1)
    own.sendto(bytes(1000), (N2, PORT))
    poller = select.epoll()
    poller.register(own, select.EPOLLIN | select.EPOLLET)
    assert poller.poll(1) == [(own.fileno(), select.EPOLLERR)]
    data, control, _, address = own.recvmsg(2000, 100, socket.MSG_ERRQUEUE)
    assert (len(data), address, control[0][2][0]) == (520, (N2, PORT), errno.ECONNREFUSED)
    own.connect(('192.0.2.1', PORT))
    assert own.getsockname()[0] == N1 and own.getsockopt(socket.SOL_IP, IP_MTU) == 1500
    own.setsockopt(socket.SOL_IP, IP_MTU_DISCOVER, PMTUDISC_DO)
    assert [error_of(own.sendto, bytes(size), (N2, PORT)) for size in (1473, 1472)] == [errno.EMSGSIZE, 0]
    local = udp()
    local.bind(('127.0.0.1', 0))
    assert error_of(local.sendto, b'x', (N2, PORT)) == errno.EINVAL


def buffers():
    own, large = udp(PORT), udp(PORT + 1)
    own.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    for option in socket.SO_RCVBUF, socket.SO_SNDBUF:  # corosync does not work with less
        large.setsockopt(socket.SOL_SOCKET, option, 1 << 30)
        assert large.getsockopt(socket.SOL_SOCKET, option) == 8 << 20
    payload = bytes(range(256)) * 256
    for second in (0.2, 0.6):
        sleep_until(second)
        for number in range(50 if NODE == 'n2' else 0):
            own.sendto(bytes([number]), (N1, PORT))
        if NODE == 'n2':
            large.sendto(payload[:65507], (N1, PORT + 1))
        sleep_until(second + 0.2)
        if NODE == 'n1':
            assert drain(own) == [(bytes([number]), (N2, PORT)) for number in range(10)]
            assert drain(large) == [(payload[:65507], (N2, PORT + 1))]


def groups():
    """The other nodes answer what n1 sends. n3 has not joined the group, and the fault isolates n2."""
    own = udp(PORT)
    own.setsockopt(socket.SOL_IP, IP_PKTINFO, 1)
    if NODE != 'n3':
        own.setsockopt(socket.SOL_IP, socket.IP_ADD_MEMBERSHIP, socket.inet_aton(GROUP) + bytes(4))
    while NODE != 'n1':
        _, control, _, source = own.recvmsg(1, 100)
        own.sendto(control[0][2][8:], source)

    def answers(address):
        own.sendto(b'x', (address, PORT))
        time.sleep(0.05)
        found = drain(own)
        assert all(data in (b'x', socket.inet_aton(address)) for data, _ in found), found
        return sorted(source for _, (source, _) in found)

    sleep_until(0.2)
    assert error_of(answers, '255.255.255.255') == errno.EACCES
    own.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
    assert answers('255.255.255.255') == answers('10.255.255.255') == [N1, N2, N3]
    assert answers(GROUP) == [N1, N2] and answers('239.9.9.9') == []
    own.setsockopt(socket.SOL_IP, socket.IP_MULTICAST_LOOP, 0)
    assert answers(GROUP) == [N2]
    own.setsockopt(socket.SOL_IP, socket.IP_MULTICAST_TTL, 0)
    assert answers(GROUP) == []
    sleep_until(1.5)
    assert answers('10.255.255.255') == [N1, N3]


def shared():
    """SO_REUSEPORT spreads the sources over the sockets, and keeps each source on one."""
    sockets = [udp(), udp()]
    for own in sockets:
        own.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        own.bind(('', PORT))
    for sender in [udp() for _ in range(20)] * 2:
        sender.sendto(b'', ('127.0.0.1', PORT))
    first, second = (set(drain(own)) for own in sockets)
    assert first and second and not first & second and len(first | second) == 20


def outside():
    assert error_of(udp().sendto, b'x', ('192.0.2.1', 8125)) == errno.ENETUNREACH


def unsupported():
    assert error_of(udp().sendto, b'x', socket.MSG_MORE, (N1, PORT)) == errno.EOPNOTSUPP
    assert error_of(udp().setsockopt, socket.SOL_UDP, 1, 1) == errno.ENOPROTOOPT


kept = globals()[sys.argv[1]]()
print('passed', flush=True)
time.sleep(99)
