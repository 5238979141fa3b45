"""Opens sockets, and looks for them in /proc/net or in a tool's output. The assertions also hold on Linux."""
import os
import re
import socket
import subprocess
import sys
import tempfile
import time

listener = socket.create_server(('127.0.0.1', 0))
port = listener.getsockname()[1]
client = socket.create_connection(('127.0.0.1', port))
client_port = client.getsockname()[1]
client.send(b'abc')
datagrams = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
datagrams.bind(('127.0.0.1', 0))
udp_port = datagrams.getsockname()[1]
directory = tempfile.TemporaryDirectory()
path = directory.name + '/socket'
local = socket.socket(socket.AF_UNIX)
local.bind(path)
local.listen()


def inode(opened):
    return str(os.fstat(opened.fileno()).st_ino)


def row_of(table, opened):
    """The socket's columns, or None."""
    with open(f'/proc/net/{table}') as file:
        rows = [line.split() for line in file][1:]
    return next((row for row in rows if row[6 if table == 'unix' else 9] == inode(opened)), None)


def has_line(command, pattern):
    result = subprocess.run(command, shell=True, capture_output=True, text=True, check=True)
    assert re.search(pattern, result.stdout, re.M), (pattern, result.stdout)
    return result


def tcp():
    own, peer = f'0100007F:{port:04X}', f'0100007F:{client_port:04X}'
    assert row_of('tcp', listener)[1:5] == [own, '00000000:0000', '0A', '00000000:00000001']
    assert row_of('tcp', client)[1:4] == [peer, own, '01']
    assert row_of('tcp6', listener) is None and row_of('udp', listener) is None
    accepted = listener.accept()[0]
    assert accepted.recv(3, socket.MSG_PEEK) == b'abc'
    assert row_of('tcp', accepted)[1:5] == [own, peer, '01', '00000000:00000003']
    client.shutdown(socket.SHUT_WR)
    assert accepted.recv(4, socket.MSG_WAITALL) == b'abc'
    assert row_of('tcp', accepted)[3] == '08'  # CLOSE_WAIT
    with socket.socket() as idle:
        idle.bind(('127.0.0.1', 0))
        assert row_of('tcp', idle) is None


def udp():
    own = f'0100007F:{udp_port:04X}'
    assert row_of('udp', datagrams)[1:5] == [own, '00000000:0000', '07', '00000000:00000000']
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as sender:
        assert row_of('udp', sender) is None
        sender.connect(('127.0.0.1', udp_port))
        assert row_of('udp', sender)[2:4] == [own, '01']
        sender.send(b'x')
    datagrams.recv(1, socket.MSG_PEEK)
    assert row_of('udp', datagrams)[4] != '00000000:00000000'


def ipv6():
    with socket.create_server(('::', 0), family=socket.AF_INET6, dualstack_ipv6=True) as both:
        number = both.getsockname()[1]
        assert row_of('tcp6', both)[1:4] == [f'{0:032X}:{number:04X}', f'{0:032X}:0000', '0A']
        assert row_of('tcp', both) is None
        for host, address in ('::1', f'{0:024X}01000000'), ('127.0.0.1', f'{0:016X}FFFF00000100007F'):
            with socket.create_connection((host, number)), both.accept()[0] as accepted:
                assert row_of('tcp6', accepted)[1] == f'{address}:{number:04X}'
    with socket.socket(socket.AF_INET6, socket.SOCK_DGRAM) as bound:
        bound.bind(('::1', 0))
        assert row_of('udp6', bound)[1] == f'{0:024X}01000000:{bound.getsockname()[1]:04X}'


def unix():
    assert row_of('unix', local)[3:] == ['00010000', '0001', '01', inode(local), path]
    with socket.socket(socket.AF_UNIX) as connected, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as abstract:
        connected.connect(path)
        assert row_of('unix', connected)[3:] == ['00000000', '0001', '03', inode(connected)]
        abstract.bind(f'\0{path}')
        assert row_of('unix', abstract)[4:] == ['0002', '01', inode(abstract), f'@{path}']


def ss():
    def owner(opened):
        return rf'.*users:\(\("python3",pid={os.getpid()},fd={opened.fileno()}\)\)'
    result = has_line(f"ss -nlptH '( sport = :{port} )'", rf'\ALISTEN +1 .* 127.0.0.1:{port} {owner(listener)} *\n\Z')
    assert result.stderr == '', result.stderr
    has_line('ss -npt', rf'^ESTAB .* 127.0.0.1:{client_port} +127.0.0.1:{port} {owner(client)}')
    has_line('ss -nlpu', rf'^UNCONN .* 127.0.0.1:{udp_port} {owner(datagrams)}')
    has_line('ss -nlpx', rf'^u_str +LISTEN .* {path} {owner(local)}')


def netstat():
    has_line('netstat -nlpt', rf'^tcp .* 127.0.0.1:{port} .* LISTEN +{os.getpid()}/python3')


def lsof():
    has_line(f'lsof -nP -i :{port}', rf'^python3 +{os.getpid()} .* TCP 127.0.0.1:{port} \(LISTEN\)')


for case in sys.argv[2:]:
    globals()[case]()
directory.cleanup()
if sys.argv[1] == 'simulated':
    time.sleep(100)
