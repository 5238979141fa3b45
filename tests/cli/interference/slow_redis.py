"""Answers each Redis command after 100 ms. A script gets a reply with 70,000 elements, or the error in the argument."""

import socket
import sys
import time

REPLIES = {b"SET": b"+OK\r\n", b"GET": b"$-1\r\n", b"ROLE": b"*1\r\n$6\r\nmaster\r\n"}
if sys.argv[1:]:
    REPLIES[b"EVAL"] = f"-{sys.argv[1]}\r\n".encode()

listener = socket.create_server(("", 6379))
print("ready", flush=True)
connection = listener.accept()[0]
stream = connection.makefile("rb")
for line in stream:
    words = line.split()
    if line.startswith(b"*"):
        words = [stream.read(int(stream.readline()[1:]) + 2)[:-2] for _ in range(int(line[1:]))]
    time.sleep(0.1)
    connection.sendall(REPLIES.get(words[0]) or b"*70000\r\n" + b"$1\r\n1\r\n" * 70000)
