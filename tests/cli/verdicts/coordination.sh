#!/bin/bash
# The workloads watch and lock: no false alarms under faults, fencing, messages, export and refusals.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >store.yaml <<'END'
squall: 2
name: store
time: {warmup: 0s, limit: 8s}
system: {model: mvcc, nodes: 1, host: {clock: {drift: 200ppm}}}
network:
  default: {latency: 1ms, jitter: 8ms, distribution: exponential, order: any, loss: 3%}
load:
  changes: {rate: 100/s, workload: {type: watch, watch: {duration: 500ms}}}
  more: {vus: 2, thinkTime: 20ms, workload: {type: watch, recordCount: 3}}
  locks: {rate: 100/s, workload: {type: lock, lock: {ttl: 300ms, holdTime: 200ms, pauseProportion: 30%}}}
  users: {vus: 4, workload: {type: lock, lock: {contenders: 2, ttl: 200ms}}}
client: {timeout: 40ms, deadline: 200ms, retry: {maxAttempts: 3}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, every: 2s, between: [1s, 7s], duration: 100ms}
  - {name: pause, kind: NodeChaos, action: pause, at: 1500ms, duration: 400ms}
  - {name: jump, kind: TimeChaos, action: clock, timeOffset: 1s, clockIds: [CLOCK_MONOTONIC], at: 4s, duration: 300ms}
checks: [{always: revisions}, {always: watch}, {always: lease}, {always: lock}]
seeds: 1..6
END
expect 0 'PASS' -- squall run store.yaml
expect 0 'PASS' -- squall run store.yaml --out duplicates --set network.default.duplicate=5%
expect 0 'PASS' -- squall run store.yaml --out hedged --set client.retry.maxAttempts=1 --set client.hedging.enabled=true \
    --set client.hedging.hedgingDelay=10ms

# A holder that pauses breaks the lock of a correct store, unless it sends a fencing token.
expect_outcome 1 '[claims("check") | select(.status != 0).name] == ["lock"]' 'claim("lock").message | startswith("interleaved-holders: ")' -- \
    squall run store.yaml --seed 1 --out unfenced --set load.locks.workload.lock.fencing=false
snapshot unfenced about 'interleaved-holders'
expect 1 -- squall replay unfenced --seed 1
snapshot unfenced-story about ' lock .* -> '

# A store that loses its disk reuses revisions.
expect 1 'revision-(decreased|reused): #[0-9]+ .* n1' -- squall run store.yaml --seed 1 --out wiped --set 'faults[0].action=wipe'

expect 0 '^\{:type :ok, :f :txn, :value \[\[:put [0-9]+ [0-9]+ 100 \[[0-9]+\]\]' ':f :poll, :value \[\[:poll :all .*\[\[:delete ' \
    'watch .* lock$' -- squall history unfenced --seed 1
holds 'the JSON export has an invocation and a completion for each operation' sh -c \
    'squall history unfenced --seed 1 --to json | python3 -c "
import json, sys
types = [json.loads(line)[\"type\"] for line in sys.stdin]
assert 2 * types.count(\"invoke\") == len(types) > 1000"'
expect 2 @unsupported-workload -- squall history unfenced --seed 1 --model register

# Other checks do not pass on these operations, and these checks do not pass without them.
expect_outcome 3 'claim("linearizable").gap == "not-exercised"' -- \
    squall run store.yaml --seed 1 --out other --set 'checks=[{always: linearizable}]'
expect_outcome 3 'claim("watch").gap == "not-exercised"' -- \
    squall run store.yaml --seed 1 --out none --set 'load.more.workload.watch.pollProportion=0%' \
    --set 'load.changes.workload.watch.pollProportion=0%' --set 'checks=[{always: watch}]'

expect 2 @unsupported-workload "'put'.* mvcc" -- squall run store.yaml --set system.model=quorum
expect 2 @inconsistent-values '100%' -- squall run store.yaml --set load.changes.workload.watch.fromPast=90%
expect 2 @unknown-node -- squall run store.yaml --set load.changes.workload.watch.node=2
expect 2 @invalid-target -- squall run store.yaml --set 'system={groups: [{name: db, model: mvcc, nodes: 1, copies: 2}]}'

# The same operations through `protocol: client`.
if [ -x /usr/bin/python3 ]; then
    cp "$root/tests/process/mvcc_client.py" .
    cat >client.yaml <<'END'
squall: 2
name: client
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {protocol: client, copies: 1, command: [/usr/bin/python3, ./mvcc_client.py]}}
load:
  changes: {rate: 100/s, workload: {type: watch, watch: {duration: 500ms}}}
  locks: {rate: 100/s, workload: {type: lock, lock: {ttl: 300ms, holdTime: 200ms, pauseProportion: 30%}}}
checks: [{always: revisions}, {always: watch}, {always: lease}, {always: lock}]
seeds: 1..1
END
    expect 0 PASS -- squall run client.yaml --allow-processes
    expect 2 @unsupported-workload "'redis'.* watch" -- squall check client.yaml \
        --set 'system.options={protocol: redis, command: [/usr/bin/python3]}'
    expect 1 '✗ always +watch ' '^ +watch: .* delete ' -- squall run client.yaml --allow-processes --out skips \
        --set 'system.options.command=[/usr/bin/python3, ./mvcc_client.py, skip-deletes]'
    expect 1 'process.replies: .*\["put",revision,key,value\]' -- squall run client.yaml --allow-processes --out bare \
        --set 'system.options.command=[/usr/bin/python3, ./mvcc_client.py, bare-events]'
    # A watch that stalls is kept until the end, although later watches work.
    expect 3 '\? always +watch ' -- squall run client.yaml --allow-processes --out stalls \
        --set 'system.options.command=[/usr/bin/python3, ./mvcc_client.py, stall]' --set load.changes.workload.watch.duration=2s
    snapshot stalled-watch about '^ +watch #'
    # The final polls fetch the whole last revision.
    expect 0 PASS -- squall run client.yaml --allow-processes --out single --set load.changes.rate=20/s \
        --set 'system.options.command=[/usr/bin/python3, ./mvcc_client.py, single-events]' \
        --set 'load.changes.workload={type: watch, minSteps: 3, watch: {allKeys: 100%, compactProportion: 0%}}'
else
    skip 'watches and locks through a client' '/usr/bin/python3 is not installed'
fi
finish
