#!/bin/bash
# `exceptLast` lets a crash lose the latest acknowledged writes, and no older one.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 8s}
system:
  model: process
  nodes: 1
  options:
    protocol: redis
    ready: {port: 6379}
    requires: {redis-server: redis-server}
    environment: {LOG: "yes", FSYNC: everysec}
    command: [sh, -c, 'exec redis-server --protected-mode no --save "" --appendonly $LOG --appendfsync $FSYNC']
load: {writes: {rate: 20/s, workload: {recordCount: 40, updateProportion: 80%}}}
faults: [{name: crash, kind: NodeChaos, action: power-loss, unsynced: lost, at: 5.7s, duration: 100ms}]
checks: [always: {invariant: no-lost-acked-write, exceptLast: 2s}]
seeds: 1
END
fails() { expect_outcome 1 '[.findings[].check] == ["no-lost-acked-write"]' -- run "$@"; }
expect_outcome 0 '.answer.text | contains("2s")' -- run
fails --set 'checks=[{always: no-lost-acked-write}]'
fails --set system.options.environment.FSYNC=no
fails --set system.options.environment.LOG=no
# A paused store cannot sync.
expect 0 -- run --set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 2.7s, duration: 3.1s},
                                {name: crash, kind: NodeChaos, action: power-loss, unsynced: lost, at: 5.7s, duration: 100ms}]'
# A period that covers every write tests nothing.
expect_outcome 3 'claim("no-lost-acked-write").gap == "no-old-write"' -- \
    run --set system.options.environment.LOG=no --set 'checks[0].always.exceptLast=1m'
# One seed with an old write is enough for its configuration.
early=(--set faults.crash.at=null --set 'faults.crash.every={mean: 1s, distribution: exponential}'
    --set 'faults.crash.between=[1s, 2.5s]' --set time.limit=3s)
expect 3 -- run "${early[@]}" --seed 1
expect 0 -- run "${early[@]}" --seed 1..8
# An orderly stop may lose nothing, but a kill at the same time may.
stop='name: stop, kind: NodeChaos, action: restart, at: 1s'
fails --set "faults=[{$stop, gracePeriod: 5s}]" --set system.options.environment.LOG=no
expect 0 -- run --set "faults=[{$stop, gracePeriod: 5s}]"
expect 3 -- run --set "faults=[{$stop}]" --set system.options.environment.LOG=no
expect 2 @missing-prerequisite -- run --set 'checks=[{always: {consistency: linearizable, exceptLast: 1s}}]'

finish
