#!/bin/bash
# What a built-in client pays: the bytes of a response, the round trip of a connection, and its connection at a timeout.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
run()
{
    squall run "$1.yaml" --allow-processes --restart -j1 --recheck 0 "${@:2}"
}
option=--set=system.options
# takes FROM TO: every request succeeds, after a time between these two.
takes()
{
    echo "--set=thresholds={success: [rate == 100%], latency: [min > $1, max < $2]}"
}
# logs NAME: only this entry of `forbiddenLog` matches.
logs()
{
    echo "[.findings[].check] == [\"$1\"]"
}

# ---------------------------------------------------------------------------------------------- HTTP
cat >server.py <<'END'
"""It serves one connection at a time. /N sends N bytes, /slow waits for its caller to leave, and /open has no length."""
import select
from http.server import BaseHTTPRequestHandler, HTTPServer


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == '/slow':
            print('caller left' if select.select([self.connection], [], [], 0.5)[0] else 'caller stayed', flush=True)
        size = {'/slow': 0, '/open': 500000}.get(self.path)
        self.send_response(200)
        if size is None:
            self.send_header('Content-Length', size := int(self.path[1:]))
        self.end_headers()
        self.wfile.write(b'x' * size)


HTTPServer(('', 80), Handler).serve_forever()
END
scenario http.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: http, command: [/usr/bin/python3, -S, ./server.py], ready: {port: 80}}}
load: {users: {rate: 1/s, duration: 2s, requests: [{path: /0}]}}
client: {timeout: 2s, retry: {maxAttempts: 1}}
accept: [ignored-cpu]
seeds: 1
END
path()
{
    echo "--set=load.users.requests=[{path: /$1}]"
}
narrow=--set=network.clients.bandwidth=10mbit
far=--set=network.clients.latency=50ms
expect_outcome 0 -- run http "$narrow" "$(path 1000000)" "$(takes 790ms 810ms)"
expect_outcome 0 -- run http "$narrow" "$(path open)" "$(takes 390ms 410ms)"
expect_outcome 0 -- run http "$narrow" "$(takes 1us 5ms)"
# A handshake does not occupy the server, which would otherwise serve 10 requests per second.
expect_outcome 0 -- run http "$far" --set load.users.rate=40/s "$(takes 190ms 210ms)"
slow=("$(path slow)" --set client.timeout=100ms --set 'accept=[ignored-cpu, untested-load]')
seen='{left: caller left, stayed: caller stayed}'
expect_outcome 1 "$(logs left)" -- run http "${slow[@]}" "$option.forbiddenLog=$seen"
expect_outcome 1 "$(logs stayed)" -- run http "${slow[@]}" "$option.forbiddenLog=$seen" "$option.onTimeout=wait"
expect 2 @invalid-option -- run http "$option.onTimeout=cancel"
expect 2 @invalid-option -- run http "$option.onTimeout=wait" "$option.protocol=client" --set load.users.requests=null

# ---------------------------------------------------------------------------------------------- Redis
scenario redis.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system:
  model: process
  nodes: 1
  options:
    command: [redis-server, --protected-mode, "no", --repl-diskless-sync-delay, 0, --loglevel, verbose]
    ready: {port: 6379}
    connections: 1
load: {users: {rate: 2/s, workload: {recordCount: 1}}}
client: {timeout: 500ms, retry: {maxAttempts: 1}}
seeds: 1
END
test_redis()
{
    expect_outcome 0 -- run redis "$narrow" --set time.warmup=1s "$(takes 155ms 170ms)" \
        --set 'load.users={vus: 1, thinkTime: 200ms, workload: {recordCount: 1, valueSize: 200KB, order: update-then-read}}'
    expect_outcome 0 -- run redis "$far" --set load.users.duration=3s --set 'thresholds={latency: [max > 190ms, max < 210ms, med < 110ms]}'
    # WAIT blocks until its timeout, because there is no replica.
    set -- "$option.wait=1" "$option.waitTimeout=300ms" --set client.timeout=100ms --set 'accept=[untested-request]' \
        --set load.users.workload.updateProportion=50% "$option.forbiddenLog={closed: Client closed connection}"
    expect_outcome 1 "$(logs closed)" -- run redis "$@"
    expect_outcome 0 -- run redis "$@" "$option.onTimeout=wait"
    set -- --set system.nodes=2 "$option.arguments={n2: [--replicaof, n1, 6379]}" \
        --set load.users.rate=50/s --set 'checks=[always: {consistency: linearizable}]' --seed 1..3 \
        --set 'faults=[{name: cut, kind: NetworkChaos, action: partition, selector: {node: n2}, at: 2s, duration: 1s}]'
    expect_outcome 0 -- run redis "$@"
    expect_outcome 1 'check("linearizable").fail == 3' -- run redis "$@" "$option.reads=any"
}

# ---------------------------------------------------------------------------------------------- PostgreSQL
scenario postgres.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system:
  model: process
  nodes: 1
  options:
    protocol: postgres
    environment: {PGDATA: data, PGHOST: /tmp, PGUSER: postgres}
    setup: [sh, -ec, "initdb -U postgres -A trust --no-locale --wal-segsize=1 --no-sync; echo 'host all all all trust' >>data/pg_hba.conf"]
    command: [postgres, -h, 0.0.0.0, -k, /tmp, --shared_buffers=16MB]
    ready: {log: ready to accept}
    forbiddenLog: {closed: unexpected EOF|connection to client lost, canceled: due to user request}
    commands: {lock: "psql -c 'BEGIN; LOCK squall.kv; SELECT pg_sleep(1); COMMIT'"}
load: {users: {rate: 5/s, workload: {recordCount: 5}}}
client: {timeout: 100ms, retry: {maxAttempts: 1}}
faults: [{name: lock, kind: AppChaos, signal: lock, at: 1s}]
accept: [ignored-cpu]
seeds: 1
END
test_postgres()
{
    expect_outcome 1 "$(logs closed)" -- run postgres
    expect_outcome 1 "$(logs canceled)" -- run postgres "$option.onTimeout=cancel"
    expect_outcome 0 -- run postgres "$option.onTimeout=wait"
}

# ---------------------------------------------------------------------------------------------- etcd
cat >gateway.py <<'END'
"""Passes connections to etcd. It denies the path DENIED, and leaves the path HUNG without a response."""
import asyncio
import os

DENIAL = b'{"error":"etcdserver: permission denied","message":"etcdserver: permission denied","code":7}'


async def copy(reader, writer):
    while data := await reader.read(65536):
        writer.write(data)
    writer.close()


async def serve(reader, writer):
    from_etcd, to_etcd = await asyncio.open_connection('127.0.0.1', 2479)
    responses = asyncio.create_task(copy(from_etcd, writer))
    while data := await reader.read(65536):
        if os.environb[b'DENIED'] in data:
            writer.write(b'HTTP/1.1 403 Forbidden\r\nContent-Length: %d\r\n\r\n%s' % (len(DENIAL), DENIAL))
        elif os.environb[b'HUNG'] in data:
            await asyncio.gather(reader.read(), return_exceptions=True)
            print('caller left', flush=True)
        else:
            to_etcd.write(data)
    responses.cancel()


async def main():
    await (await asyncio.start_server(serve, '0.0.0.0', 2379)).serve_forever()

asyncio.run(main())
END
scenario etcd.yaml <<'END'
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: 1
  options:
    protocol: etcd
    requires: {etcd: etcd-server}
    environment: {DENIED: /nothing, HUNG: /nothing}
    forbiddenLog: {closed: caller left}
    command:
      - sh
      - -c
      - |
        /usr/bin/python3 -S $0 &
        exec etcd --data-dir=data --listen-client-urls=http://127.0.0.1:2479 --advertise-client-urls=http://127.0.0.1:2479
      - ./gateway.py
    ready: {log: serving insecure client requests|serving client traffic}
load: {users: {rate: 40/s, workload: {type: watch, recordCount: 3}}}
client: {timeout: 200ms, retry: {maxAttempts: 1}}
checks: [always: {invariant: revisions}]
accept: [ignored-cpu]
seeds: 1
END
test_etcd()
{
    expect_outcome 0 -- run etcd
    expect_outcome 3 '.claims[.answer.claim].topic == "rejected-login"' -- run etcd "$option.environment.DENIED=/kv/compaction"
    expect_outcome 1 "$(logs closed)" -- run etcd "$option.environment.HUNG=/kv/compaction"
    expect_outcome 0 -- run etcd "$option.environment.HUNG=/kv/compaction" "$option.onTimeout=wait"
}

if command -v redis-server >/dev/null; then test_redis; else skip Redis 'redis-server is not installed'; fi
if command -v etcd >/dev/null; then test_etcd; else skip etcd 'etcd is not installed'; fi
if command -v postgres >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null; then
    test_postgres
else
    skip PostgreSQL 'postgres is not installed'
fi
finish
