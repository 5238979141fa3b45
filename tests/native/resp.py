# SPDX-License-Identifier: GPL-3.0-or-later
"""A client for the protocol of Redis, which Valkey and Kvrocks also speak."""
import socket

import harness


class Client:
    def __init__(self, port):
        self.connection = socket.create_connection(('127.0.0.1', port), harness.WAIT_S)
        self.replies = self.connection.makefile('rb')
        harness.wait_for('the data to load', lambda: self.call('PING') == 'PONG')

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.replies.close()
        self.connection.close()

    def call(self, *words):
        """Returns an error as its text."""
        request = f'*{len(words)}\r\n' + ''.join(f'${len(str(word))}\r\n{word}\r\n' for word in words)
        self.connection.sendall(request.encode())
        return self.reply()

    def reply(self):
        line = self.replies.readline().decode()
        kind, text = line[0], line[1:-2]
        if kind == '*':
            return [self.reply() for _ in range(int(text))]
        if kind == '$':
            return None if text == '-1' else self.replies.read(int(text) + 2)[:-2].decode()
        return int(text) if kind == ':' else text
