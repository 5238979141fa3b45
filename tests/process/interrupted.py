"""An HTTP server with a long computation: `interrupted.py MODE ROUNDS`.

thread   another thread computes once, and should hand over the global lock
signal   a timer cuts the computation of each request short
clock    like `thread`, but the loop reads the clock
plain    each request computes to the end
"""
import _thread
import contextlib
import os
import signal
import socket
import sys
import time

MODE = sys.argv[1]


def compute() -> None:
    for _ in range(int(sys.argv[2]) // 1000):
        for _ in range(1000):
            pass
        if MODE == 'clock':
            time.monotonic()


def compute_later() -> None:
    time.sleep(0.2)
    compute()
    os.getppid()  # ends the measured stretch before the thread's exit releases the global lock


def main() -> None:
    signal.signal(signal.SIGALRM, signal.default_int_handler)
    listener = socket.create_server(('', 8080))
    while True:
        with listener.accept()[0] as connection:
            connection.recv(4096)
            if MODE in ('signal', 'plain'):
                with contextlib.suppress(KeyboardInterrupt):
                    signal.setitimer(signal.ITIMER_REAL, 0.005 if MODE == 'signal' else 0)
                    compute()
                    signal.setitimer(signal.ITIMER_REAL, 0)
            connection.sendall(b'HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n')


if MODE in ('thread', 'clock'):
    _thread.start_new_thread(compute_later, ())
main()
