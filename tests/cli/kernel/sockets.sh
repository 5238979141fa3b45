#!/bin/bash
# Sockets, pipes and readiness of programs (tests/process/sockets.c).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -D_GNU_SOURCE -pthread -o sockets "$root/tests/process/sockets.c"
expect 0 'all checks passed' -- ./sockets native

# probe CASE FAULT: the probe exits after its checks, so the report quotes its last line. A probe that hangs has none.
probe()
{
    cat >sockets.yaml <<END
squall: 2
name: sockets
time: {warmup: 0s, limit: 20s}
system:
  model: process
  nodes: 2
  host: {restart: {policy: never}}
  options: {command: [./sockets, $1], protocol: none}
faults:
  - {name: fault, kind: NodeChaos, action: $2, selector: {node: n1}, at: ${3:-1s}, duration: 9s}
checks:
  - always: {invariant: process.runs}
seeds: 2
END
    expect 1 'all checks passed' '!line [0-9]+: .*errno' -- squall run sockets.yaml --allow-processes --restart -j1 # not squall's wording
}

probe local pause 10s
probe loopback pause
probe pause pause
probe fin kill
probe reset kill
probe keepalive power-loss
probe user-timeout power-loss

finish
