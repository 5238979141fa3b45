"""An HTTP service that makes one PostgreSQL query per request, and retries after a timeout.

The environment holds its settings:

    POOL_SIZE     connections to the database
    QUERY_S       time that each query takes in the database
    TIMEOUT_S     timeout of one attempt, including its wait for a connection
    ATTEMPTS      attempts per request
    RETRY_BUDGET  retries allowed per request on average, such as 0.1, or "none"
    QUEUE_LIMIT   attempts that may wait for a connection, or "none"

An attempt that times out leaves the queue. If its query has started, the query keeps its connection
until it ends, and the result is discarded. That wasted work sustains a retry storm.
"""
import asyncio
import concurrent.futures
import contextlib
import math
import os
import random
import threading

import psycopg2


def limit(name: str) -> float:
    return math.inf if os.environ[name] == "none" else float(os.environ[name])


POOL_SIZE = int(os.environ["POOL_SIZE"])
QUERY_S = float(os.environ["QUERY_S"])
TIMEOUT_S = float(os.environ["TIMEOUT_S"])
ATTEMPTS = int(os.environ["ATTEMPTS"])
RETRY_BUDGET = limit("RETRY_BUDGET")
QUEUE_LIMIT = limit("QUEUE_LIMIT")
BACKOFF_S_MAX = 0.1
TOKENS_MAX = 10.0

pool = concurrent.futures.ThreadPoolExecutor(POOL_SIZE)  # each thread has one connection
thread = threading.local()
unfinished: set[concurrent.futures.Future[None]] = set()
tokens = TOKENS_MAX  # a retry costs one token


def query() -> None:
    if not hasattr(thread, "connection") or thread.connection.closed:
        thread.connection = psycopg2.connect("user=postgres sslmode=disable gssencmode=disable")
        thread.connection.autocommit = True
    thread.connection.cursor().execute("SELECT pg_sleep(%s)", [QUERY_S])


async def respond() -> bytes:
    """Returns the HTTP status of one request."""
    global tokens
    tokens = min(tokens + RETRY_BUDGET, TOKENS_MAX)
    for attempt in range(ATTEMPTS):
        if attempt > 0:
            if RETRY_BUDGET < math.inf and tokens < 1:
                break
            tokens -= 1
            await asyncio.sleep(random.uniform(0, BACKOFF_S_MAX))
        if len(unfinished) >= POOL_SIZE + QUEUE_LIMIT:
            break
        future = pool.submit(query)
        unfinished.add(future)
        future.add_done_callback(unfinished.discard)
        with contextlib.suppress(asyncio.TimeoutError, psycopg2.Error):
            await asyncio.wait_for(asyncio.wrap_future(future), TIMEOUT_S)
            return b"200 OK"
    return b"503 Service Unavailable"


async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with contextlib.closing(writer), contextlib.suppress(asyncio.IncompleteReadError, ConnectionError):
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 %s\r\nContent-Length: 0\r\nConnection: close\r\n\r\n" % await respond())


async def main() -> None:
    server = await asyncio.start_server(serve, "0.0.0.0", 8080)
    print("listening on port 8080", flush=True)
    await server.serve_forever()


asyncio.run(main())
