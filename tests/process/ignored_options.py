# SPDX-License-Identifier: GPL-3.0-or-later
"""`ignored_options.py OPTION VALUE BYTES` sets a socket option, and exchanges data after 1.2 s.

Without arguments, it is the server."""
import socket
import sys
import time

OPTIONS = {'SO_MAX_PACING_RATE': (socket.SOL_SOCKET, 47), 'SO_TIMESTAMP': (socket.SOL_SOCKET, 29),
           'TCP_WINDOW_CLAMP': (socket.SOL_TCP, 10), 'TCP_CONGESTION': (socket.SOL_TCP, 13),
           'TCP_THIN_LINEAR_TIMEOUTS': (socket.SOL_TCP, 16), 'IP_MINTTL': (socket.SOL_IP, 21)}

if len(sys.argv) == 1:
    listener = socket.create_server(('', 7000))
    while True:
        with listener.accept()[0] as link:
            while data := link.recv(65536):
                link.sendall(data)

level, name = OPTIONS[sys.argv[1]]
value, size = sys.argv[2], int(sys.argv[3])
link = socket.create_connection(('server-1', 7000))
link.setsockopt(level, name, int(value) if value.isdigit() else value.encode())
time.sleep(1.2)
link.sendall(bytes(size))
while size > 0:
    size -= len(link.recvmsg(size, 100)[0])
