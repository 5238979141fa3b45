#!/bin/bash
# The connections of loads through a Service: Redis, PostgreSQL, and a client program with plain TCP.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

run() { squall run s.yaml --allow-processes --restart -j1 --recheck 0% "$@"; }
# system PORT OPTIONS CLOSE [TARGET [GROUP]]: the only pod is no endpoint from 1 s to 4 s. CLOSE ends its connections at 3 s.
system()
{
    cat >s.yaml <<END
squall: 2
name: s
time: {warmup: 0s, limit: 6s}
system:
  groups:
    - name: db
      model: process
      nodes: 1
      options: {pod: db, labels: {app: db}, port: $1, $2,
        readinessProbe: {command: [sh, -c, 'test ! -e down && $ready'], period: 500ms, failures: 1},
        commands: {down: 'touch down', up: 'rm down', close: '$3'}}
    ${5:-}
services: [{name: db, selector: {app: db}, ports: [{port: 1, targetPort: $1}]}]
network: {endpointDelay: 10ms}
load: {ops: {rate: 10/s, executor: constant-arrival-rate, target: ${4:-db}, workload: {recordCount: 5}}}
client: {count: 2, timeout: 500ms, retry: {maxAttempts: 1}}
faults: [$(signal down 1s), $(signal close 3s), $(signal up 4s)]
thresholds: {failures: [count > 6, count < 19]}
seeds: 1
END
}
signal()
{
    echo "{name: $1, kind: AppChaos, signal: $1, selector: {group: db}, at: $2}"
}
# Kept connections outlast the endpoint. Their replacements are refused for 1 s, until it returns.
test_connections()
{
    expect_outcome 0 -- run
}

if command -v postgres >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/postgres' >/dev/null; then
    ready='test -s data/postmaster.pid && grep -q ready data/postmaster.pid'
    system 5432 "protocol: postgres, requires: {postgres: postgresql}, environment: {PGDATA: data, PGHOST: /tmp, PGUSER: postgres},
        setup: [sh, -ec, 'initdb -U postgres -A trust --no-locale --wal-segsize=1 --no-sync; echo host all all all trust >>data/pg_hba.conf'],
        command: [postgres, -h, 0.0.0.0, -k, /tmp, --shared_buffers=16MB]" \
        'psql -c "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE client_addr IS NOT NULL"'
    test_connections
else
    skip PostgreSQL 'postgres is not installed'
fi

# Each operation is a PING on the client's own connection.
cat >client.sh <<'END'
while read -r request; do
    id=${request#*\"id\":}
    type=ok
    { echo PING >&3 && read -r _ <&3; } || { { exec 3<>/dev/tcp/db/1; } && echo PING >&3 && read -r _ <&3; } || type=fail
    echo "{\"id\":${id%%,*},\"type\":\"$type\",\"value\":null}"
done
END
if command -v redis-server >/dev/null; then
    ready='redis-cli ping'
    system 6379 "protocol: redis, command: [redis-server, --protected-mode, 'no']" 'redis-cli client kill type normal'
    test_connections
    system 6379 "protocol: none, command: [redis-server, --protected-mode, 'no']" 'redis-cli client kill type normal' client \
        "- {name: client, model: process, nodes: 1, options: {protocol: client, copies: 1, command: [bash, -c, 'trap : PIPE; . $work/client.sh']}}"
    test_connections
else
    skip Redis 'redis-server is not installed'
fi

finish
