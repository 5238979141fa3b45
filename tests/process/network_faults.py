# SPDX-License-Identifier: GPL-3.0-or-later
"""Network faults that select connections. `network_faults.py CASE` runs one function on n2, which then prints "passed".

n1 echoes TCP and UDP on two ports. A round trip takes 2 ms, and the fault starts at 1 s."""
import errno
import select
import socket
import sys
import time

HIT, SPARED = 7000, 7001
N1, N1_IPV6 = '10.0.0.1', 'fd00::a00:1'


def serve():
    """The message "count" returns the number of connections that were reset. "later" is echoed after 6 s."""
    listeners = [socket.create_server(('', port), family=socket.AF_INET6, dualstack_ipv6=True, backlog=200)
                 for port in (HIT, SPARED)]
    datagrams = [socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) for _ in listeners]
    for own, port in zip(datagrams, (HIT, SPARED)):
        own.bind(('', port))
    listeners[1].setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1000)
    streams, resets = [], 0
    while True:
        for own in select.select(listeners + datagrams + streams, [], [])[0]:
            if own in listeners:
                streams.append(own.accept()[0])
            elif own in datagrams:
                data, sender = own.recvfrom(65536)
                time.sleep(6 if data == b'later' else 0)
                own.sendto(data, sender)
            else:
                try:
                    data = own.recv(65536)
                    own.sendall(b'%d' % resets if data == b'count' else data)
                except OSError:
                    data, resets = b'', resets + 1
                if not data:
                    streams.remove(own)
                    own.close()


def sleep_until(second):
    time.sleep(max(0, 10 + second - time.monotonic()))  # the clock starts at 10 s


def tcp(port, source=0, **options):
    own = socket.socket()
    own.bind(('', source))
    own.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 'TCP_KEEPIDLE' in options)
    for name, value in options.items():
        own.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)
    own.connect((N1, port))
    return own


def udp(port):
    own = socket.socket(type=socket.SOCK_DGRAM)
    own.connect((N1, port))
    return own


def readable(sockets, seconds=0.003):
    time.sleep(seconds)
    return select.select(sockets, [], [], 0)[0]


def received(own):
    found = []
    while readable([own], 0):
        found.append(own.recv(65536))
    return found


def echoes(own, size=100):
    """True if the echo takes one round trip."""
    own.send(b'x' * size)
    return bool(readable([own])) and len(own.recv(65536)) == size


def seconds_until_timeout(own):
    start = time.monotonic()
    try:
        own.recv(1)
    except OSError as error:
        assert error.errno == errno.ETIMEDOUT, error
        return time.monotonic() - start
    raise AssertionError('the connection works')


def one_port():
    """The fault delays or drops packets of HIT until 2 s. The client port of a connection does not count."""
    hit, spared = [tcp(HIT), udp(HIT)], [tcp(SPARED, source=HIT - 1), udp(SPARED)]
    sleep_until(1.1)
    for number in range(9):
        for own in hit:
            own.send(b'%d' % number * 1000)
        assert all(echoes(own) for own in spared) and echoes(tcp(SPARED))
    assert not readable(hit, 0)
    sleep_until(2.001)
    hit[0].send(b'9' * 1000)
    sleep_until(9)
    assert b''.join(received(hit[0])) == b''.join(b'%d' % number * 1000 for number in range(10))
    received(hit[1])
    assert all(echoes(own) for own in hit)


def spared_timers():
    """The acknowledgements and keepalive probes of SPARED pass a partition of HIT."""
    hit, spared = (tcp(port, TCP_KEEPIDLE=1, TCP_KEEPINTVL=1, TCP_USER_TIMEOUT=1500) for port in (HIT, SPARED))
    assert seconds_until_timeout(hit) < 4
    assert echoes(spared) and not readable([spared], 5) and echoes(spared)


def late_probe():
    """A connection opens while a delayed keepalive probe of another one is in flight."""
    hit = tcp(HIT, TCP_KEEPIDLE=1)
    sleep_until(1.6)
    spared = tcp(SPARED)
    assert echoes(spared) and not readable([hit, spared], 1) and echoes(spared)


def duplicated_by_link():
    stream, datagrams = tcp(HIT), udp(HIT)
    datagrams.send(b'x')
    assert echoes(stream) and len(received(datagrams)) == 4


def duplicated():
    sockets = [udp(HIT), udp(SPARED)]
    sleep_until(1.1)
    for own in sockets:
        own.send(b'x')
    sleep_until(1.2)
    assert [len(received(own)) for own in sockets] == [2, 1]


def reordered():
    """Every second packet skips a delay. TCP restores the order."""
    stream, datagrams = tcp(HIT), udp(HIT)
    for own in (datagrams, stream):
        sleep_until(1.1 if own is datagrams else 1.4)
        for letter in 'abcd':
            own.send(letter.encode())
    sleep_until(1.9)
    assert b''.join(received(datagrams)) == b'bdac' and b''.join(received(stream)) == b'abcd'


def reset_half():
    hit, spared = [tcp(HIT) for _ in range(100)], [tcp(SPARED) for _ in range(10)]
    sleep_until(1.1)
    broken = readable(hit + spared)
    assert 35 <= len(broken) <= 65 and set(broken) < set(hit), len(broken)
    assert all(echoes(own) for own in hit + spared if own not in broken)
    spared[0].send(b'count')
    assert int(spared[0].recv(10)) == len(broken)
    print('reset', len(broken))


def idle():
    """The firewall has a timeout of 5 s, and watches only HIT."""
    default, limited, spared = tcp(HIT), tcp(HIT, TCP_USER_TIMEOUT=3000), tcp(SPARED)
    busy, kept, late = tcp(HIT), tcp(HIT, TCP_KEEPIDLE=4), tcp(HIT, TCP_KEEPIDLE=8, TCP_KEEPINTVL=1, TCP_KEEPCNT=2)
    sleep_until(5.9)
    assert echoes(busy)
    sleep_until(6.1)
    assert not echoes(default) and not echoes(limited) and echoes(tcp(HIT)) and echoes(spared)
    assert 2.9 < seconds_until_timeout(limited) < 3.1
    assert echoes(busy) and seconds_until_timeout(late) < 2
    assert 920 < seconds_until_timeout(default) < 1050
    assert echoes(kept) and not echoes(busy)


def idle_ended():
    """The firewall is gone at 8 s, so a retransmission passes."""
    own = tcp(HIT)
    sleep_until(7)
    assert not echoes(own) and readable([own], 2) and len(own.recv(1000)) == 100


def idle_kept():
    own = tcp(HIT, TCP_KEEPIDLE=4)
    sleep_until(8)
    assert echoes(own)


def idle_never():
    own = tcp(HIT)
    for second in range(9):
        sleep_until(second)
        assert echoes(own)


def idle_udp():
    """A late response is dropped, and the next request opens the firewall again."""
    own = udp(HIT)
    sleep_until(1.1)
    own.send(b'later')
    assert not readable([own], 7) and echoes(own)


def black_hole():
    """Packets of 1,400 bytes are lost until 2 s. The headers have 52 bytes with TCP, and 28 with UDP."""
    large, parts, small, datagrams = tcp(HIT), tcp(HIT), tcp(HIT), udp(HIT)
    sleep_until(1.1)
    assert not echoes(large, 1348) and not echoes(large, 1) and echoes(small, 1347) and echoes(tcp(HIT))
    assert not echoes(datagrams, 1372) and not echoes(datagrams, 9000) and echoes(datagrams, 1371)
    assert echoes(tcp(HIT, TCP_MAXSEG=1359), 9000) and not echoes(tcp(HIT, TCP_MAXSEG=1360), 9000)
    assert echoes(tcp(SPARED), 9000)  # its listener has set TCP_MAXSEG
    parts.sendmsg([b'x' * 700] * 2)
    sleep_until(1.9)
    assert len(b''.join(received(parts))) < 1400 and not received(large)
    sleep_until(4)
    assert len(b''.join(received(large))) == 1349 and not received(datagrams)


def black_hole_ipv6():
    """The headers have 20 bytes more."""
    stream, datagrams = socket.socket(socket.AF_INET6), socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
    for own, size in ((stream, 1327), (datagrams, 1351)):
        own.connect((N1_IPV6, HIT))
        sleep_until(1.1)
        assert echoes(own, size) and not echoes(own, size + 1)


if socket.gethostname() == 'n1':
    serve()
sleep_until(0.5)
globals()[sys.argv[1]]()
print('passed', flush=True)
time.sleep(9999)
