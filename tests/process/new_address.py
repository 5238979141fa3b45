"""Node n2 restarts with a new address between 1 s and 1.5 s, and n1 tests both of its addresses.

    new_address.py NAME ADDRESS
"""

import fcntl
import socket
import struct
import sys
import time
from collections.abc import Callable
from pathlib import Path

OLD, NEW, PORT = '10.0.0.2', '10.1.0.2', 7000
OLD_IPV6, NEW_IPV6 = 'fd00::a00:2', 'fd00::a01:2'
SIOCGIFADDR = 0x8915


def times_out(action: Callable[[], object]) -> bool:
    try:
        action()
    except TimeoutError:
        return True
    return False


def connect(host: str) -> socket.socket:
    return socket.create_connection((host, PORT), timeout=0.2)


def ask_by_udp(host: str) -> bytes:
    """Nothing listens, so a host that has the address refuses the datagram."""
    udp = socket.socket(socket.AF_INET6 if ':' in host else socket.AF_INET, socket.SOCK_DGRAM)
    udp.settimeout(0.2)
    udp.connect((host, PORT))
    udp.send(b'?')
    try:
        return udp.recv(1)
    except ConnectionRefusedError:
        return b'refused'


def serve(address: str) -> None:
    listener = socket.create_server(('', PORT), family=socket.AF_INET6, dualstack_ipv6=True)
    interface = fcntl.ioctl(socket.socket(), SIOCGIFADDR, struct.pack('40s', b'eth0'))[20:24]
    addresses = [address, socket.inet_ntoa(interface), socket.gethostbyname('n2'), Path('address').read_text()]
    if address != OLD:
        assert times_out(lambda: connect(OLD)) and times_out(lambda: ask_by_udp(OLD))
    state = Path('state')
    state.write_text(state.read_text() + '+')
    machine = Path('/etc/machine-id').read_text().strip()
    connections = []
    while True:
        connections.append(listener.accept()[0])
        connections[-1].send(' '.join([*addresses, machine, state.read_text()]).encode())


def test() -> None:
    start = time.monotonic()
    time.sleep(0.5)
    old = connect('n2')
    before = old.recv(200).decode().split()
    assert before[:4] == [OLD] * 4 and ask_by_udp(OLD) == b'refused', before
    time.sleep(start + 1.2 - time.monotonic())
    assert times_out(lambda: connect(OLD))
    time.sleep(start + 2.5 - time.monotonic())
    assert times_out(lambda: connect(OLD)) and times_out(lambda: ask_by_udp(OLD))
    assert times_out(lambda: connect(OLD_IPV6)) and times_out(lambda: ask_by_udp(OLD_IPV6))
    assert connect(NEW_IPV6).recv(200) and ask_by_udp(NEW_IPV6) == b'refused'
    old.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option in socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL:
        old.setsockopt(socket.IPPROTO_TCP, option, 1)
    time.sleep(1.1)
    old.send(b'after a probe')
    time.sleep(0.5)
    assert old.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) == 0  # no reset has arrived
    new = connect('n2')
    after = new.recv(200).decode().split()
    assert new.getpeername()[0] == NEW and ask_by_udp(NEW) == b'refused'
    assert after[:5] == [NEW] * 4 + [before[4]], after
    print('passed with', after[5], flush=True)
    time.sleep(999)


if sys.argv[1] == 'n2':
    serve(sys.argv[2])
else:
    test()
