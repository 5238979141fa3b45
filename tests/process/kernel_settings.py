# SPDX-License-Identifier: GPL-3.0-or-later
"""`kernel_settings.py CASE` measures the effect of a kernel setting on the node n2, and logs `result=VALUE`.

n1 is a server that closes a connection when its peer has. The topic's faults start at 1 s."""
import errno
import os
import resource
import socket
import sys
import time

SERVER = ('10.0.0.1', 7000)


def serve():
    listener = socket.create_server(SERVER)
    while True:
        with listener.accept()[0] as link:
            while link.recv(100):
                pass


def error_of(call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]
    return 'ok'


def timed(call, *arguments):
    start = time.monotonic()
    return f'{error_of(call, *arguments)},{round(time.monotonic() - start)}s'


def keepalive():
    link = socket.create_connection(SERVER)
    link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    return timed(link.recv, 1)


def retransmission():
    link = socket.create_connection(SERVER)
    time.sleep(2)
    link.send(b'x')
    return timed(link.recv, 1)


def connection():
    time.sleep(2)
    return timed(socket.socket().connect, SERVER)


def connect_briefly():
    with socket.socket() as link:
        link.connect(SERVER)


def count_connections():
    count = 0
    while count < 30 and error_of(connect_briefly) == 'ok':
        count += 1
    return count


def ports():
    first = count_connections()
    time.sleep(2)
    second = count_connections()
    time.sleep(61)
    return f'{first},{second},{count_connections()}'


def restart():
    """The first process changes the port range, and is killed with one open connection and two closed ones."""
    if os.path.exists('started'):
        return count_connections()
    os.mkdir('started')
    os.sync()
    os.system('echo 5000 5009 >/proc/sys/net/ipv4/ip_local_port_range')
    connect_briefly()
    connect_briefly()
    return socket.create_connection(SERVER).recv(1)


def fin_wait():
    """The server is busy with another connection, so it closes none."""
    with socket.create_connection(SERVER):
        first = count_connections()
        time.sleep(6)
        return f'{first},{count_connections()}'


def buffers():
    own = socket.socket(type=socket.SOCK_DGRAM)
    own.bind(('127.0.0.1', 7000))
    for _ in range(100):
        own.sendto(b'x', own.getsockname())
    own.setblocking(False)
    count = 0
    while error_of(own.recv, 1) == 'ok':
        count += 1
    own.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 2**30)
    return f'{count},{own.getsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF)}'


def binding():
    only = socket.socket(socket.AF_INET6).getsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY)
    return f"{error_of(socket.socket().bind, ('', 80))},{only}"


def limits():
    def highest_descriptor():
        files = []
        while error_of(lambda: files.append(os.dup(0))) == 'ok':
            pass
        return files[-1]
    soft = highest_descriptor()
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    return f'{soft},{highest_descriptor()},{resource.getrlimit(resource.RLIMIT_STACK)[0]}'


if socket.gethostname() == 'n1':
    serve()
time.sleep(0.5)
print(f'result={globals()[sys.argv[1]]()};', flush=True)
time.sleep(10**6)
