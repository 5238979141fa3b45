#!/bin/bash
# Nodes that restart with a new address (tests/process/new_address.py).
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/new_address.py" .

# given FAULT [COMMAND [CHECK]]
given()
{
    local command='[python3, -S, ./new_address.py, "${{name}}", "${{address}}"]'
    scenario moved.yaml <<END
time: {warmup: 0s, limit: 5500ms}
system:
  model: process
  nodes: 2
  options:
    protocol: none
    command: ${2:-$command}
    upgrade: ${2:-$command}
    setup: ['true']
    files: {address: '\${{address}}', peers: '\${{nodes "{address}"}}', state: first}
network: {default: {latency: 1ms, jitter: 0s}}
faults: [{name: move, kind: NodeChaos, selector: {node: n2}, newAddress: true, $1}]
checks: [always: ${3:-process.runs}]
seeds: 1
END
}
replay()
{
    squall replay moved.yaml --allow-processes --out none --program-log "$@"
}
run()
{
    squall run moved.yaml --allow-processes --jobs 1 --restart "$@"
}

# The file `state` has no placeholder, so the program's changes to it stay.
given 'action: restart, at: 1s'
expect 0 'passed with first\+\+$' -- replay
expect_outcome 0 'claim("process.runs").result == "PASS"' -- run --recheck 100%
expect 1 'AssertionError' -- replay --set 'faults[0].newAddress=false'
given 'action: kill, at: 1s, duration: 500ms'
expect 0 'passed with first\+\+$' -- replay
given 'action: upgrade, at: 1s'
expect 0 'passed with first\+\+$' -- replay
given 'action: power-loss, unsynced: kept, at: 1s, duration: 500ms'
expect 0 'passed with first\+\+$' -- replay
given 'action: wipe, at: 1s, duration: 500ms'
expect 0 'passed with first\+$' -- replay

# A command gets the addresses of the moment at which it starts. A file gets those of the node's boot.
sleeper='[sleep, "999"]'
given 'action: restart, every: 2s' "$sleeper" "{command: 'echo \${{name}} \${{nodes \"{address}\"}} \$(cat peers)'}"
expect 0 'n1 10.0.0.1,10.2.0.2 10.0.0.1,10.0.0.2$' 'n2 10.0.0.1,10.2.0.2 10.0.0.1,10.2.0.2$' -- replay

# An address that no node has had yet is outside the simulation.
given 'action: restart, at: 1s' "$sleeper" "{command: 'bash -c \"echo >/dev/udp/10.2.0.2/53\"; true'}"
expect_outcome 3 '[.claims[].name | select(test("refused-connection.*10.2.0.2"))] != []' -- run

given 'action: pause, at: 1s, duration: 1s'
expect 2 '@inapplicable-key' -- squall check moved.yaml
scenario built-in.yaml <<END
system: {model: quorum, nodes: 3}
faults: [{name: move, kind: NodeChaos, action: restart, newAddress: true, at: 1s}]
END
expect 2 '@unsupported-by-model' -- squall check built-in.yaml

finish
