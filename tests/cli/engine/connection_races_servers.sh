#!/bin/bash
# The comparison of connection_races.sh, with real servers.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/cli/connection_races/compare.sh
. "$root/tests/cli/connection_races/compare.sh"

PATH=$PATH$(printf :%s /usr/lib/postgresql/*/bin)
has()
{
    command -v "$1" >/dev/null || { skip "the races of $1" "$1 is not installed" && false; }
}

# reloads OPTION: each new HAProxy listens on the same port, and stops the old one gracefully.
reloads()
{
    cat >reloads.sh <<END
cat >haproxy.cfg <<CONF
global
  maxconn 100
  nbthread 1
frontend web
  mode http
  option $1
  timeout client 30s
  bind :2379
  http-request return status 200 content-type text/plain string ok
CONF
haproxy -f haproxy.cfg &
while sleep 0.7; do haproxy -f haproxy.cfg -sf \$! & done
END
    scenarios http 97 5 'command: [sh, ./reloads.sh], requires: {haproxy: haproxy}, readyTimeout: 1s, ready: {port: 2379}'
}
arrivals=uniform
if has haproxy; then
    reloads http-keep-alive
    both_lose '["temporarily-unavailable"]'
    reloads idle-close-on-response
    neither_loses
fi

if has redis-server; then
    scenarios redis 97 10 'requires: {redis-server: redis-server},
        ready: {port: 2379}, command: [sh, -c, "(sleep 1; redis-cli -p 2379 -r -1 -i 0.7 client kill type normal) &
        exec redis-server --port 2379 --protected-mode no"]'
    both_lose '["crash"]' --set 'checks=[always: {consistency: linearizable}, always: no-lost-acked-write]'
fi

# The first statement of a transaction is lost, so the failure is definite.
arrivals=poisson
if has postgres; then
    scenarios postgres 8 30 'requires: {postgres: postgresql}, environment: {PGDATA: data}, ready: {log: ready to accept},
        isolation: read-committed,
        setup: [sh, -ec, "initdb -U postgres --no-locale --wal-segsize=1 --no-sync; echo host all all all trust >data/pg_hba.conf"],
        command: [postgres, -h0.0.0.0, -p2379, -k/tmp, --shared_buffers=1MB, --idle_session_timeout=100]'
    both_lose '["temporarily-unavailable"]' --set 'checks=[always: {consistency: linearizable}, always: no-lost-acked-write]'
fi

finish
