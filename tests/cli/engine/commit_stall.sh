#!/bin/bash
# The commit stall of libraft 0.15: a run names it only if it occurs, and `groupCommit` avoids it.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

squall list models | grep -q '^raft ' || { skip "$topic" 'the build omits the Raft models' && finish; exit; }
stall='claims("interference") | select(.topic == "commit-stall")'
quiet="none($stall)"
group=--set=system.options.groupCommit=true

# Four writes arrive during each round trip.
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 3s, limit: 6s}
system: {model: raft, nodes: 3, options: {electionTimeout: 500ms, groupCommit: false}}
network: {default: {latency: 10ms}, clients: {latency: 1ms}}
load: {users: {rate: 200/s, startTime: 2s, workload: {updateProportion: 80%, recordCount: 50}}}
client: {timeout: 500ms, deadline: 500ms}
thresholds: {success: ["rate > 99.9%"]}
seeds: 1
END
if squall list models | grep -q 'libraft 0.15'; then
    expect_outcome 99 "$stall | is({status: 0, expected: false})" "$stall | .observed | contains(\"libraft-commit-stall\")" \
        "$stall | .message | contains(\"groupCommit\")" -- run
    shows 'libraft-commit-stall' 'groupCommit'
    json "$json" '.outcomes[0].answer.headline | contains("groupCommit")'
    expect_outcome 99 "$stall | .expected" -- run --set 'accept=[commit-stall]'
else
    expect_outcome 0 "$quiet" -- run
fi
advice_works commit-stall run "$group"
json "$json" '.outcomes[0].status == 0'
expect_outcome 0 "$quiet" -- run --set system.options.groupCommit=null

# Commits that are late for another reason are no stall.
expect_outcome 0 "$quiet" -- run --set load.users.rate=5/s --set network.default.latency=80ms
for fault in 'kind: NodeChaos, action: pause, selector: {role: leader}' 'kind: NetworkChaos, action: partition, selector: {role: leader}' \
    'kind: NodeChaos, action: pause, mode: all, selector: {role: follower}'; do
    expect_outcome 99 "$quiet" -- run --set network.default.latency=100us --set "faults=[{name: blow, $fault, at: 4s, duration: 1500ms}]"
done

# A deposed leader refuses the requests that it has held, and no model loses or repeats one.
cat >faults.yaml <<'END'
squall: 2
name: faults
extends: s.yaml
time: {limit: 12s}
thresholds: null
client: {deadline: 3s, retry: {maxAttempts: 6}}
load: {users: {rate: 100/s}}
faults:
  - {name: cut, kind: NetworkChaos, action: partition, selector: {role: leader}, at: 3s, duration: 2s}
  - {name: crash, kind: NodeChaos, action: power-loss, selector: {role: leader}, at: 7s, duration: 1s}
checks:
  - always: {consistency: linearizable}
  - always: {invariant: no-lost-acked-write}
END
for model in $(squall list models | grep -Eo '^raft(-sqlite|-dqlite)? '); do
    options='{groupCommit: true, electionTimeout: 500ms}'
    [ "$model" != raft-dqlite ] || options='{groupCommit: true, electionTimeout: 500ms, batch: 64}'
    expect_outcome 0 "$quiet" -- squall run faults.yaml --set "system.model=$model" --set "system.options=$options" --restart
done

# The README shows a retry storm, and the template a healthy store, with any libraft.
awk '/^```/ { inside = $2 == "spike.yaml"; next } inside' "$root/README.md" >spike.yaml
expect_outcome 1 "$quiet" '.cells[0].arms.metastable == 1' '.cells[1].arms.stable == 1' -- squall run spike.yaml --seeds 1 --recheck 0%
expect 0 -- squall new ci-gate
expect_outcome 0 "$quiet" -- squall run ci-gate.yaml --seeds 1..3

finish
