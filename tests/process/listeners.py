# SPDX-License-Identifier: GPL-3.0-or-later
"""The server n2 and the client n1 test handshakes, ports and counters. n1 loses power from 20 s to 21 s."""
import os
import socket
import time
from socket import MSG_DONTWAIT, SOL_TCP

from addresses import result

SERVER = '10.0.0.2'
START = time.monotonic()


def at(seconds):
    time.sleep(max(0, START + seconds - time.monotonic()))


def counter(file, group, name):
    with open(f'/proc/net/{file}', encoding='ascii') as lines:
        names, values = [line.split() for line in lines if line.startswith(f'{group}:')]
    return int(values[names.index(name)])


def rows(file):
    with open(f'/proc/net/{file}', encoding='ascii') as lines:
        return [line.split() for line in lines][1:]


def configure(name, text):
    with open(f'/proc/sys/net/ipv4/{name}', 'w', encoding='ascii') as file:
        file.write(text)


def connect(port, source=0):
    return socket.create_connection((SERVER, port), source_address=('', source) if source else None)


def accept_deferred():
    """An idle client is accepted after the timeout, and one with data immediately."""
    listener = socket.create_server(('', 1))
    listener.setsockopt(SOL_TCP, socket.TCP_DEFER_ACCEPT, 2)
    assert listener.getsockopt(SOL_TCP, socket.TCP_DEFER_ACCEPT) == 3
    assert listener.accept()[0].recv(1, MSG_DONTWAIT) == b'x' and round(time.monotonic() - START) == 1
    assert listener.accept() and round(time.monotonic() - START) == 4
    with socket.create_connection(('127.0.0.1', 1)) as local:
        local.send(b'y')
        assert listener.accept()[0].recv(1) == b'y' and round(time.monotonic() - START) == 4


def server():
    accept_deferred()
    small = socket.create_server(('', 2), backlog=1)
    large, returning = (socket.create_server(('', port)) for port in (3, 4))
    receiver = socket.socket(type=socket.SOCK_DGRAM)
    receiver.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1)
    receiver.bind(('', 5))
    at(6)
    assert counter('netstat', 'TcpExt', 'ListenOverflows') == 4
    assert counter('snmp', 'Udp', 'RcvbufErrors') == int(rows('udp')[0][-1]) == 7
    served = [small.accept()[0] for _ in range(3)]
    assert served[2].recv(1) == b'x'
    at(15)
    small.setblocking(False)
    assert result(small.accept) == 'EAGAIN', 'a listener has remembered a SYN cookie'
    bound, ephemeral, _, _ = (returning.accept()[0] for _ in range(4))
    assert result(bound.recv, 1, MSG_DONTWAIT) == 'ECONNRESET'
    assert result(ephemeral.recv, 1, MSG_DONTWAIT) == 'EAGAIN'
    large.close()


def await_fins():
    """The server closes nothing, so each port stays in FIN_WAIT2 for the time of its socket."""
    for seconds in 0, 4, 2, -1, 3:
        with connect(3) as link:
            link.setsockopt(SOL_TCP, socket.TCP_LINGER2, seconds)
    time.sleep(1.5)
    for left in 4, 3, 2, 1:
        assert sum(row[3] == '05' and row[2].endswith(':0003') for row in rows('tcp')) == left
        with open('/proc/net/sockstat', encoding='ascii') as file:
            assert f' tw {left} ' in file.read()
        time.sleep(1)


def client():
    at(1)
    idle, talking = connect(1), connect(1)
    talking.send(b'x')
    at(5)
    idle.close()
    talking.close()
    burst = [socket.socket() for _ in range(6)]
    for link in burst:
        link.setblocking(False)
        link.connect_ex((SERVER, 2))
    for _ in range(10):
        socket.socket(type=socket.SOCK_DGRAM).sendto(b'x', (SERVER, 5))
    at(7)
    burst[-1].send(b'x')
    await_fins()
    stuck = connect(3)
    stuck.setblocking(False)
    while result(stuck.send, bytes(65536)) != 'EAGAIN':
        time.sleep(0.01)
    assert any(int(row[4][:8], 16) > 10000 for row in rows('tcp'))
    configure('ip_nonlocal_bind', '1')
    assert result(socket.create_connection, (SERVER, 3), 5, ('10.0.0.100', 0)) == 'ENETUNREACH'
    return burst


def return_with_the_same_ports():
    configure('ip_local_port_range', '7000 7000')
    return connect(4, 6000), connect(4)


if socket.gethostname() == 'n2':
    server()
elif os.path.exists('started'):
    kept = return_with_the_same_ports()
else:
    os.mkdir('started')
    os.sync()
    kept = client(), return_with_the_same_ports()
    print('ready', flush=True)
print('passed', flush=True)
at(1000)
