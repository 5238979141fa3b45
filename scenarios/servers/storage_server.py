"""An example server: `SET KEY VALUE`, `GET KEY` and `DEL KEY` on port 7000, stored in a log with checksums.

A failed disk call ends the server, because the state of the file is then unknown."""
import os
import socket
import zlib

COMPACT_AFTER = 30  # writes
MISSING = "nil"  # the response for a missing key, and the value of a delete in the log


def encode(key: str, value: str) -> bytes:
    body = f"{key} {value}".encode()
    return b"%08x %s\n" % (zlib.crc32(body), body)


def append(log: int, content: bytes) -> None:
    while content:
        content = content[os.write(log, content):]
    os.fsync(log)


def recover() -> dict[str, str]:
    """Reads the log up to the first torn record."""
    data = {}
    if os.path.exists("log"):
        with open("log", "rb") as file:
            for line in file:
                if line != b"%08x %s\n" % (zlib.crc32(line[9:-1]), line[9:-1]):
                    break
                key, value = line[9:-1].decode().split()
                data[key] = value
    return data


def compact(data: dict[str, str]) -> int:
    """Replaces the log with one record per existing key, and returns the new log."""
    log = os.open("log.new", os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
    append(log, b"".join(encode(key, value) for key, value in data.items() if value != MISSING))
    os.rename("log.new", "log")
    directory = os.open(".", os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)
    return log


def serve() -> None:
    data = recover()
    log = compact(data)  # what recovery has read may be only in the page cache
    writes = 0
    server = socket.create_server(("", 7000))
    while True:
        connection, _ = server.accept()
        with connection:
            connection.settimeout(0.2)
            try:
                words = connection.makefile().readline().split()
            except OSError:
                continue
            if words[:1] == ["DEL"]:
                words.append(MISSING)
            response = data.get(words[1], MISSING) if len(words) == 2 else "ERR unknown request"
            if len(words) == 3:
                append(log, encode(words[1], words[2]))
                data[words[1]] = words[2]
                writes += 1
                response = "OK"
            try:
                connection.sendall(f"{response}\n".encode())
            except OSError:
                pass
        if writes == COMPACT_AFTER:
            os.close(log)
            log, writes = compact(data), 0


serve()
