#!/bin/bash
# The example plugins, crash points and delivery orders.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------------------- crashes
plugin -o applied-index.so "$root/models/example/applied-index.c"
cp "$root/models/example/applied-index.yaml" .
expect 0 ' atomic=false +25 +([5-9]|1[0-5]) ' ' atomic=true +25 +0 ' -- squall run applied-index.yaml --seed 1..25
# A type of values that merge in their own way.
plugin -O0 -fvisibility=hidden -o highest.so "$root/models/example/highest.c" "$root"/models/merging/merge/*.c "$root"/models/merging/branch/*.c \
    "$root"/models/merging/objects/*.c "$root/models/merging/cells.c" -lz -lnettle
cp "$root/models/example/highest.yaml" .
expect 0 'branch.conflicts.* 0 +type=highest' '^    conflicts: [0-9]+ .* type=register$' '^PASS' -- \
    squall run highest.yaml --seed 1
# Each side of a partition is causally consistent by itself, and so is what comes of them.
scenario islands.yaml <<'END'
time: {warmup: 1s, limit: 20s}
regions: {virginia: {at: [38.9, -77.4]}, ireland: {at: [53.3, -6.3]}, singapore: {at: [1.35, 103.8]}}
system: {model: branch, nodes: 3, region: [virginia, ireland, singapore]}
client: {route: nearest}
load:
  virginia: {region: virginia, rate: 10/s, workload: &few {recordCount: 10, updateProportion: 50%}}
  ireland: {region: ireland, rate: 10/s, workload: *few}
  singapore: {region: singapore, rate: 10/s, workload: *few}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, mode: all, selector: {region: ireland}, at: 5s, duration: 6s}
checks:
  - always: {consistency: causal}
seeds: 1..2
END
expect 0 '✓ always +causal ' -- squall run islands.yaml
plugin -o transactions.so "$root/models/example/transactions.c"
cp "$root/models/example/transactions.yaml" .
expect 0 'strict-serializable: G1a: ' ' dirtyReads=false +10 +0 +[0-9.]+%' ' dirtyReads=true +10 +10 +[0-9.]+%' -- \
    squall run transactions.yaml
expect 2 @unsupported-workload "'take'" -- squall check transactions.yaml --set load.transactions.workload.type=queue
scenario crashes.yaml <<'END'
time: {warmup: 100ms, limit: 600ms}
system: {model: sqlite-single, nodes: 1, options: {journal: truncate, synchronous: extra}}
load:
  writes: {rate: 200/s, workload: {updateProportion: 90%, recordCount: 20}}
faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, crashAt: every-io, between: [200ms, 500ms], duration: 50ms}
checks:
  - always: {invariant: no-lost-acked-write}
seeds: 1..12
END
expect_outcome 0 '.cells[0] | is({runs: 12, pass: 12})' -- squall run crashes.yaml
snapshot survived grep -A1 'I/O'
expect_outcome 1 '.cells[0] | .runs == 12 and .fail > 0' -- \
    squall run crashes.yaml --restart --set system.options.journal=wal --set system.options.synchronous=off
shows "^    [a-z ]+ $(rows out/crashes/results.sqlite "SELECT fail FROM v_cell") [a-z]+ 12$"
sed 's/crashAt: every-io/crashAt: every-io, at: 300ms/' crashes.yaml >twice.yaml
expect 2 @conflicting-keys "'at'.*'crashAt'" -- squall check twice.yaml
sed 's/power-loss/kill/' crashes.yaml >killed.yaml
expect 2 @inapplicable-key "'crashAt'.*'kill'" -- squall check killed.yaml

# ---------------------------------------------------------------------------------------------- other orders of delivery
last='question=who was last'
expect 1 'taken-back: .* order [123] ' ' [123] \(--order\)' -- \
    squall replay crdt-confluence --seed 1 --cell "$last"
expect 1 'taken-back: .* order 0 ' -- squall replay crdt-confluence --seed 1 --cell "$last" --order 1
expect 0 ': pass$' -- squall replay crdt-confluence --seed 1 --cell 'question=who has reported' --order 2

finish
