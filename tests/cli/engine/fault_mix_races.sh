#!/bin/bash
# The race seeds of `faultMix`, and the key `recordCount` of LoadChaos.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ------------------------------------------------------------------------------------------------ few keys
cat >hot.yaml <<'END'
squall: 2
name: hot
time: {warmup: 0s, limit: 2s}
system: {model: quorum, nodes: 3}
load: {steady: {rate: 100/s, startTime: 5ms, workload: {recordCount: 1000, requestDistribution: uniform, updateProportion: 95%}}}
faults: [{name: hot, kind: LoadChaos, factor: 100%, recordCount: 3, at: 0s, duration: 3s}]
seeds: 1..1
END
count_keys()
{
    squall history out/hot --seed 1 2>/dev/null | grep -Eo ':value \[[0-9]+' | sort -u | wc -l
}
expect_outcome 0 'fault("hot").changed | between(195; 200)' -- squall run hot.yaml --restart
holds 'the load uses 3 keys' [ "$(count_keys)" = 3 ]
holds 'about half of its operations are reads' [ "$(squall history out/hot --seed 1 2>/dev/null | grep -c ':invoke.*:read')" -gt 70 ]
expect_outcome 0 'fault("hot").changed | between(190; 200)' -- squall run hot.yaml --restart \
    --set faults.hot.duration=1s --set faults.hot.factor=200%
holds 'the other keys return after the fault' [ "$(count_keys)" -gt 80 ]
# It adds no operations to a system that does not keep up. Without `recordCount`, it does.
slow=(--restart --set faults.hot.factor=1000% --set network.clients.latency=100ms)
expect_outcome 0 '.cells[0].offered < 250' -- squall run hot.yaml "${slow[@]}"
expect_outcome 0 '.cells[0].offered > 1000' -- squall run hot.yaml "${slow[@]}" --set faults.hot.recordCount=null
expect_outcome 3 'fault("hot").changed == 0' -- squall run hot.yaml --restart --set faults.hot.recordCount=1000

# ----------------------------------------------------------------------------------------- what a seed draws
if ! has_programs; then
    skip 'race seeds' 'the build omits the model process'
    finish
    exit
fi
cat >idle.yaml <<'END'
squall: 2
name: idle
time: {warmup: 0s, limit: 3s}
system:
  groups:
    - {name: db, model: process, nodes: 1, faultModel: {timeout: 200ms},
       options: {protocol: none, command: [sh, -c, 'echo "sees $(nproc)"; exec sleep 99'], ready: {log: sees}}}
    - {name: store, model: quorum, nodes: 3, faultModel: {timeout: 200ms, tolerates: []}}
load: {steady: {rate: 50/s, target: store, workload: {recordCount: 20}}}
checks: [always: no-lost-acked-write]
faultMix: true
seeds: 1..2
END
drawn() { squall replay idle.yaml --allow-processes --out none --until 1ms --program-log --seed "$@"; }
expect 0 'name: mix-race-pauses,' 'name: mix-race-load,.* factor: [2-9][0-9][0-9]%' 'sees 4' -- drawn 5
expect 0 '!mix-race' 'sees 1' -- drawn 6
expect 0 '!mix-race' 'sees 1' -- drawn 5 --set 'faultMix.skip=[races]'
expect 0 mix-race-pauses '!mix-race-load' 'sees 1' -- drawn 5 --set 'faultMix.skip=[load, cpus]'
expect 0 '!mix-race-pauses' mix-race-load -- drawn 5 --set 'faultMix.skip=[stall]'
expect 0 'sees 2' -- drawn 5 --set system.groups.db.options.cpus=2
expect 0 'sees 1' -- drawn 5 --set system.groups.db.options.cpuPerRequest=1ms
expect 0 'name: mix-race-load,.* factor: 100%' -- drawn 5 --set load.steady.rate=900/s
expect 0 'name: mix-race-load,.* factor: 1000%' -- drawn 5 --set load.steady.rate=1/s
expect 0 'name: mix-race-load,.* factor: 400%' -- drawn 5 --set 'load.steady={vus: 2, thinkTime: 10ms, target: store}'
expect 0 mix-race-pauses 'sees 4' -- drawn 6 --set 'system.groups.db.faultModel.tolerates=[races]'
expect 0 '!mix-race' -- drawn 5 --set 'system.groups.db.faultModel.tolerates=[]' --set 'system.groups.store.faultModel.tolerates=[kill, races]'

digest() { squall replay idle.yaml --allow-processes --out none --format json --seed "$@" 2>/dev/null | jq -er .digest; }
holds 'the other seeds do not depend on race seeds' [ "$(digest 4 || echo none)" = "$(digest 4 --set 'faultMix.skip=[races]')" ]

# ---------------------------------------------------------------------------------------------- the template
squall new storage-server >/dev/null
sed -i 's/, valueFormat: text, deletes: 15%//' storage-server.yaml # these servers only store numbers
${CC:-cc} -O2 -pthread -iquote "$root" -o server "$root"/tests/bench/races/{server,late_reference}.c || exit 2
template()
{
    squall run storage-server.yaml --allow-processes --recheck 0% --restart -j1 "${@:2}" \
        --set "system.groups.db.options.command=[./$1]"
}
expect_outcome 1 '.failing == 1' -- template server --fail-fast --seed "$(seq -s , 5 5 40)"
expect_outcome 0 '.coverage.weakness == null' -- template 'server, repaired' --seed 5
old=(--seed 1..5 --set time.limit=3s --set load.writes.rate=10/s --set 'system.groups.db.faultModel.tolerates=[short-write]' --set 'faultMix.add=[slow-disk]')
expect_outcome 0 '.coverage.weakness == "no-race-seeds"' -- template server "${old[@]}"
expect_outcome 0 '.coverage.weakness == null' -- template server "${old[@]}" --set 'faultMix.skip=[races]'

finish
