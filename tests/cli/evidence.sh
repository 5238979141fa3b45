#!/bin/bash
# A check passes only with its evidence: final reads, updates, a leader, evaluations of an invariant.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

unread='the final reads got no value for [0-9]+ of [0-9]+ keys with acknowledged writes'

# Every line of the list names the evidence of its check.
expect 0 '^no-lost-acked-write .*\[evidence: comparison, update, read-back, read-after-crash\]$' \
    '^leader-stays .*\[evidence: comparison, leader\]$' -- squall list checks
expect 1 -- sh -c 'squall list checks | grep -v "\[evidence: [a-z]"'

# ---------------------------------------------------------------------------------------------- final reads
scenario erased.yaml <<'END'
time: {warmup: 0s, limit: 5s}
system: {model: raft-sqlite, nodes: 3}
load: {shop: {rate: 40/s, workload: {recordCount: 4}}}
faults: [{name: erase, kind: NodeChaos, action: wipe, mode: all, at: 4s, duration: 200ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1
END
expect 3 '\? always +no-lost-acked-write \.+ not evaluated in 1 of 1 runs$' \
    '^ +the final reads got no value for 4 of 4 keys with acknowledged writes$' -- squall run erased.yaml
expect 3 'the final reads got no value for 4 of 4 keys with acknowledged writes' -- squall gate erased
for format in json junit tap github markdown; do
    expect 3 "$unread" -- squall run erased.yaml --format "$format"
done
for type in set counter queue log bank; do
    sed "s/recordCount: 4/&, type: $type/; s/no-lost-acked-write/$type/" erased.yaml >typed.yaml
    expect 3 "\? always +$type \.+ not evaluated" "$unread" -- squall run typed.yaml --out "out/$type"
done
sed 's/^checks: .*/thresholds: {"counter{name:client.lost-writes}": ["count < 1"]}/' erased.yaml >counted.yaml
expect 3 'client.lost-writes \.+ not evaluated' "$unread" -- squall run counted.yaml --out out/counted

# One shard of two is erased, so half of the keys are unread.
sed 's/^system: .*/system: {groups: [{name: shard, model: raft-sqlite, nodes: 3, copies: 2}]}/
    s/mode: all/&, selector: {group: shard-2}/' erased.yaml >shard.yaml
expect 3 'the final reads got no value for 2 of 4 keys with acknowledged writes' -- squall run shard.yaml --out out/shard

# A correct store needs over a minute to return these keys. The final reads wait for it.
scenario distant.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system: {model: sqlite-single, nodes: 1, options: {synchronous: "off"}}
network: {default: {latency: 450ms}}
load: {shop: {rate: 1000/s, workload: {recordCount: 100000, updateProportion: 100%, requestDistribution: uniform}}}
client: {timeout: 5s, deadline: 10s}
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1
END
expect 0 '✓ always +no-lost-acked-write ' -- squall run distant.yaml
holds 'the final reads took over a minute' test "$(rows out/distant/results.sqlite 'SELECT sim_ns FROM run')" -gt 70000000000

# ---------------------------------------------------------------------------------------------- violations and expectations
sed 's/^checks: \[/&{eventually: {predicate: goodput >= 0.9 * baseline, within: 2s}}, /
    s/warmup: 0s, limit: 5s/warmup: 3s, limit: 9s/' erased.yaml >stuck.yaml
expect 1 '✗ eventually +recovers ' 'no-lost-acked-write \.+ not evaluated' -- squall run stuck.yaml --out out/stuck
echo 'expect: {violated: recovers}' >>stuck.yaml
expect 0 'no-lost-acked-write \.+ not evaluated' "$unread" -- squall run stuck.yaml --out out/expected
sed 's/warmup: 0s, limit: 5s/warmup: 3s, limit: 14s/' erased.yaml >permanent.yaml
cat >>permanent.yaml <<'END'
metastability: {trigger: erase}
expect: {verdicts: {permanent: all}}
END
expect 0 'no-lost-acked-write \.+ not evaluated' "$unread" -- squall run permanent.yaml --out out/permanent

# ---------------------------------------------------------------------------------------------- updates and leaders
scenario refused.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: crdt, nodes: 2}
load: {shop: {rate: 30/s, workload: {type: set}}}
checks: [{always: {invariant: convergence}}]
seeds: 1
END
expect 3 '0 of [0-9]+ updates succeeded \(first error: not-supported\)' -- squall run refused.yaml
scenario deposed.yaml <<'END'
time: {warmup: 0s, limit: 30s}
system: {model: raft, nodes: 3}
load: {shop: {rate: 2/s}}
faults: [{name: gone, kind: NodeChaos, action: kill, mode: all, selector: {role: follower}, at: 4s, duration: forever}]
checks: [{always: {invariant: leader-stays}}]
seeds: 1
END
expect 1 'leader-stays: there is no leader at the end of the run' -- squall run deposed.yaml

# ---------------------------------------------------------------------------------------------- invariants of models
scenario compaction.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: bolt-log, nodes: 1}
load: {shop: {rate: 10/s}}
checks:
  - always: {invariant: bolt.compacts}
seeds: 1
END
expect 3 '\? always +bolt.compacts \.+ compared nothing' '!model.always' -- squall run compaction.yaml
expect 3 'line=7.*bolt.compacts' -- squall run compaction.yaml --format github
sed 's/bolt.compacts/model.always/' compaction.yaml >pooled.yaml
expect 3 '\? always +model.always \.+ compared nothing' -- squall run pooled.yaml --out out/pooled
echo 'faults: [{name: tidy, kind: AppChaos, action: signal, signal: compact, value: 1, at: 1s}]' >>compaction.yaml
expect 0 '✓ always +bolt.compacts \.+ passed in 1 of 1 runs \(1 observation checked\)' -- squall run compaction.yaml

# Earlier releases stored the invariants of a model as one row.
python3 -c 'import sqlite3
with sqlite3.connect("out/compaction/results.sqlite") as db:
    db.execute("UPDATE check_count SET name = ?", ["model.always"])'
expect 0 '✓ always +bolt.compacts ' -- squall gate compaction

finish
