#!/bin/bash
# IPv6 between programs, with faults, and socket options (tests/process/ipv6.py). differential.sh compares local sockets with Linux.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/ipv6.py" .

# scenario CASE [ACTION]: the network fault affects n2 from 1 s to 2 s.
scenario()
{
    cat >ipv6.yaml <<END
squall: 2
name: ipv6
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: ${nodes:-1}
  options: {command: [python3, -S, ./ipv6.py, $1], protocol: none}
network: {default: {latency: 1ms, jitter: 0s}}
faults: [${2:+"{name: fault, kind: NetworkChaos, selector: {node: n2}, action: $2, at: 1s, duration: 1s}"}]
checks:
  - always: {invariant: process.runs}
accept: [untested-service]  # the program closes its ports when it has passed
seeds: 1
END
}

# passes CASE [ACTION]
passes()
{
    scenario "$@"
    expect 0 ' n1 +passed' '!Error' -- squall replay ipv6.yaml --seed 1 --allow-processes --program-log
}

nodes=2 passes connections partition
nodes=2 passes datagrams 'bandwidth, bandwidth: {rate: 160kbit}'
nodes=3 passes groups partition
passes interfaces
passes options

scenario without_effect
expect 0 'refused-call: setsockopt \(TCP_CONGESTION\)[^(]*$' -- squall run ipv6.yaml --allow-processes -j1
scenario outside
expect 3 'refused-connection: "\[2001:db8::1\]:80"' -- squall run ipv6.yaml --allow-processes -j1

for server in redis_on_both redis_on_ipv6; do
    scenario $server
    expect 0 -- squall run ipv6.yaml --allow-processes -j1 --set system.options.protocol=redis --set system.options.reads=any \
        --set 'load={reads: {rate: 5/s, workload: {updateProportion: 0%}}}' --set 'thresholds={success: ["rate > 99%"]}'
done

finish
