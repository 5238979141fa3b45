#!/bin/bash
# A program's CPU time becomes a fixed cost where it matters. The margins allow for a host that is three times as fast or slow.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || { skip "$topic" 'the build omits the model process' && finish; exit; }
cat >service.py <<'END'
import os
import socketserver
from hashlib import pbkdf2_hmac
from http.server import BaseHTTPRequestHandler


def compute(name):
    pbkdf2_hmac('sha512', b'word', b'salt', 1 + int(os.environ[name]))


class Handler(BaseHTTPRequestHandler):
    wbufsize = -1

    def do_GET(self):
        compute('REQUEST')
        self.send_response(200)
        self.send_header('Content-Length', '0')
        self.end_headers()


class Server(socketserver.TCPServer):
    allow_reuse_address = True
    request_queue_size = 4000


compute('START')
Server(('', 80), Handler).serve_forever()
END
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options: {protocol: http, port: 80, command: [/usr/bin/python3, ./service.py], ready: {port: 80}, environment: {REQUEST: 0, START: 0}}
load: {users: {rate: 5/s}}
thresholds: {latency: ["med < 4ms"]}
seeds: 1
END
heavy=--set=system.options.environment.REQUEST=30000
derived='any(.. | strings; contains("system.derivedCosts=[{group: main"))'
close='claim("speed-dependent").status == 3'
costs() { echo "--set=system.derivedCosts=[{group: main, cpuPerRequest: $1}]"; }

expect_outcome 0 "$derived | not" -- run
expect_outcome 99 "$derived" -- run "$heavy"
cp "$json" first.json
# A second command keeps the costs, and the printed command repeats the run exactly.
expect_outcome 99 "$derived" -- squall run s.yaml --allow-processes "$heavy"
expect 0 -- cmp <(jq '.outcomes[0].digest' first.json) <(jq '.outcomes[0].digest' "$json")
expect 0 -- bash -c "$(jq -r 'first(.. | strings | select(startswith("squall replay") and contains("--expect-hash")))' first.json)"
expect 0 'system.derivedCosts=' -- squall plan s.yaml --allow-processes "$heavy" --export make
expect_outcome 0 "$derived | not" -- squall run s.yaml --allow-processes
expect_outcome 0 "$derived | not" -- run "$heavy" --set 'accept=[ignored-cpu]'
expect_outcome 99 "$derived | not" -- run "$heavy" --set system.options.cpuPerRequest=100ms
expect 2 'squall calibrate' -- run "$heavy" --shard 1/1

# A slow start is an outage.
restart=(--set time.limit=20s --set 'faults=[{name: restart, kind: NodeChaos, action: restart, at: 2s}]' --set load.users.rate=20/s)
expect_outcome 99 "$derived" -- run "${restart[@]}" --set system.options.environment.START=2500000 --set 'thresholds={outage: ["max < 300ms"]}'

# A comparison charges a much slower build, and keeps its baseline's costs otherwise.
gate=(--set thresholds=null --seeds 1..3 --set time.limit=1s)
expect 0 -- run "${gate[@]}" --out light
expect_outcome 99 -- run "${gate[@]}" --baseline light "$heavy"
expect 0 -- run "${gate[@]}" --out heavy "$heavy"
expect 0 -- run "${gate[@]}" --baseline heavy "$heavy"
loose=(--set 'thresholds={latency: ["med < 4s"]}' --seeds 1..3 --set load.users.rate=10/s --set time.limit=1s --set client.timeout=5s "$heavy")
expect 0 -- run "${loose[@]}" --out charged
expect_outcome 0 -- run "${loose[@]}" --baseline charged
expect 0 -- cmp <(squall gate charged --format json | jq '.outcomes[0].cells[0].latency') <(jq '.outcomes[0].cells[0].latency' "$json")

# A verdict must hold at half and at double the costs, until they are written.
expect_outcome 3 "$close" -- run "$(costs 1500us)"
expect_outcome 3 "$close" -- run "$(costs 3ms)"
expect 0 -- squall calibrate s.yaml --allow-processes "$(costs 3ms)" --set system.cpuCosts=./costs.yaml
expect 99 -- run --set system.cpuCosts=./costs.yaml
storm=(--set thresholds=null --set time.limit=10s --set load.users.rate=10/s
    --set 'client={timeout: 500ms, deadline: none, retry: {maxAttempts: 4, backoff: none}}'
    --set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 2s, duration: 2s}]')
expect_outcome 1 '.cells[0].arms.metastable == 1' -- run "${storm[@]}" "$(costs 70ms)"
# The abandoned requests occupy the server for most of a minute, and no client sees their responses.
expect_outcome 1 '.cells[0].arms.metastable == 1' -- run "${storm[@]}" --set system.options.cpuPerRequest=300ms --set load.users.rate=2/s \
    --set client.retry.maxAttempts=10
expect_outcome 3 "$close" -- run "${storm[@]}" "$(costs 35ms)"
expect_outcome 3 "$close" -- run "${storm[@]}" "$(costs 20ms)"
expect_outcome 0 -- run "${storm[@]}" "$(costs 5ms)"

finish
