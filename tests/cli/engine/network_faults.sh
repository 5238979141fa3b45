#!/bin/bash
# Network faults that select ports, connections or packet sizes (tests/process/network_faults.py).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/network_faults.py" "$root/tests/process/etcd_mock.py" .

# scenario CASE FAULT: the fault starts at 1 s on the links of n2.
scenario()
{
    cat >faults.yaml <<END
squall: 2
name: faults
time: {warmup: 0s, limit: ${limit:-10s}}
system:
  model: process
  nodes: 2
  options: {command: [python3, -S, ./network_faults.py, $1], protocol: none}
network: {default: {latency: 1ms, jitter: 0s${link:+, $link}}}
faults: [{name: fault, kind: NetworkChaos, selector: {node: n2}, at: 1s, action: $2}]
checks:
  - always: {invariant: process.runs}
seeds: 1
END
}

# passes CASE FAULT
passes()
{
    scenario "$@"
    expect 0 ' n2 +passed' '!Error' -- squall replay faults.yaml --seed 1 --allow-processes --program-log
}

# counts STATUS FILTER...: runs the last scenario.
counts()
{
    expect_outcome "$@" -- squall run faults.yaml --allow-processes -j1
}

# Each action affects TCP and UDP on its ports, and delays nothing else.
ports='ports: [53, 6000-7000], duration: 1s'
for action in partition 'partition, direction: from' clog 'loss, loss: 100%' 'corrupt, corrupt: 100%' \
    'delay, delay: 900ms' 'bandwidth, bandwidth: 40kbit'; do
    passes one_port "$action, $ports"
done
# Over datagrams, a connection survives only if the end of the delay reorders nothing.
link='transport: datagram' passes one_port "delay, delay: 3s, $ports"
limit=12s passes spared_timers 'partition, ports: 7000, duration: forever'
passes late_probe "delay, delay: 900ms, $ports"
passes duplicated "duplicate, duplicate: 100%, $ports"
passes reordered 'delay, delay: {latency: 100ms, reorder: {reorder: 100%, gap: 2}}, duration: 1s'
scenario idle_never 'partition, ports: 80, duration: forever'
counts 3 'claim("fault").gap == "nothing-exposed"'

passes reset_half 'reset, percent: 50%, ports: 7000'
reset=$(sed -n 's/.* n2  *reset //p' "$log")
counts 0 ".faults[0] | is({passed: 100, changed: $reset})"

idle='idle-drop, idleTimeout: 5s'
limit=20m passes idle "$idle, ports: 7000, duration: forever"
counts 0 '.faults[0] | is({passed: 6, changed: 4})'
passes idle_ended "$idle, duration: 7s"
passes idle_udp "$idle, duration: forever"
scenario idle_kept "$idle, duration: forever"
counts 0 'claim("fault").gap == "kept-alive"'
scenario idle_never "$idle, duration: forever"
counts 3 'claim("fault").gap == "nothing-changed"'

passes black_hole 'loss, loss: 100%, minSize: 1400B, direction: both, duration: 1s'
passes black_hole_ipv6 'loss, loss: 100%, minSize: 1400B, ports: 7000, duration: 1s'
scenario idle_never 'loss, loss: 100%, minSize: 1400B, duration: forever'
counts 3 'claim("fault").gap == "nothing-exposed"'

# The link key `duplicate` applies to UDP, so it is valid with `transport: tcp`.
link='duplicate: 100%' passes duplicated_by_link 'delay, delay: 1ms, duration: 1s'
expect 0 '!@no-effect' -- squall check faults.yaml
expect 0 '@no-effect' -- squall check faults.yaml --set 'network.clients.duplicate=50%'

# Simulated clients use the port of their protocol.
cat >clients.yaml <<END
squall: 2
name: clients
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: etcd, command: [python3, -S, ./etcd_mock.py, ok], ready: {port: 2379}}}
load: {app: {rate: 10/s, workload: {updateProportion: 0%}}}
client: {timeout: 100ms}
faults: [{name: fault, kind: NetworkChaos, action: partition, clients: true, ports: 2379, at: 1s, duration: 1s}]
sweep: {faults.fault.ports: [2379, 2380]}
seeds: 1
END
expect_outcome 0 '.cells[0].success.value < 0.8' '.cells[1].success.value == 1' -- squall run clients.yaml --allow-processes -j1

# refused ID FAULT
refused()
{
    scenario idle "$2"
    expect 2 "@$1" -- squall check faults.yaml
}

for value in 0 65536 http 80- 1-2-3 99999999999; do
    refused invalid-value "partition, duration: 1s, ports: $value"
done
refused reversed-range 'partition, duration: 1s, ports: 90-80'
refused wrong-length 'partition, duration: 1s, ports: []'
refused ineffective-fault "$idle, duration: 5s"
refused unsupported-by-model "$idle, duration: 6s, clients: true"
refused inapplicable-key "$idle, duration: 6s, direction: to"
refused inapplicable-key 'partition, duration: 1s, minSize: 1400B'

# Built-in models have no ports, but their messages have a size.
built_in()
{
    cat >faults.yaml <<END
squall: 2
name: built-in
time: {warmup: 0s, limit: 3s}
system: {model: primary-backup}
load: {app: {rate: 20/s, workload: {valueSize: $1}}}
faults: [{name: fault, kind: NetworkChaos, mode: all, at: 1s, duration: 1s, action: $2}]
seeds: 1
END
}

built_in 100B 'loss, loss: 1%, ports: 80'
expect 2 @unsupported-by-model -- squall check faults.yaml
built_in 100B 'idle-drop, idleTimeout: 100ms'
expect 2 @unsupported-by-model -- squall check faults.yaml
built_in 2000B 'loss, loss: 100%, minSize: 1400B'
counts 0 '.faults[0].changed > 0'

finish
