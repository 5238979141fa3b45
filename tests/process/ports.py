# SPDX-License-Identifier: GPL-3.0-or-later
"""`ports.py linux|squall SEQUENCES` prints how the kernel treats its settings, ports and TIME_WAIT.

Both kernels must print the same. On Linux, it needs a new network namespace. A random sequence has a single ephemeral
port, because Linux chooses among several at random."""
import errno
import fcntl
import os
import random
import socket
import struct
import sys
import time

SIOCGIFFLAGS, SIOCSIFFLAGS, IFF_UP, IP_BIND_ADDRESS_NO_PORT = 0x8913, 0x8914, 1, 24
FIN_WAIT1, LAST_ACK = '04', '09'


def show(*words):
    print('@', *words)


def outcome(call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]
    return 'ok'


def write(name, text):
    file = os.open(f'/proc/sys/net/{name}', os.O_WRONLY)
    try:
        os.write(file, f'{text}\n'.encode())
    finally:
        os.close(file)


def read(name):
    with open(f'/proc/sys/net/{name}', encoding='ascii') as file:
        return file.read()


def start_loopback():
    with socket.socket() as own:
        flags = struct.unpack_from('16sH', fcntl.ioctl(own, SIOCGIFFLAGS, struct.pack('40s', b'lo')))[1]
        assert not flags & IFF_UP, 'the network namespace is not new'
        fcntl.ioctl(own, SIOCSIFFLAGS, struct.pack('16sH22x', b'lo', flags | IFF_UP))


def rows(ports):
    """The connections of these local ports, once all FINs are acknowledged."""
    while True:
        with open('/proc/net/tcp', encoding='ascii') as file:
            found = [line.split()[1:4] for line in file][1:]
        if not any(row[2] in (FIN_WAIT1, LAST_ACK) for row in found):
            return sorted(' '.join(row) for row in found if int(row[0][-4:], 16) in ports)
        time.sleep(0.001)


def new_client(mode, port=0):
    own = socket.socket()
    own.setsockopt(socket.SOL_IP, IP_BIND_ADDRESS_NO_PORT, mode.startswith('no-port'))
    own.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, mode == 'reuse')
    if mode != 'plain':
        own.bind(('127.0.0.2' if mode.endswith('other') else '127.0.0.1', port if mode in ('fixed', 'reuse') else 0))
    return own


def connect(listener, mode, port=0):
    client = new_client(mode, port)
    client.connect(listener.getsockname())
    return client, listener.accept()[0]


def reset(own):
    own.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
    own.close()


def end(client, server, how):
    """Returns the server if it stays open."""
    if how == 'server-first':
        server.shutdown(socket.SHUT_WR)
        client.recv(1)
    if how == 'unread':
        server.send(b'x')
        client.recv(1, socket.MSG_PEEK)
    (reset if how == 'linger' else socket.socket.close)(client)
    outcome(server.recv, 1)
    server.setsockopt(socket.SOL_TCP, socket.TCP_QUICKACK, 1)
    if how == 'half':
        return server
    if how == 'late-data':
        server.send(b'x')
    (reset if how == 'late-reset' else socket.socket.close)(server)
    return None


def sequence(seed):
    chance = random.Random(seed)
    port = 20000 + seed
    write('ipv4/ip_local_port_range', f'{port} {port}')
    listeners = [socket.create_server((host, 10000 + seed)) for host in ('127.0.0.1', '127.0.0.3', '127.0.0.4')]
    # No sequence binds a port that connect(2) has chosen, because versions of Linux differ in when it is chosen again.
    modes = chance.choice([['plain', 'no-port', 'no-port-other'], ['plain', 'bound'], ['bound', 'bound-other'],
                           ['fixed', 'reuse']])
    endings = ['client-first', 'client-first', 'server-first', 'linger', 'unread', 'half', 'late-data', 'late-reset']
    pairs, halves = [], []
    for _ in range(10):
        if pairs and chance.random() < 0.5:
            action = chance.choice(endings)
            halves.append(end(*pairs.pop(chance.randrange(len(pairs))), action))
        else:
            mode = chance.choice(modes)
            listener = chance.choice(listeners)
            action = f'{mode} {outcome(lambda: pairs.append(connect(listener, mode, port)))}'
        show(seed, action, rows([port]))
    for own in [*listeners, *filter(None, halves), *(own for pair in pairs for own in pair)]:
        reset(own)


def exhaust(listener, mode='plain'):
    """Makes up to 30 short connections. Returns their ports, and the error that has ended them."""
    ports = []

    def repeat():
        while len(ports) < 30:
            client, server = connect(listener, mode)
            ports.append(client.getsockname()[1])
            end(client, server, 'client-first')
    return outcome(repeat), sorted(ports)


def exhaustion():
    first, second = (socket.create_server(('127.0.0.1', port)) for port in (7000, 7001))
    write('ipv4/ip_local_port_range', '40000 40009')
    write('ipv4/ip_local_reserved_ports', '40002,40004-40006')
    show('first peer', exhaust(first), 'second peer', exhaust(second, 'no-port'), 'bound', exhaust(second, 'bound'))
    write('ipv4/ip_local_port_range', '41000 41001')
    show('bound', exhaust(first, 'bound'), 'then', exhaust(second), exhaust(second, 'bound-other'))
    write('ipv4/ip_local_port_range', '40000 40000')
    time.sleep(1.1)
    for reuse, listener in ((0, first), (1, first), (2, second)):
        write('ipv4/tcp_tw_reuse', reuse)
        show('reuse', reuse, outcome(connect, listener, 'plain'))
    write('ipv4/tcp_tw_reuse', 0)
    write('ipv4/ip_local_port_range', '42000 42001')
    write('ipv4/tcp_max_tw_buckets', 0)
    show('no buckets', exhaust(first)[0], rows([42000, 42001]))


def syntax():
    for name, texts in {
            'core/somaxconn': [' 0x10 ', '010', '-1', '12x', '09', '2147483648', 'many'],
            'ipv4/tcp_rmem': ['5000 6000\t7000', '5001', '0 9000 9000'],
            'ipv4/tcp_syn_retries': ['0', '128', '127'],
            'ipv4/ip_local_port_range': ['3000 2000', '2000 65536', '2000', '0 9', '2000,3000', '2000  3000'],
            'ipv4/ip_unprivileged_port_start': ['0', '2001', '2000'],
            'ipv4/ip_local_reserved_ports': ['9,3-5,6,65535', '5-3', '1,,2', '65536', '7,8', '']}.items():
        for text in texts:
            show(name, repr(text), outcome(write, name, text), repr(read(name)))


def options():
    early = socket.socket()
    for name, option in (('keepalive_time', socket.TCP_KEEPIDLE), ('keepalive_intvl', socket.TCP_KEEPINTVL),
                         ('keepalive_probes', socket.TCP_KEEPCNT), ('syn_retries', socket.TCP_SYNCNT)):
        write(f'ipv4/tcp_{name}', 3)
        default = early.getsockopt(socket.SOL_TCP, option)
        early.setsockopt(socket.SOL_TCP, option, 4)
        show(name, default, early.getsockopt(socket.SOL_TCP, option))
    write('core/somaxconn', 7)
    with socket.create_server(('127.0.0.1', 7002), backlog=100) as own:
        show('backlog', struct.unpack_from('I', own.getsockopt(socket.SOL_TCP, socket.TCP_INFO, 32), 28))
    for value in (1, 0):
        write('ipv4/ip_nonlocal_bind', value)
        show('nonlocal', outcome(socket.socket().bind, ('192.0.2.1', 7003)))
    with socket.socket(type=socket.SOCK_DGRAM) as own:
        own.setsockopt(socket.SOL_IP, IP_BIND_ADDRESS_NO_PORT, 1)
        own.bind(('127.0.0.2', 0))
        show('UDP', own.getsockname(), outcome(own.connect, ('127.0.0.1', 7)), own.getsockname()[1] // 2)


def main():
    if sys.argv[1] == 'linux':
        start_loopback()
    write('ipv4/tcp_tw_reuse', 0)
    for seed in range(int(sys.argv[2])):
        sequence(seed)
    exhaustion()
    options()
    syntax()
    show('end')


main()
