# SPDX-License-Identifier: GPL-3.0-or-later
"""A job queue on NATS JetStream. Addresses have the form HOST:PORT.

    nats_jobs.py api BROKER ADDRESS  publishes one job per HTTP request, and responds when the job is done
    nats_jobs.py worker BROKER       processes the jobs of a push consumer in order, each in $JOB_S seconds

$ACK_WAIT_S, $MAX_DELIVER and $MAX_ACK_PENDING are the consumer's settings. Neither program retries a job.
"""
import contextlib
import json
import os
import socket
import sys
import threading
import time
import uuid
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

RECONNECT_S = 0.2
RESULT_TIMEOUT_S = 2


def parse_address(text: str) -> tuple[str, int]:
    host, port = text.split(":")
    return host, int(port)


class Broker:
    """A connection to NATS with one subscription."""

    def __init__(self, subject: str) -> None:
        self.socket = socket.create_connection(parse_address(sys.argv[2]))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.lock = threading.Lock()
        self.send(f'CONNECT {{"verbose":false}}\r\nSUB {subject} 1')

    def send(self, text: str) -> None:
        with self.lock:
            self.socket.sendall(f"{text}\r\n".encode())

    def publish(self, subject: str, body: str, reply: str = "") -> None:
        self.send(f"PUB {subject} {reply} {len(body)}\r\n{body}")

    def receive(self) -> tuple[str, str]:
        """Returns the reply subject and the body of the next message."""
        while (line := self.input.readline()).endswith(b"\n"):
            words = line.decode().split()
            if words[0] == "PING":
                self.send("PONG")
            elif words[0] == "MSG":
                return "".join(words[3:-1]), self.input.read(int(words[-1]) + 2).decode().strip()
        raise ConnectionError("the broker closed the connection")


@contextlib.contextmanager
def wait_after_error() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        print(error, flush=True)
        time.sleep(RECONNECT_S)


def create_consumer() -> None:
    consumer = {
        "durable_name": "worker", "deliver_subject": "work", "ack_policy": "explicit",
        "ack_wait": int(float(os.environ["ACK_WAIT_S"]) * 1e9),
        "max_deliver": int(os.environ["MAX_DELIVER"]), "max_ack_pending": int(os.environ["MAX_ACK_PENDING"]),
    }
    broker = Broker("created")
    for call, settings in (("STREAM.CREATE.jobs", {"name": "jobs", "storage": "memory"}),
                           ("CONSUMER.DURABLE.CREATE.jobs.worker", {"stream_name": "jobs", "config": consumer})):
        broker.publish(f"$JS.API.{call}", json.dumps(settings), "created")
        _, response = broker.receive()
        if '"error"' in response:
            raise OSError(response)


def work() -> None:
    while True:
        with wait_after_error():
            create_consumer()
            broker = Broker("work")
            print("consuming", flush=True)
            while True:
                acknowledgement, job = broker.receive()
                time.sleep(float(os.environ["JOB_S"]))
                broker.publish("done", job)
                broker.publish(acknowledgement, "+ACK")


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    broker: Broker | None = None
    waiting: dict[str, threading.Event] = {}

    def do_GET(self) -> None:
        job = uuid.uuid4().hex
        done = self.waiting[job] = threading.Event()
        with contextlib.suppress(OSError):
            if self.broker:
                self.broker.publish("jobs", job)
                done.wait(RESULT_TIMEOUT_S)
        del self.waiting[job]
        self.wfile.write(b"HTTP/1.1 %d \r\nContent-Length: 0\r\n\r\n" % (200 if done.is_set() else 503))

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):
            super().handle()


class Server(ThreadingHTTPServer):
    request_queue_size = 128


def serve() -> None:
    threading.Thread(target=Server(parse_address(sys.argv[3]), Handler).serve_forever, daemon=True).start()
    while True:
        with wait_after_error():
            Handler.broker = Broker("done")
            print("connected", flush=True)
            while True:
                _, job = Handler.broker.receive()
                if done := Handler.waiting.get(job):
                    done.set()


{"api": serve, "worker": work}[sys.argv[1]]()
