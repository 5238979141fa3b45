# SPDX-License-Identifier: GPL-3.0-or-later
"""`ignored_options.py OPTION VALUE BYTES[:MODE]` sets a socket option, and exchanges data after 1.2 s.

With the mode `closed`, it closes the socket after its write. With `other`, a second connection
without the option has first sent a byte to the port 7001. Without arguments, it is the server."""
import socket
import struct
import sys
import time

OPTIONS = {'SO_MAX_PACING_RATE': (socket.SOL_SOCKET, 47), 'SO_TIMESTAMP': (socket.SOL_SOCKET, 29),
           'TCP_WINDOW_CLAMP': (socket.SOL_TCP, 10), 'TCP_CONGESTION': (socket.SOL_TCP, 13),
           'TCP_THIN_LINEAR_TIMEOUTS': (socket.SOL_TCP, 16), 'IP_MINTTL': (socket.SOL_IP, 21)}

if len(sys.argv) == 1:
    other = socket.create_server(('', 7001))
    listener = socket.create_server(('', 7000))
    while True:
        with listener.accept()[0] as link:
            while data := link.recv(65536):
                link.sendall(data)

level, name = OPTIONS[sys.argv[1]]
value = sys.argv[2]
count, _, mode = sys.argv[3].partition(':')
size = int(count)
link = socket.create_connection(('server-1', 7000))
link.setsockopt(level, name, struct.pack('Q', int(value)) if value.isdigit() else value.encode())
if mode == 'other':
    other = socket.create_connection(('server-1', 7001))
time.sleep(1.2)
if mode == 'other':
    other.send(b'x')
    time.sleep(0.2)
link.sendall(bytes(size))
if mode == 'closed':
    link.close()
    time.sleep(9)
while size > 0:
    size -= len(link.recvmsg(size, 100)[0])
