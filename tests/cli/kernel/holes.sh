#!/bin/bash
# Punched holes and reserved space: what they free, and what a power loss leaves of them.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -D_GNU_SOURCE -o holes "$root/tests/process/holes.c"
cat >s.yaml <<'END'
squall: 2
name: holes
time: {warmup: 0s, limit: 2s}
disk: {default: {capacity: 1MiB}}
system: {model: process, nodes: 1, options: {protocol: none, oneShot: true, command: [./holes]}}
seeds: 1
END
expect 0 -- run

refill()
{
    run --set "system.options.command=[sh, -ec, 'fallocate -l 800K a; fallocate $1 -l 800K a; fallocate -l 800K b']"
}
expect 0 -- refill --punch-hole
expect 1 -- refill --zero-range

# after_loss MODE UNSYNCED PATTERN [OPTION...]
after_loss()
{
    run --set "system.options={protocol: none, command: [./holes, $1], probes: {found: '^found $3\$'}}" \
        --set 'checks=[always: process.runs, sometimes: {probe: found}]' \
        --set "faults=[{name: f, kind: NodeChaos, action: power-loss, unsynced: $2, at: 1s, duration: 100ms}]" "${@:4}"
}
expect 0 -- after_loss synced lost '0 in 0 pages'
expect 0 -- after_loss unsynced lost 'x in 16 pages'
expect 0 -- after_loss unsynced partly '[0xy] in [0-9]+ pages' --seeds 1..8

finish
