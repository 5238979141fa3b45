#!/bin/bash
# Timers of programs, and what a program finds after a pause.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >timers.yaml <<'END'
squall: 2
name: timers
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./timers]}}
checks: [{always: process.runs}]
seeds: 1..2
END
# The probe exits after its checks, so the report quotes its last line.
expect 0 -- "${CC:-cc}" -D_GNU_SOURCE -pthread -o timers "$root/tests/process/timers.c"
expect 0 'all checks passed' -- timeout 60 ./timers
expect 1 'all checks passed' '!failed: ' '!refused-' -- squall run timers.yaml --allow-processes -j1 --recheck 100% # not squall's wording

# An echo server. Each request moves its timeout.
cat >node.py <<'END'
import json, os, select, sys, time
last = time.monotonic()
while True:
    lines = os.read(0, 65536).splitlines() if select.select([0], [], [], 0.002)[0] else []
    if time.monotonic() - last > 0.3:
        sys.exit('%d requests were ready' % len(lines))
    last = time.monotonic()
    for message in map(json.loads, lines):
        body = dict(message['body'], type=message['body']['type'] + '_ok', in_reply_to=message['body']['msg_id'])
        print(json.dumps({'src': message['dest'], 'dest': message['src'], 'body': body}), flush=True)
END
cat >node.yaml <<'END'
squall: 2
name: node
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options: {protocol: maelstrom, workload: echo, command: [python3, -S, ./node.py]}
load: {app: {rate: 200/s, workload: {type: unique-ids}}}
checks: [{always: process.runs}]
seeds: 1
END
# About 80 requests arrive during the pause.
expect 1 ' [5-9][0-9] requests were ready' -- squall run node.yaml --allow-processes \
    --set 'faults=[{name: pause, kind: NodeChaos, action: pause, at: 1s, duration: 400ms}]'

# On a busy CPU, the timer is often already queued when a request cancels it. At most 1,000 timeouts fit in the run.
timers_are_few()
{
    squall replay node.yaml --allow-processes --seed 1 --set system.host.cpu.perMessage=1ms --trace text >trace.txt
    count=$(grep -c ' n1  *timer ' trace.txt)
    echo "$count timers"
    [ "$count" -gt 100 ] && [ "$count" -le 1500 ]
}
holds 'cancelled timers multiply' timers_are_few

finish
