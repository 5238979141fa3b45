"""An HTTP service that renders pages and caches them. A hit is cheap, and a miss takes about 10 ms of CPU time.

GET /flush empties the cache. The environment variable LATE_PAGES decides what happens to a page whose caller has
given up. With "discard", the rest of the request is cancelled, so the page is not cached. With "cache", it is.
"""
import contextlib
import hashlib
import os
import select
import socket

PAGES = 200
CACHES_LATE_PAGES = {"discard": False, "cache": True}[os.environ["LATE_PAGES"]]

cache = {b"/pages/%d" % number: b"from an earlier request" for number in range(PAGES)}


def render(path: bytes) -> bytes:
    page = path
    for _ in range(8000):
        page = hashlib.md5(page).digest()
    return page.hex().encode()


def has_hung_up(connection: socket.socket) -> bool:
    poll = select.poll()
    poll.register(connection, select.POLLRDHUP)
    return bool(poll.poll(0))


def respond(connection: socket.socket, path: bytes) -> None:
    if path == b"/flush":
        cache.clear()
        page = b""
    elif path in cache:
        page = cache[path]
    else:
        page = render(path)
        if CACHES_LATE_PAGES or not has_hung_up(connection):
            cache[path] = page
    connection.sendall(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s" % (len(page), page))


def main() -> None:
    listener = socket.create_server(("", 8080), backlog=128)
    print("listening", flush=True)
    while True:
        with listener.accept()[0] as connection, contextlib.suppress(ConnectionError):
            if words := connection.recv(4096).split():
                respond(connection, words[1])


main()
