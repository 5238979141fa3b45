#!/bin/bash
# `faultMix` finds libraft's bugs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# shellcheck source=tests/cli/shared/fault_mix.sh
. "$root/tests/cli/shared/fault_mix.sh"

if squall list models | grep -q '^raft '; then
    expect 0 -- squall new find-bugs
    # Each release of libraft has its own bugs.
    if squall list models | grep -q 'libraft 0.15'; then
        set -- '✗ always +raft.commit-current-term' '✗ always +raft.committed-durable'
    else
        set -- '✗ always +raft.election-safety' '✗ never +crash:'
    fi
    expect 1 "$@" '!warning' -- squall run find-bugs.yaml --seed 1..40 -j1
    seeds=6
    drawn find-bugs.yaml >all
    holds "the model's options and actions are drawn" grep -q 'transfer.*snapshotThreshold=' all
    holds 'an unsafe action is not' [ "$(grep -c '\(transfer\|membership\).*reads=lease' all)" = 0 ]
    expect 0 'snapshotThreshold=' '!preVote' -- squall replay find-bugs.yaml --until 1ms --set system.options.preVote=false

    # After the partition, the follower's connection to the leader waits for its retransmission timer.
    cat >backoff.yaml <<'EOF'
squall: 2
name: backoff
time: {warmup: 0s, limit: 14s}
system: {model: raft, nodes: 3, options: {electionTimeout: 200ms, heartbeatTimeout: 50ms}}
load: {steady: {rate: 5/s}}
faults: [{name: cut, kind: NetworkChaos, action: partition, selector: {role: follower}, at: 1s, duration: 7s}]
checks: [{always: leader-stays}]
seeds: 1..5
EOF
    backoff='check("leader-stays") | .fail == 0 and .unknown > 0'
    expect_outcome 3 "$backoff" 'claim("leader-stays").message | contains("TCP")' -- squall run backoff.yaml --set time.limit=15s
    # A permanent fault that cuts no connection changes nothing about that.
    sed 's/^faults: \[/&{name: skew, kind: TimeChaos, timeOffset: 1s, at: 1s, duration: forever}, /' backoff.yaml >skewed.yaml
    expect_outcome 3 "$backoff" 'claim("leader-stays").message | contains("TCP")' -- squall run skewed.yaml --set time.limit=15s
    expect 0 -- squall run backoff.yaml --set time.limit=20s --out longer

    # libraft 0.22 needs failed writes repeated. Each write here starts a segment, and the restart reads them all.
    if squall list models | grep -q 'libraft 0.22'; then
        cat >rewrite.yaml <<'EOF'
squall: 2
name: rewrite
time: {warmup: 3s, limit: 20s}
system: {model: raft, nodes: 3, options: {segmentSize: 1B}}
load: {steady: {rate: 10/s, workload: {updateProportion: 100%}}}
faults:
  - {name: errors, kind: IOChaos, action: fault, errno: EIO, methods: [write, fsync], path: raft.log*, percent: 50%, mode: all, at: 4s, duration: 1s}
  - {name: power, kind: NodeChaos, action: power-loss, mode: all, at: 13s, duration: 100ms}
checks: [{always: no-lost-acked-write}, {always: members-caught-up}, {always: raft.committed-durable}]
seeds: 1..5
EOF
        expect 0 -- squall run rewrite.yaml
    fi
else
    skip 'faults of the Raft models' 'the build omits libraft'
fi

finish
