# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts beanstalkd with an fsync for each write to the binlog, and speaks its protocol."""
import contextlib
import re
import socket

import harness

VERSION = (['beanstalkd', '-v'], ['1.12', '1.13'])


class Client:
    def __init__(self, connection):
        self.connection, self.responses = connection, connection.makefile('rb')

    def call(self, request):
        """Returns the words of the response, and its body if it has one."""
        self.connection.sendall(request + b'\r\n')
        words = self.responses.readline().split()
        if not words:
            raise ConnectionResetError
        return words, self.responses.read(int(words[-1]) + 2)[:-2] if words[0] in (b'FOUND', b'OK') else None

    def put(self, body):
        words, _ = self.call(b'put 0 0 60 %d\r\n%b' % (len(body), body))
        assert words[0] == b'INSERTED', words
        return int(words[1])

    def delete(self, job):
        words, _ = self.call(b'delete %d' % job)
        assert words == [b'DELETED'], words

    def peek(self, job):
        """Returns None for NOT_FOUND."""
        return self.call(b'peek %d' % job)[1]

    def current_file(self):
        return 'binlog.' + re.search(rb'binlog-current-index: (\d+)', self.call(b'stats')[1])[1].decode()


@contextlib.contextmanager
def server(directory, prefix=(), file_bytes=4096):
    """Yields a client. Small binlog files make compaction begin after a few jobs."""
    port = harness.free_port()
    command = ['beanstalkd', '-l', '127.0.0.1', '-p', port, '-b', directory, '-f0', '-s', file_bytes]
    with harness.Process(*prefix, *command) as process:
        process.listening(port)
        with socket.create_connection(('127.0.0.1', port), harness.WAIT_S) as connection:
            yield Client(connection)


def churn(client):
    """Puts and deletes other jobs, so that compaction moves the old ones."""
    for _ in range(40):
        client.delete(client.put(b'x' * 200))


def traced_calls(body):
    """Returns the writes and unlinks of a server that stores one job and then churns. Each run makes the same calls."""
    directory = harness.new_directory('A run without a kill, to number the writes')
    trace = directory / 'trace'
    with server(directory, ['strace', '-o', trace, '-e', 'trace=write,unlink,unlinkat']) as client:
        client.put(body)
        churn(client)
    return trace.read_text().splitlines()


def job_after_kill(directory, body, write):
    """Repeats that run, and kills the server just before the write with this number. Returns what a restart finds."""
    with server(directory, ['strace', '-e', 'trace=write', '-e', f'inject=write:signal=KILL:when={write}']) as client:
        job = client.put(body)
        print(f'  acknowledged: job {job} is {body}')
        try:
            churn(client)
            raise RuntimeError('strace did not kill the server')
        except ConnectionError:
            print(f'  SIGKILL before write {write}')
    with server(directory) as client:
        found = client.peek(job)
    print(f'  after a restart: job {job} is {found or "NOT_FOUND"}')
    return found
