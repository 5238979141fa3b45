#!/bin/bash
# The key `regression`: what it waives, and what it demands. tests/bugs/shrunk.py tests the scenarios that `shrink` writes.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The only write has no time before the crash, and the loss hits nothing.
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 1200ms}
system: {model: sqlite-single, nodes: 1}
load: {writes: {operations: 1, startTime: 1s, workload: {recordCount: 1, updateProportion: 100%}}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, at: 1001ms, duration: 10ms}
  - {name: idle, kind: IOChaos, action: fault, errno: EIO, at: 1100ms, duration: 1ms}
checks: [always: no-lost-acked-write]
regression: {faults: [crash], loads: [writes]}
seeds: 1
END
lacks()
{
    expect_outcome 3 "[.claims[] | select(.status != 0) | .name] == [\"untested-regression: $1\"]" -- squall run s.yaml --restart "${@:2}"
}
expect 3 -- squall run s.yaml --set regression=null --out plain
expect 0 -- squall run s.yaml
snapshot pass answer
expect_replay 0 -- squall replay s.yaml
lacks idle --set 'regression.faults=[crash, idle]'
lacks crash --set faults.crash=null
lacks other --set 'regression.loads=[other]'
lacks writes/update --set 'regression.served=[writes/update]'
expect 0 -- squall run s.yaml --restart --set 'regression.served=[writes/update]' --set load.writes.startTime=500ms
# A slow disk makes the store as good as dead, unless its clients are patient.
lacks writes --set disk.default.fsync=2s --set client.timeout=1s
expect_replay 3 '.reason == "untested-regression"' -- squall replay s.yaml --set disk.default.fsync=2s --set client.timeout=1s
# The summary must not call it alive only because the scenario accepts its dead load.
expect 0 -- squall run s.yaml --restart --set disk.default.fsync=2s --set client.timeout=1s --set 'accept=[untested-load]'
snapshot waived answer
patient=(--restart --set disk.default.fsync=2s --set client.timeout=1m --set client.deadline=1m --set regression.within=2m)
advice_works untested-regression squall run s.yaml "${patient[@]}"
expect 0 -- squall run s.yaml "${patient[@]}"

# The only write comes just before the crash. A test in which it fails has tested nothing.
scenario async.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: primary-backup, nodes: 2, options: {acks: async}}
load: {writes: {rate: 200/s, arrivals: poisson, workload: {recordCount: 1, updateProportion: 100%}}}
faults: [{name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 1001ms, duration: 100ms}]
checks: [always: no-lost-acked-write]
seeds: 1..50
END
expect 1 -- squall run async.yaml
expect 0 -- squall shrink out/async -o small.yaml
expect_outcome 3 'claim("untested-regression: writes/update").status == 3' -- squall run small.yaml --set disk.default.fsync=100ms

# With this budget, the check for lost writes stays. The replicas are then compared only if their check is listed too.
if has_programs && command -v redis-server >/dev/null; then
    expect 0 -- squall shrink "$root/tests/replicas/redis/base.yml" --allow-processes -j1 --seed 1 --max-runs 1 -o replica.yaml \
        --set 'system.options.arguments={n2: [--masterauth, wrong]}' --set time.limit=2s --set 'faults=[]'
    expect_outcome 1 '[.findings[].check] == ["replicas-agree"]' -- squall run replica.yaml --allow-processes -j1 --recheck 0%
else
    skip 'a shrunk failure of a replica' 'redis-server is not installed'
fi

finish
