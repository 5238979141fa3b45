#!/bin/bash
# UDP between programs, with faults (tests/process/udp.py). differential.sh compares local UDP with Linux.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/udp.py" .

# scenario CASE [FAULT]: the fault lasts from 1 s to 2 s.
scenario()
{
    cat >udp.yaml <<END
squall: 2
name: udp
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: ${nodes:-2}
  options: {command: [python3, -S, ./udp.py, $1], protocol: none}
network: {default: {latency: 1ms, jitter: 0s}}
faults: [${2:+"{name: fault, $2, at: 1s, duration: 1s}"}]
checks:
  - always: {invariant: process.runs}
seeds: 1
END
}

# passes CASE [FAULT]
passes()
{
    scenario "$@"
    expect 0 ' n1 +passed' '!Error' -- squall replay udp.yaml --seed 1 --allow-processes --log node=n1
}

network='kind: NetworkChaos, selector: {node: n2}, action:'
passes dropped "$network partition"
passes dropped "$network loss, loss: 100%"
passes duplicated "$network duplicate, duplicate: 100%"
passes delayed "$network delay, delay: {latency: 40ms}"
passes clogged "$network clog"
passes narrowed "$network bandwidth, bandwidth: {rate: 160kbit}"
passes paused 'kind: NodeChaos, action: pause, selector: {node: n1}'
passes killed 'kind: NodeChaos, action: kill, selector: {node: n2}'
passes powered_off 'kind: NodeChaos, action: power-loss, selector: {node: n2}'
passes errors
passes buffers
nodes=3 passes groups "$network partition"
nodes=1 passes shared

nodes=1 scenario outside
expect 3 'refused-connection: "192.0.2.1:8125"' -- squall run udp.yaml --allow-processes -j1
nodes=1 scenario unsupported
expect 0 'refused-call: .*sendto \(MSG_MORE' ' setsockopt \(UDP_CORK\)' -- \
    squall run udp.yaml --allow-processes -j1

finish
