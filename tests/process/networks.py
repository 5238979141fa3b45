"""Nodes for tests/cli/kernel/networks.sh. `networks.py CASE` answers on port 80 with its name and the caller's address.

It then runs the case, and prints "passed".
"""

import ctypes
import errno
import fcntl
import socket
import struct
import sys
import threading
import time

SIOCGIFNETMASK = 0x891b
START = time.monotonic()


def serve_tcp(listener):
    while True:
        connection, peer = listener.accept()
        connection.sendall(f'{socket.gethostname()} {peer[0]}'.encode())
        connection.close()


def serve_udp(server):
    while True:
        peer = server.recvfrom(1)[1]
        server.sendto(f'{socket.gethostname()} {peer[0]}'.encode(), peer)


def serve(address):
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind((address, 80))
    threading.Thread(target=serve_udp, args=[server], daemon=True).start()
    threading.Thread(target=serve_tcp, args=[socket.create_server((address, 80))], daemon=True).start()


def resolve(name, family=socket.AF_UNSPEC):
    try:
        return sorted(info[4][0] for info in socket.getaddrinfo(name.encode(), 80, family, socket.SOCK_STREAM))
    except socket.gaierror as error:
        return 'again' if error.errno == socket.EAI_AGAIN else []


def call(host, source=''):
    """The reply over TCP, which must equal that over UDP. None: both time out."""
    replies = []
    for kind in socket.SOCK_STREAM, socket.SOCK_DGRAM:
        with socket.socket(type=kind) as client:
            client.settimeout(0.02)
            client.bind((source, 0))
            try:
                client.connect((host, 80))
                if kind == socket.SOCK_DGRAM:
                    client.send(b'?')
                replies.append(client.recv(99).decode())
            except TimeoutError:
                replies.append(None)
    same(*replies)
    return replies[0]


def broadcast(source, destination='255.255.255.255'):
    names = []
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        client.bind((source, 0))
        client.sendto(b'?', (destination, 80))
        client.settimeout(0.02)
        try:
            while True:
                names.append(client.recv(99).split()[0].decode())
        except TimeoutError:
            return sorted(names)


def interface_addresses():
    class Entry(ctypes.Structure):
        pass
    Entry._fields_ = [('next', ctypes.POINTER(Entry)), ('name', ctypes.c_char_p), ('flags', ctypes.c_uint),
                      ('address', ctypes.POINTER(ctypes.c_char * 8))]
    entry, found = ctypes.POINTER(Entry)(), []
    same(ctypes.CDLL(None).getifaddrs(ctypes.byref(entry)), 0)
    while entry:
        data = entry.contents.address.contents.raw
        if entry.contents.name == b'eth0' and data[0] != socket.AF_PACKET:
            found.append(socket.inet_ntoa(data[4:]) if data[0] == socket.AF_INET else 'IPv6')
        entry = entry.contents.next
    return found


def same(actual, expected):
    assert actual == expected, f'{actual!r} != {expected!r}'


def wait_until(seconds):
    time.sleep(START + seconds - time.monotonic())


def check_own_names():
    same((socket.gethostname(), open('/etc/hostname').read()), ('Web.shop.example', 'Web.shop.example\n'))
    same(open('/etc/hosts').read().splitlines(), [
        '127.0.0.1\tlocalhost', '172.20.0.10\tWeb.shop.example Web', '10.0.0.1\tWeb.shop.example Web',
        '192.0.2.1\tlegacy', '2001:db8::1\tlegacy', '172.20.0.2\tfirst-api'])
    same(interface_addresses(), ['172.20.0.10', '10.0.0.1'])
    same(fcntl.ioctl(socket.socket(), SIOCGIFNETMASK, struct.pack('40s', b'eth0'))[20:24], b'\xff\xff\xff\0')
    try:
        socket.socket().bind(('172.20.0.2', 0))
        same('bound', 'refused')
    except OSError as error:
        same(error.errno, errno.EADDRNOTAVAIL)


def check_other_names():
    for name in 'api', 'API', 'edge', 'api.front':
        same(resolve(name), ['172.20.0.2', '172.20.0.4'])
    same(resolve('api-2'), ['172.20.0.4'])
    same(resolve('worker1'), ['172.20.0.2'])
    same(resolve('My_DB.v2-1'), ['10.0.0.4'])
    same(resolve('database'), ['10.0.0.4'])
    same(resolve('api', socket.AF_INET6), [])
    for name in 'vault', 'hidden', 'plain-1':
        same(resolve(name), [])
    same(socket.gethostbyaddr('172.20.0.4')[0], 'api-2.front')
    same(socket.gethostbyaddr('10.0.0.4')[0], 'My_DB.v2-1.back')


def check_routes():
    same(call('172.20.0.4'), 'worker2 172.20.0.10')
    same(call('database'), 'My_DB.v2-1 10.0.0.1')
    same(call('172.20.0.10'), 'Web.shop.example 172.20.0.10')
    same(call('10.0.0.1'), 'Web.shop.example 10.0.0.1')
    same(call('first-api', source='172.20.0.10'), 'worker1 172.20.0.10')
    for address in '192.168.5.5', '192.168.5.2', '10.0.0.6':  # the second one is the database's
        same(call(address), None)
    same(broadcast(''), ['Web.shop.example', 'worker1', 'worker2'])
    same(broadcast('', '172.20.0.255'), ['Web.shop.example', 'worker1', 'worker2'])
    same(broadcast('10.0.0.1'), ['My_DB.v2-1', 'Web.shop.example'])


def web():
    same(resolve('late'), [])
    wait_until(0.1)
    check_own_names()
    check_other_names()
    check_routes()
    wait_until(1.5)
    same(resolve('late'), ['172.20.0.3'])
    same((resolve('api'), resolve('api-2')), (['172.20.0.2'], []))
    wait_until(2.5)
    same((resolve('api'), resolve('web')), ('again', ['10.0.0.1', '172.20.0.10']))
    wait_until(3.5)
    same(call('api-2'), 'worker2 172.20.0.10')
    print('passed')


def database():
    wait_until(0.1)
    same(call('web.shop.example'), 'Web.shop.example 10.0.0.4')
    same(call('hidden'), 'My_DB.v2-1 192.168.5.2')
    same(call('vault'), 'vault-1 192.168.5.2')
    same((resolve('api'), call('172.20.0.10')), ([], None))


serve(sys.argv[2] if len(sys.argv) > 2 else '')
{'web': web, 'database': database, 'idle': int}[sys.argv[1]]()
time.sleep(99)
