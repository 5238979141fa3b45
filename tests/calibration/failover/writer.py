# SPDX-License-Identifier: GPL-3.0-or-later
"""The client of the failover trials. The real and the simulated cluster both run this program.

It sends one write at a time, waits 20 ms after each, and prints each outcome with the time.
After an error or a timeout of 100 ms, it reconnects through the next server or Sentinel.

    writer.py etcd|redis|zookeeper
"""
import itertools
import socket
import struct
import sys
import time

INTERVAL_S = 0.02
TIMEOUT_S = 0.1
PUT = b'{"key":"aw==","value":"dg=="}'


def connect(host, port):
    return socket.create_connection((host.encode(), port), TIMEOUT_S)


def exchange(connection, request, is_complete):
    connection.sendall(request)
    response = b''
    while not is_complete(response):
        data = connection.recv(4096)
        if not data:
            raise ConnectionError('closed')
        response += data
    return response


def connect_etcd(number):
    return connect(f'etcd-{number}', 2379)


def write_etcd(connection):
    request = b'POST /v3/kv/put HTTP/1.1\r\nHost: etcd\r\nContent-Length: %d\r\n\r\n' % len(PUT) + PUT
    response = exchange(connection, request, lambda text: text.endswith((b'}', b'\r\n0\r\n\r\n')))
    return response.startswith(b'HTTP/1.1 200')


def connect_redis(number):
    with connect(f'sentinel-{number}', 26379) as sentinel:
        response = exchange(sentinel, b'SENTINEL get-master-addr-by-name main\r\n',
                            lambda text: text.count(b'\r\n') == 5)
    _, _, host, _, port = response.decode().split()
    return connect(host, int(port))


def write_redis(connection):
    return exchange(connection, b'SET k v\r\n', lambda text: text.endswith(b'\r\n')) == b'+OK\r\n'


def exchange_zookeeper(connection: socket.socket, body: bytes) -> bytes:
    """Each message starts with its length."""
    return exchange(connection, struct.pack('>i', len(body)) + body,
                    lambda text: len(text) >= 4 + int.from_bytes(text[:4], 'big'))[4:]


def connect_zookeeper(number: int) -> socket.socket:
    """Opens a new session with a timeout of 10 s."""
    connection = connect(f'zookeeper-{number}', 2181)
    try:
        exchange_zookeeper(connection, struct.pack('>iqiqi16s', 0, 0, 10000, 0, 16, b''))
    except OSError:
        connection.close()
        raise
    return connection


def write_zookeeper(connection: socket.socket) -> bool:
    """Sends setData (5) for any version of the root node. The response has an ID, a zxid and an error code."""
    response = exchange_zookeeper(connection, struct.pack('>iii1si1si', 1, 5, 1, b'/', 1, b'v', -1))
    return struct.unpack_from('>iqi', response)[2] == 0


def main():
    systems = {'etcd': (connect_etcd, write_etcd), 'redis': (connect_redis, write_redis),
               'zookeeper': (connect_zookeeper, write_zookeeper)}
    reconnect, write = systems[sys.argv[1]]
    for number in itertools.cycle((1, 2, 3)):
        try:
            with reconnect(number) as connection:
                while write(connection):
                    print(f'write ok {time.monotonic():.4f}', flush=True)
                    time.sleep(INTERVAL_S)
        except OSError:
            pass
        print(f'write failed {time.monotonic():.4f}', flush=True)
        time.sleep(INTERVAL_S)


if __name__ == '__main__':
    main()
