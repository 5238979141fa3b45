"""addresses.py SEQUENCES: random address requests and raw packets, whose output is the same on Linux and under squall.

The machine needs `lo` and an `eth0` with index 2, 10.0.0.1/8 and fd00::a00:1.
virtual_addresses.py imports the helpers."""
import ctypes
import errno
import random
import socket
import struct
import sys
from socket import AF_INET, AF_INET6, AF_PACKET, SOCK_DGRAM, SOCK_RAW, SOL_IP, inet_aton
from typing import Any, Callable, Iterator

NEWADDR, DELADDR, GETADDR, GETLINK = 20, 21, 22, 18
ACK, REPLACE, EXCL, DUMP = 0x4, 0x100, 0x200, 0x300
ADDRESS, LOCAL, LABEL, BROADCAST = 1, 2, 3, 4
ETH0, ARP, VRRP, SOL_NETLINK, SOL_RAW = 2, 0x806, 112, 270, 255
ICMP_FILTER, SO_ATTACH_FILTER, IP_MULTICAST_ALL = 1, 26, 49
OWN, GROUP = '10.0.0.1', '224.0.0.18'
CANDIDATES = ['10.0.0.100', '10.0.0.101', '192.168.7.1', '192.168.7.2']


def attribute(kind: int, value: bytes) -> bytes:
    return struct.pack('HH', 4 + len(value), kind) + value + bytes(-len(value) % 4)


def split(data: bytes, size: str) -> Iterator[tuple[int, bytes]]:
    """The type and the bytes of each message (size 'I') or attribute ('H')."""
    while data:
        length, kind = struct.unpack_from(size + 'H', data)
        yield kind, data[:length]
        data = data[(length + 3) & ~3:]


def request(kind: int, flags: int, body: bytes) -> tuple[int, list[bytes]]:
    """The errno and the other responses."""
    found = []
    with socket.socket(socket.AF_NETLINK, SOCK_RAW) as route:
        route.send(struct.pack('IHHII', 16 + len(body), kind, 1 | flags, 7, 0) + body)
        while True:
            for reply, message in split(route.recv(4096), 'I'):
                if reply in (2, 3):
                    return -struct.unpack_from('i', message, 16)[0], found
                found.append(message)


def change(kind: int, address: str, bits: int = 8) -> int:
    return request(kind, ACK, struct.pack('BBBBI', AF_INET, bits, 0, 0, ETH0) + attribute(LOCAL, inet_aton(address)))[0]


def describe(message: bytes) -> tuple[Any, ...]:
    values = {kind: value[4:] for kind, value in split(message[24:], 'H')}
    return (socket.inet_ntoa(values[LOCAL]), values[LABEL], values.get(BROADCAST),
            *struct.unpack_from('4xH10xBBBBI', message))


def listed() -> list[tuple[Any, ...]]:
    return [describe(message) for message in request(GETADDR, DUMP, struct.pack('B7x', AF_INET))[1]]


def result(call: Callable[..., Any], *arguments: Any) -> Any:
    try:
        return call(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def drain(receiver: socket.socket) -> Iterator[tuple[bytes, Any]]:
    while (packet := result(receiver.recvfrom, 4096, socket.MSG_DONTWAIT)) != 'EAGAIN':
        yield packet


def checksum(data: bytes) -> bytes:
    return struct.pack('!H', -int.from_bytes(data + bytes(len(data) % 2), 'big') % 0xffff)


def echo(kind: int = 8, data: bytes = b'hello') -> bytes:
    rest = struct.pack('!HH', 77, 1) + data
    return bytes([kind, 0]) + checksum(bytes([kind, 0]) + rest) + rest


def arp(link: socket.socket, sender: str, target: str) -> bytes:
    return struct.pack('!HHBBH6s4s6x4s', 1, 0x800, 6, 4, 1, link.getsockname()[4], inet_aton(sender), inet_aton(target))


def source_for(address: str) -> str:
    if [entry[0] for entry in listed()].count(address) > 1:
        return 'depends on the order of the routes'
    with socket.socket(type=SOCK_DGRAM) as probe:
        probe.connect((address, 9))
        return probe.getsockname()[0]


def bind(address: str) -> None:
    with socket.socket() as probe:
        probe.bind((address, 0))


def address_sequence(chance: random.Random) -> None:
    listener = socket.socket(socket.AF_NETLINK, SOCK_RAW)
    listener.bind((0, chance.choice([0, 0x10, 0x10])))
    for _ in range(30):
        kind, address = chance.choice([NEWADDR, NEWADDR, DELADDR]), chance.choice(CANDIDATES)
        body = struct.pack('BBBBI', AF_INET, chance.choice([8, 24, 24, 32, 33] if address[1] == '0' else [24, 32]), 0,
                           0, chance.choice([ETH0] * 9 + [9]))
        optional = [(ADDRESS, inet_aton(address)), (LABEL, b'eth0:1\0'), (BROADCAST, inet_aton('10.0.0.255'))]
        body += attribute(LOCAL, inet_aton(address))
        body += b''.join(attribute(*one) for one in optional if chance.random() < 0.4)
        flags = chance.choice([0, EXCL, REPLACE]) if kind == NEWADDR else 0
        print('@', kind, flags, body.hex(), request(kind, ACK | flags, body), listed(), result(bind, address),
              source_for(address), [(describe(message), message[8:12], sender) for message, sender in drain(listener)])
        if chance.random() < 0.1:
            print('@', result(listener.setsockopt, SOL_NETLINK, chance.choice([1, 2]), chance.choice([0, 5, 5])),
                  listener.getsockname()[1])
    for address in CANDIDATES * 3:
        change(DELADDR, address)


def without_counter(packet: bytes) -> str:
    """Checks the checksum of an IP header, and omits it and the identification."""
    assert int.from_bytes(packet[:20], 'big') % 0xffff == 0
    return (packet[:4] + packet[6:10] + packet[12:]).hex()


def raw_sequence(chance: random.Random) -> None:
    protocol = chance.choice([socket.IPPROTO_ICMP, VRRP])
    sockets = [socket.socket(AF_INET, SOCK_RAW, protocol) for _ in range(3)]
    targets = [OWN, '127.0.0.1', CANDIDATES[0]] + [GROUP] * (protocol == VRRP)
    drop_all = ctypes.create_string_buffer(struct.pack('HBBI', 6, 0, 0, 0))
    options = [(SOL_IP, socket.IP_HDRINCL, 1), (SOL_IP, socket.IP_TOS, 0xc0), (SOL_IP, socket.IP_TTL, 9),
               (SOL_IP, socket.IP_ADD_MEMBERSHIP, inet_aton(GROUP) + inet_aton(OWN)), (SOL_IP, IP_MULTICAST_ALL, 0),
               (SOL_IP, socket.IP_MULTICAST_LOOP, 0), (SOL_RAW, ICMP_FILTER, 1 << 8),
               (socket.SOL_SOCKET, SO_ATTACH_FILTER, struct.pack('HP', 1, ctypes.addressof(drop_all)))]
    change(NEWADDR, CANDIDATES[0])
    for _ in range(20):
        one, target, step = chance.choice(sockets), chance.choice(targets), chance.random()
        if step < 0.3:
            option = chance.choice([each for each in options if each[0] != SOL_RAW or protocol != VRRP])
            print('@', 'option', option[:2], result(one.setsockopt, *option))
        elif step < 0.4:
            print('@', 'bind', result(one.bind, (chance.choice([OWN, '10.9.9.9']), 0)), one.getsockname())
        else:
            data = echo(chance.choice([0, 8, 8]), chance.randbytes(chance.randrange(4)))
            data = data + b'!' * (chance.random() < 0.2)  # the checksum is then wrong
            if one.getsockopt(SOL_IP, socket.IP_HDRINCL):
                data = struct.pack('!BB6xBB6x4s', 0x45, 4, 255, protocol, inet_aton(target)) + data
            print('@', 'send', target, data.hex(), result(one.sendto, data, (target, 0)),
                  [[(without_counter(packet), sender) for packet, sender in drain(each)] for each in sockets])
    change(DELADDR, CANDIDATES[0])


def icmp_sockets() -> None:
    for target in OWN, '::1', 'fd00::a00:1':
        family, protocol, kind = (AF_INET, 1, 8) if target == OWN else (AF_INET6, 58, 128)
        with socket.socket(family, SOCK_DGRAM, protocol) as one, socket.socket(family, SOCK_RAW, protocol) as raw:
            print('@', result(one.bind, ('', 300)), result(one.bind, ('', 301)), one.getsockname())
            for data in echo(kind), echo(kind + 1), echo(kind)[:7]:
                print('@', result(one.sendto, data, (target, 0)), list(drain(one)),
                      [packet[-13:] for packet, _ in drain(raw)])
    print('@', result(socket.socket, AF_INET, SOCK_RAW, 0))


def links() -> None:
    for index, name in (1, b''), (0, b'eth0\0'), (0, b'eth9\0'), (9, b''), (0, b''):
        error, found = request(GETLINK, ACK, struct.pack('4xi8x', index) + (attribute(3, name) if name else b''))
        print('@', error, [struct.unpack_from('4xHH10xHi', message) for message in found])
    for kind in SOCK_RAW, SOCK_DGRAM:
        with socket.socket(AF_PACKET, kind, socket.htons(ARP)) as link:
            print('@', link.getsockname(), result(link.send, bytes(42)), result(link.listen), result(link.shutdown, 0))
            link.bind(('eth0', 0))
            header = b'\xff' * 6 + link.getsockname()[4] + struct.pack('!H', ARP) if kind == SOCK_RAW else b''
            print('@', link.getsockname()[:4],
                  result(link.sendto, header + arp(link, OWN, OWN), ('eth0', ARP, 0, 0, b'\xff' * 6)),
                  result(link.send, bytes(1600)), list(drain(link)))


if __name__ == '__main__':
    for seed in range(int(sys.argv[1])):
        address_sequence(random.Random(seed))
        raw_sequence(random.Random(seed))
    icmp_sockets()
    links()
    print('@', 'end')
