#!/bin/bash
# Traffic between programs: each figure of a hop, for programs whose every request is known.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/traffic_peer.py" .
cat >peers.yaml <<'END'
squall: 2
name: peers
time: {warmup: 0s, limit: 10s}
seeds: 1..2
system:
  groups:
    - name: web
      model: process
      nodes: 1
      options: {protocol: none, command: [/usr/bin/python3, -S, ./traffic_peer.py, server], ready: {port: 8000}}
    - name: app
      model: process
      nodes: 1
      options: {protocol: none, command: [/usr/bin/python3, -S, ./traffic_peer.py, client], oneShot: true}
END
run() { squall run "$@" --allow-processes --jobs 1 --recheck 0%; }
unknown='requests: null, failures: null, abandoned: null, in_flight_max: null, mean_s: null'

expect_outcome 0 '[.hops[].port] | sort == [7000, 7001, 8000, 8001]' \
    '.hops[] | select(.port == 8000) | is({caller: "app", callee: "web", protocol: "http", connections: 8,
        failed_connections: 0, requests: 20, failures: 10, errors: 2, abandoned: 6, in_flight_max: 3, unparsed_bytes: 0})' \
    '.hops[] | select(.port == 8000) | .mean_s | between(0.010; 0.013)' \
    ".hops[] | select(.port == 7000) | is({protocol: \"unknown\", bytes_sent: 18, bytes_received: 36, $unknown})" \
    ".hops[] | select(.port == 7001) | is({connections: 2, failed_connections: 2, $unknown})" \
    ".hops[] | select(.port == 8001) | is({protocol: \"http\", unparsed_bytes: 8, $unknown})" -- run peers.yaml --out whole
shows 'app -> web:8000 +http +8 +0 +20 +10 +6 ' 'app -> web:7000 +unknown +2 +0 +- +- +- +-$'

# The server holds the abandoned requests for 2 s. The time series add up to the totals.
series="SELECT group_concat(n, ' ') FROM (SELECT w.in_flight n FROM hop_window w JOIN hop USING(run_id, ord)
    WHERE port = 8000 AND run_id = (SELECT min(run_id) FROM run) ORDER BY t_ns LIMIT 4)"
expect 0 '^3 3 0 0$' -- sqlite3 whole/results.sqlite "$series"
expect 0 '^20\|10\|6$' -- sqlite3 whole/results.sqlite 'SELECT sum(w.requests), sum(w.failures), sum(w.abandoned)
    FROM hop_window w JOIN hop USING(run_id, ord) WHERE port = 8000'

# Merged shards have the same hops.
run peers.yaml --shard 1/2 --out parts >/dev/null 2>&1
run peers.yaml --shard 2/2 --out parts >/dev/null 2>&1
expect 0 -- squall merge parts
expect 0 '^20\|6$' -- sqlite3 parts/results.sqlite 'SELECT requests, abandoned FROM v_hop WHERE port = 8000'

# A built-in client is a caller too. Its timeouts are abandoned requests, and the warm-up does not count.
cat >load.yaml <<'END'
squall: 2
name: load
time: {warmup: 1s, limit: 3s}
seeds: 1
system:
  groups:
    - name: web
      model: process
      nodes: 1
      options: {protocol: http, port: 8000, command: [/usr/bin/python3, -S, ./traffic_peer.py, server], ready: {port: 8000}}
load:
  fast: {rate: 10/s, arrivals: uniform, requests: [{path: /ok}]}
  slow: {rate: 5/s, arrivals: uniform, requests: [{path: /slow}], client: {timeout: 100ms, retry: {maxAttempts: 1}}}
accept: [untested-load: slow]
END
expect_outcome 0 '.hops[] | select(.caller == "fast") | is({caller_kind: "load", requests: 20, failures: 0})' \
    '.hops[] | select(.caller == "slow") | is({requests: 10, abandoned: 10, mean_s: null})' -- run load.yaml
finish
