"""An HTTP server with one thread per connection: `locks.py PROCESSES ROUNDS`. Each request loops ROUNDS times."""
import _thread
import os
import socket
import sys


def serve(connection: socket.socket) -> None:
    while connection.recv(4096):
        for _ in range(int(sys.argv[2])):
            pass
        connection.sendall(b'HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n')


def main() -> None:
    listener = socket.create_server(('', 8080))
    for _ in range(int(sys.argv[1]) - 1):
        if os.fork() == 0:
            break
    while True:
        _thread.start_new_thread(serve, (listener.accept()[0],))


main()
