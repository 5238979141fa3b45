#!/bin/bash
# Addresses that move between nodes, with faults (tests/process/virtual_addresses.py). differential.sh compares one node with Linux.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root"/tests/process/{virtual_,}addresses.py .

# scenario CASE [FAULT]: the fault affects n2 from 1 s to 2 s.
scenario()
{
    cat >virtual.yaml <<END
squall: 2
name: virtual
time: {warmup: 0s, limit: 70s}
system:
  model: process
  nodes: 3
  options: {command: [python3, -S, -B, ./virtual_addresses.py, $1], protocol: none}
network: {default: {latency: 1ms, jitter: 0s}}
faults: [${2:+"{name: fault, $2, selector: {node: n2}, at: 1s, duration: 1s}"}]
checks:
  - always: {invariant: process.runs}
seeds: 1
END
}

# passes CASE [FAULT [PATTERN]]
passes()
{
    scenario "$@"
    expect 0 ' n1 +passed' "${3:-passed}" '!Error' -- squall replay virtual.yaml --seed 1 --allow-processes --program-log='*'
}

partition='kind: NetworkChaos, action: partition'
passes moved '' ' n2 +reset'
passes isolated "$partition"
passes unannounced
passes shared
passes vacant
if [ -x /usr/sbin/ip ]; then
    passes flushed
else
    skip 'ip neighbor' 'iproute2 is not installed'
fi
passes queued '' ' n2 +received'
passes handed_on
passes unreachable "$partition"
passes killed 'kind: NodeChaos, action: kill' ' n2 +restarted'
passes powered_off 'kind: NodeChaos, action: power-loss' ' n2 +restarted'

scenario early
expect_outcome 0 '[claims("unmet")] == []' -- squall run virtual.yaml --allow-processes -j1
expect_outcome 3 '[claims("unmet").name] == ["refused-connection: \"10.0.0.100:80\""]' -- \
    squall run virtual.yaml --allow-processes -j1 --set time.limit=4s

scenario unsupported
expect_outcome 0 '[claims("unmet").name | select(startswith("refused-call"))] | length == 5' -- \
    squall run virtual.yaml --allow-processes -j1

# container CAPABILITIES: `holder` adds an address on its second network, and only `near` is on that network.
container()
{
    local image='model: process, nodes: 1, options: {image: box, imagePath: [./oci], protocol: none'
    local probe='command: [sh, -c, "sleep 1; ping -c 1 -W 1 172.28.0.100; echo status $?; sleep 9"]'
    cat >container.yaml <<END
squall: 2
name: container
time: {warmup: 0s, limit: 4s}
system:
  groups:
    - {name: holder, $image, extraCapabilities: [$1], networks: {front: [172.27.0.0/24], back: [172.28.0.0/24]},
       command: [sh, -c, "ip address add 172.28.0.100/24 dev eth0; echo status \$?; sleep 9"]}}
    - {name: near, $image, networks: {back: []}, $probe}}
    - {name: far, $image, networks: {front: []}, $probe}}
checks: [always: {name: holds, command: ip address | grep 172.28.0.100, selector: {group: holder}, at: 3s}]
END
    squall replay container.yaml --seed 1 --allow-processes --program-log='*'
}

if command -v busybox >/dev/null; then
    expect 0 -- "$root/scenarios/compose/make-image.sh" oci box busybox
    expect 0 'holder-1 +status 0' 'near-1 +status 0' 'far-1 +status 1' -- container NET_ADMIN
    expect 1 'holder-1 +status 2' 'near-1 +status 1' -- container SYS_NICE
else
    skip 'addresses of containers' 'busybox is not installed'
fi

finish
