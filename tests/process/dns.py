"""Nodes for tests/cli/kernel/dns.sh. `dns.py CASE` runs a case on n1, and prints "passed" at its end."""

import errno
import socket
import struct
import sys
import time

SERVER = ('127.0.0.11', 53)
A, SOA, PTR, TXT, AAAA, SRV, OPT = 1, 6, 12, 16, 28, 33, 41
NOERROR, FORMERR, SERVFAIL, NXDOMAIN, NOTIMP, REFUSED = range(6)
START = time.monotonic()


def query(name, kind=A, size=0, version=0, flags=0x100, klass=1):
    labels = b''.join(bytes([len(label)]) + label.encode() for label in name.split('.') if label)
    edns = struct.pack('!xHHxBxxH', OPT, size, version, 0) if size else b''
    return struct.pack('!6H', 7, flags, 1, 0, 0, bool(size)) + labels + struct.pack('!xHH', kind, klass) + edns


def read_name(data, at):
    labels = []
    while 0 < data[at] < 64:
        labels.append(data[at + 1:at + 1 + data[at]].decode())
        at += 1 + data[at]
    return '.'.join(labels), at + (2 if data[at] else 1)


class Response:
    """`records` has the data of the answer section, and `ttls` the TTL field of each type in any section."""

    def __init__(self, data):
        number, flags, questions, answers, *others = struct.unpack_from('!6H', data)
        assert number == 7 and flags & 0x8000
        self.size, self.rcode, self.is_truncated = len(data), flags & 15, bool(flags & 0x200)
        self.records, self.ttls, at = [], {}, 12
        if questions:
            self.name, at = read_name(data, at)
            at += 4
        for index in range(answers + sum(others)):
            at = read_name(data, at)[1] + 10
            kind, _, self.ttls[kind], length = struct.unpack_from('!HHIH', data, at - 10)
            body, at = data[at:at + length], at + length
            if index >= answers:
                continue
            if kind == SRV:
                self.records.append((read_name(body, 6)[0], struct.unpack_from('!H', body, 4)[0]))
            elif kind == PTR:
                self.records.append(read_name(body, 0)[0])
            else:
                self.records.append(socket.inet_ntop(socket.AF_INET if kind == A else socket.AF_INET6, body))
        assert at == len(data)


def exchange(message, server=SERVER):
    """None: there is no response."""
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.settimeout(0.3)
        udp.connect(server)
        udp.send(message)
        try:
            return Response(udp.recv(65536))
        except socket.timeout:
            return None


def ask(*arguments, **options):
    return exchange(query(*arguments, **options))


def over_tcp(*messages):
    """Sends the queries a few bytes at a time, and reads responses until the server closes."""
    with socket.create_connection(SERVER) as tcp:
        data = b''.join(struct.pack('!H', len(message)) + message for message in messages)
        for at in range(0, len(data), 11):
            tcp.sendall(data[at:at + 11])
        tcp.shutdown(socket.SHUT_WR)
        stream, responses = tcp.makefile('rb'), []
        while length := stream.read(2):
            responses.append(Response(stream.read(int.from_bytes(length, 'big'))))
        return responses


def lookup(name, **hints):
    """The addresses that libc finds, or its error."""
    try:
        return sorted({found[4][0] for found in socket.getaddrinfo(name.encode(), None, **hints)})
    except socket.gaierror as error:
        return error.errno


def read(path):
    with open(path) as file:
        return file.read()


def at(seconds):
    time.sleep(START + seconds - time.monotonic())


def default():
    """No query here is a refused lookup. The node is cut off from all others."""
    at(0.1)
    assert socket.socket(type=socket.SOCK_DGRAM).sendto(b'lost', ('n2', 9)) == 4
    found = ask('N2')
    assert (found.name, found.records, found.ttls) == ('N2', ['10.0.0.2'], {A: 30})
    empty = ask('n2', AAAA)
    assert (empty.rcode, empty.records, empty.ttls) == (NOERROR, [], {SOA: 30})
    assert ask('localhost', AAAA).records == ['::1'] and ask('').rcode == NOERROR
    assert ask('2.0.0.10.in-addr.arpa', PTR).records == ['n2']
    assert ask('.'.join('200000a0' + '0' * 22 + 'df') + '.ip6.arpa', PTR).records == ['n2']
    for name in '1.2.0.192.in-addr.arpa', '0.10.in-addr.arpa', '1.ip6.arpa', '_grpc_config.n2', 'n2.corp.example':
        assert ask(name, TXT).rcode == NXDOMAIN
    assert lookup('N2') == lookup('n2.') == ['10.0.0.2'] and lookup('LOCALHOST') == ['127.0.0.1']
    assert lookup('n2', flags=socket.AI_NUMERICHOST) == socket.EAI_NONAME
    assert lookup('n2', family=socket.AF_INET6) in (socket.EAI_NONAME, socket.EAI_NODATA)
    assert socket.getaddrinfo(b'n2', None, flags=socket.AI_CANONNAME)[0][3] == 'n2'

    assert ask('n2', flags=0x2000).rcode == NOTIMP and ask('n2', klass=3).rcode == REFUSED
    assert ask('n2', size=1232, version=1).ttls == {OPT: 1 << 24}  # BADVERS
    whole = query('n2', size=1232)
    for size in range(12, len(whole)):
        assert exchange(whole[:size]).rcode == FORMERR
    assert exchange(whole[:12] + b'\xc0\x0c\0\1\0\1').rcode == FORMERR
    assert exchange(whole[:11]) is None and ask('n2', flags=0x8000) is None

    assert exchange(whole, ('127.0.0.1', 53)).records == ['10.0.0.2']
    with socket.socket(type=socket.SOCK_DGRAM) as own:
        own.bind(('', 53))
        assert exchange(whole).records == ['10.0.0.2']
        assert exchange(whole, ('127.0.0.1', 53)) is None and own.recv(512) == whole


def large():
    """`all` has 40 nodes."""
    everybody = [f'10.0.0.{number}' for number in range(1, 41)]
    plain, extended = ask('all'), ask('all', size=4096)
    assert plain.is_truncated and 496 < plain.size <= 512 and plain.records == everybody[:len(plain.records)]
    assert not extended.is_truncated and extended.records == everybody and OPT in extended.ttls
    assert ask('all', size=600).is_truncated and ask('all', size=600).size <= 600
    first, second = over_tcp(query('all'), query('all', SRV))
    assert first.records == everybody and second.records == [(f'n{number}', 80) for number in range(1, 41)]
    assert lookup('all') == sorted(everybody)


def domain():
    assert read('/etc/resolv.conf') == 'nameserver 127.0.0.11\nsearch cluster.local\noptions ndots:5\n'
    assert 'n2' not in read('/etc/hosts') and socket.getfqdn() == 'n1.cluster.local'
    assert lookup('n2') == lookup('n2.cluster.local') == ['10.0.0.2', 'fd00::a00:2']
    assert socket.gethostbyaddr('10.0.0.3')[0] == 'n3.cluster.local'
    service = ask('_db._tcp.cluster.local', SRV)
    assert service.records == [('n2.cluster.local', 5432), ('n3.cluster.local', 5432)] and service.ttls == {SRV: 2}
    assert ask('_db-ssl._tcp.cluster.local', SRV).rcode == NXDOMAIN and ask('n2').ttls == {A: 5}
    assert lookup('Typo') == socket.EAI_NONAME


def changes():
    """n2 leads until it is killed at 1 s, and returns with a new address at 2 s. n3 leads from 1.5 s on."""
    n1, n2, n3, new = '10.0.0.1', '10.0.0.2', '10.0.0.3', '10.1.0.2'
    names = 'n2', 'all', 'moved', 'leaders', 'primary', 'lagging'
    for seconds, expected in (
            (0.9, ([n2], [n1, n2, n3], [n2], [n2], [n2], [n2])),
            (1.1, ([], [n1, n3], [], [], [], [n2])),
            (1.6, ([], [n1, n3], [n3], [n3], [n3], [])),
            (2.1, ([new], [n1, new, n3], [n3], [new, n3], [new], [n3]))):
        at(seconds)
        found = [ask(name) for name in names]
        assert tuple(one.records for one in found) == expected, seconds
        assert all(one.rcode == (NOERROR if one.records else NXDOMAIN) for one in found)
    assert ask('2.0.0.10.in-addr.arpa', PTR).rcode == NXDOMAIN and ask('2.0.1.10.in-addr.arpa', PTR).records == ['n2']


def faults():
    """Each action has one second. n2 gets a new address at 5 s."""
    at(0.1)
    assert ask('N2').rcode == SERVFAIL and ask('n3').rcode == NXDOMAIN and ask('n1').rcode == NOERROR
    assert lookup('n2') == socket.EAI_AGAIN and ask('outside.example').rcode == SERVFAIL
    at(1.1)
    wrong = ask('n2').records + ask('outside.example').records
    assert len(set(wrong)) == 2 and all(address.startswith(('198.18.', '198.19.')) for address in wrong)
    assert socket.socket().connect_ex((wrong[0], 80)) == errno.ENETUNREACH
    at(2.1)
    assert ask('n2').records == over_tcp(query('n2'))[0].records == ['10.0.0.2']
    assert 2.5 <= time.monotonic() - START < 2.52
    with socket.create_connection(SERVER) as abandoned:
        abandoned.sendall(struct.pack('!H', len(query('n2'))) + query('n2'))
    at(3.1)
    assert ask('n2') is None
    at(4.1)
    assert 20 < sum(ask('n2').rcode == REFUSED for _ in range(100)) < 60
    at(5.1)
    assert ask('n2').records == ['10.0.0.2'] and ask('n3').records == ['10.0.0.3']
    at(6.1)
    assert ask('n2').records == ['10.1.0.2']


globals()[sys.argv[1]]()
print('passed', flush=True)
time.sleep(1000)
