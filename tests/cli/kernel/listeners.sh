#!/bin/bash
# SYN cookies, deferred accepts, old connections and the counters of sockets (tests/process/listeners.py).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root"/tests/process/{listeners,addresses}.py .
cat >s.yaml <<'END'
squall: 2
name: listeners
time: {warmup: 0s, limit: 25s}
system:
  model: process
  nodes: 2
  options: {command: [python3, -S, -B, ./listeners.py], protocol: none}
network: {default: {latency: 5ms, jitter: 0s}}
faults: [{name: fault, kind: NodeChaos, action: power-loss, selector: {node: n1}, at: 20s, duration: 1s}]
checks: [always: process.runs]
seeds: 1
END
expect 0 ' n1 +ready' ' n2 +passed' '!Error' -- squall replay s.yaml --seed 1 --allow-processes --program-log='*'

finish
