"""A squall client (`protocol: client`) for RabbitMQ, with publisher confirms and consumer acknowledgements.

RabbitMQ delivers a message again if its acknowledgement is lost. Like any consumer that needs each
message once, this client records the messages that it has processed.
"""
import hashlib
import json
import os
import random
import sys
import time
from pathlib import Path
from typing import Any

import amqp

TIMEOUT = 0.8
SERVERS = os.environ["SERVERS"].split(",")
QUEUE_TYPE = os.environ["QUEUE_TYPE"]
PERSISTENT = os.environ["PERSISTENT"] == "true"
PROCESSED = Path("/tmp/processed")  # shared by the copies of this client
ERRORS = (OSError, amqp.AMQPError, amqp.exceptions.MessageNacked)


class Client:
    def __init__(self) -> None:
        self.connection: Any = None
        self.channel: Any = None
        self.declared: set[str] = set()

    def prepare(self, server: str, queue: str) -> None:
        """Connects to the server, unless a connection is open, and declares the queue."""
        if self.connection is None:
            self.connection = amqp.Connection(server, confirm_publish=True, connect_timeout=TIMEOUT,
                                              read_timeout=TIMEOUT, write_timeout=TIMEOUT)
            self.connection.connect()
            self.channel = self.connection.channel()
        if queue not in self.declared:
            self.channel.queue_declare(queue, durable=True, auto_delete=False, arguments={"x-queue-type": QUEUE_TYPE})
            self.declared.add(queue)

    def disconnect(self) -> None:
        if self.connection is not None:
            self.connection.collect()
        self.connection = None
        self.declared.clear()

    def publish(self, queue: str, value: str) -> None:
        """Waits for the confirm. `mandatory` makes a missing queue an error."""
        message = amqp.Message(str(value), delivery_mode=2 if PERSISTENT else 1)
        self.channel.basic_publish(message, routing_key=queue, mandatory=True)

    def consume(self, queue: str) -> str | None:
        while (message := self.channel.basic_get(queue)) is not None:
            self.channel.basic_ack(message.delivery_tag)
            body = message.body.encode() if isinstance(message.body, str) else bytes(message.body)
            try:
                (PROCESSED / f"{queue}-{hashlib.sha256(body).hexdigest()}").touch(exist_ok=False)
            except FileExistsError:
                if message.delivery_info["redelivered"]:  # squall reports any other duplicate
                    continue
            return body.decode(errors="replace")
        return None

    def perform(self, f: str, queue: str, value: Any) -> dict[str, Any]:
        if f not in ("append", "dequeue"):
            return {"type": "fail", "error": "not-supported"}
        outcome = "fail"
        try:
            self.prepare(random.choice(SERVERS), queue)
            outcome = "info"  # even a rejected message (basic.nack) may be in the queue
            if f == "dequeue":
                return {"type": "ok", "value": self.consume(queue)}
            self.publish(queue, value)
            return {"type": "ok"}
        except ERRORS as error:
            print(f"{f}: {error!r}", file=sys.stderr)
            self.disconnect()
            names = {TimeoutError: "timeout", ConnectionRefusedError: "connection-refused"}
            return {"type": outcome, "error": names.get(type(error), type(error).__name__)}


def declare_first_queue() -> None:
    """A quorum queue gets replicas only on the nodes that have joined when it is declared."""
    for server in SERVERS:
        while True:
            try:
                amqp.Connection(server, connect_timeout=TIMEOUT).connect()
                break
            except ERRORS:
                time.sleep(0.5)
    Client().prepare(SERVERS[0], "q0")


def serve() -> None:
    client = Client()
    PROCESSED.mkdir(exist_ok=True)
    for line in sys.stdin:
        op = json.loads(line)
        result = client.perform(op["f"], f"q{op.get('key')}", op.get("value"))
        print(json.dumps({"id": op["id"], **result}), flush=True)


if sys.argv[1:] == ["declare"]:
    declare_first_queue()
else:
    serve()
