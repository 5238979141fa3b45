#!/bin/bash
# Acknowledged writes are counted without a check. Stale reads and evictions are no loss.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

lost='claims("check") | select(.name == "no-lost-acked-write") | .status == 1'
kept='.cells[0].writes | .acknowledged > 0 and .kept > 0 and .lost == 0'
cat >s.yaml <<'END'
squall: 2
name: s
time: {limit: 12s}
system: {model: sqlite-single, nodes: 1, options: {synchronous: off}}
load: {users: {rate: 50/s}}
faults: [{name: cut, kind: NodeChaos, action: power-loss, at: 7s, duration: 1s}]
seeds: 1..3
END
expect_outcome 1 "$lost" '.cells[0].writes.lost > 0' -- run
expect_outcome 0 "$kept" -- run --set system.options.synchronous=full
expect_outcome 0 '.cells[0].writes.missed > 0' -- run --set system.faultModel.mayLoseWrites=true
expect_outcome 0 -- run --set 'system={model: server, nodes: 1}'
# A tier has the promise of its store.
tiers='{groups: [{name: front, model: server, nodes: 1, options: {target: db}, clients: [{target: db}]},
  {name: db, model: sqlite-single, nodes: 1, options: {synchronous: off}}]}'
expect_outcome 1 "$lost" -- run --set "system=$tiers" --set 'faults[0].selector={group: db}'

has_programs || { finish; exit; }
cat >store.py <<'END'
import os
import time
from http.server import BaseHTTPRequestHandler, HTTPServer

size, lag = int(os.environ['SIZE']), int(os.environ['LAG'])
log = open('log', 'a+')
log.seek(0)
writes = [line.split() for line in log if os.environ['KEEPS'] == 'yes']


class Store(BaseHTTPRequestHandler):
    def reply(self, status, text=''):
        self.send_response(status)
        self.send_header('Content-Length', str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    def do_PUT(self):
        writes.append([self.path, self.rfile.read(int(self.headers['Content-Length'])).decode(), time.time()])
        print(*writes[-1], file=log, flush=True)
        self.reply(200)

    def do_GET(self):
        found = [value for key, value, at in writes[-size:] if key == self.path and float(at) + lag <= time.time()]
        self.reply(200, found[-1]) if found else self.reply(404)


HTTPServer(('', 80), Store).serve_forever()
END
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 12s}
system:
  model: process
  nodes: 1
  options: {protocol: http, port: 80, command: [/usr/bin/python3, ./store.py], ready: {port: 80}, environment: {SIZE: 1000, LAG: 0, KEEPS: 'yes'}}
load:
  users:
    rate: 10/s
    workload: {requestDistribution: uniform}
    requests: [{operation: write, method: PUT, path: "/{key}", body: "{value}"}, {operation: read, path: "/{key}"}]
faults: [{name: restart, kind: NodeChaos, action: restart, at: 6s}]
seeds: 1
END
with=--set=system.options.environment
expect_outcome 0 "$kept" -- run
expect_outcome 1 "$lost" -- run "$with.KEEPS=no"
expect_outcome 0 "$kept" -- run "$with.LAG=40"
expect_outcome 1 "$lost" -- run "$with.LAG=40" "$with.KEEPS=no"
expect_outcome 0 '.cells[0].writes | .missed > 0 and .lost == 0' -- run "$with.SIZE=10"
# The run with the host's memory figures evicts too.
redis='{protocol: redis, port: 6379, command: [redis-server, --protected-mode, "no", --appendonly, "yes", --maxmemory, 2mb, --maxmemory-policy, allkeys-lru]}'
expect_outcome 0 '.cells[0].writes.missed > 0' -- run --set "system.options=$redis" --set 'load={users: {rate: 50/s, workload: {valueSize: 16KiB}}}'

finish
