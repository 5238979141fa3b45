#!/bin/bash
# The example plugins, crash points and delivery orders.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# ---------------------------------------------------------------------------------------------- crashes
plugin -o applied-index.so "$root/models/example/applied-index.c"
cp "$root/models/example/applied-index.yaml" .
expect 0 ' atomic=false +25 +[1-5] ' ' atomic=true +25 +0 ' -- squall run applied-index.yaml --seed 1..25
# A type of values that merge in their own way.
plugin -O0 -fvisibility=hidden -o highest.so "$root/models/example/highest.c" "$root"/models/merging/merge/*.c "$root"/models/merging/branch/*.c \
    "$root"/models/merging/objects/*.c "$root/models/merging/cells.c" -lz -lmd
cp "$root/models/example/highest.yaml" .
expect 0 'branch.conflicts.* 0 +type=highest' '^    conflicts: [0-9]+ in replica merges, .*, all with type=register$' '^PASS' -- \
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
seeds: 1..5
END
expect 0 'causal \.+ passed in 5 of 5 ' -- squall run islands.yaml
plugin -o transactions.so "$root/models/example/transactions.c"
cp "$root/models/example/transactions.yaml" .
expect 0 'strict-serializable: G1a: .* aborted$' ' dirtyReads=false +10 +0 +[0-9.]+%' ' dirtyReads=true +10 +10 +[0-9.]+%' -- \
    squall run transactions.yaml
expect 2 "does not support the steps of this workload, 'take'" -- squall check transactions.yaml --set load.transactions.workload.type=queue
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
expect 0 'CRASH AFTER EVERY I/O' '^    all runs +survived all 12$' -- squall run crashes.yaml
expect 1 'lost [0-9]+ of 12$' -- \
    squall run crashes.yaml --restart --set system.options.journal=wal --set system.options.synchronous=off
sed 's/crashAt: every-io/crashAt: every-io, at: 300ms/' crashes.yaml >twice.yaml
expect 2 "write 'at' or 'crashAt', not both" -- squall check twice.yaml
sed 's/power-loss/kill/' crashes.yaml >killed.yaml
expect 2 "'crashAt' is not valid for the action 'kill'" -- squall check killed.yaml

# ---------------------------------------------------------------------------------------------- other orders of delivery
last='question=who was last'
expect 1 'taken-back: .*in delivery order [123] ' 'the same events in delivery order [123] \(--order\)' -- \
    squall replay any-order --seed 1 --cell "$last"
expect 1 'taken-back: .*in delivery order 0 ' -- squall replay any-order --seed 1 --cell "$last" --order 1
expect 0 ': pass$' -- squall replay any-order --seed 1 --cell 'question=who has reported' --order 2

finish
