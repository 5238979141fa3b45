#!/bin/bash
# The advice of each doubt works: its message names a setting, and that setting makes the doubt go away.
# tested.sh does the same for untested parts. Kinds that need other programs have their `advice_works` in another topic.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

interference_files
# WORD|KEY THAT THE ADVICE NAMES|SETTING...
cat >advice.txt <<'END'
api-server|command|system.options.command=[sleep, 1]
busy-clients|copies|system.options.copies=32
busy-connections|connections|system.options.connections=32
cached-first-boot|cacheFirstBoot|system.options.cacheFirstBoot=false
compressed-response|contains|load.api.requests=[{path: /answer}]
cpu-limit|time.cpuLimit|system.groups.busy.options.command=[./helper, spin, 0]
data-outside-volumes|mounts|system.options.mounts={/data: volume}
discarded-episodes|availability.episodes.settle|availability.episodes.settle=2s
event-limit|time.eventLimit|time.eventLimit=10000
fatal-refusal|command|system.options.command=[sleep, 9]
file-limit|openFiles|system.options.openFiles=8192
host-permissions|hostPermissions|system.options.hostPermissions=true
queue-limit|host.queue.limit|system.host.queue.limit=1000
ignored-cpu|cpuPerRequest|system.options.cpuPerRequest=60ms
ignored-locks|cpus|system.options.cpus=1
ignored-socket-option|command|system.options.command=[sleep, 9]
incompatible-server|protocol|system.options.protocol=http
io-limit|nodes|system.nodes=2|system.options.command=[./helper, unread, 750]
large-value|valueSize|load.ops.workload.valueSize=1KB
never-fails|availability.nodeGroups|availability.nodeGroups=[{name: db, mttf: 90d, mttr: 4h, needed: any}]
no-cpu-cost|cpuPerRequest|system.options.cpuPerRequest=1ms|system.host=null
no-pause-points|pauses|faults.stalls.pauses=false
no-steady-state|time.warmup|load.growing.stages=[{duration: 3h, target: 2/s}]
pod-limit|spares|system.spares=1
shared-durability|mounts|system.options.mounts={/v: volume}
shared-ipc|mounts|system.options.mounts={/v: volume}
speed-dependent|system.cpuReference|system.options.cpuPerRequest=10ms
stuck-client|stuckTimeout|system.options.stuckTimeout=1h
thread-limit|copies|system.options.command=[./helper, fork, 20]
unfinished-requests|time.limit|time.limit=20s
unpinged-watchdog|faults|faults=[]
unsent-requests|client.dropped|client.dropped=failed
unsynced-data-survived|seeds|seeds=1..8
wrong-quorum|availability.services|availability.services=[{name: one, needed: any}]
END
while IFS='|' read -r -a row <&3; do
    doubts="[.outcomes[0].claims[] | select(.topic == \"${row[0]}\")]"
    command=(squall run "${row[0]}.yaml" --allow-processes -j1 --recheck 0% --restart)
    "${command[@]}" --format json >"$json" 2>"$log"
    json "$json" "${doubts}[0].message | index(\"${row[1]}\") | . != null" "${doubts}[0].message | index(\"${row[1]}\") < index(\"accept:\")"
    settings=("${row[@]:2}")
    settings=("${settings[@]/#/--set=}")
    advice_works "${row[0]}" "${command[@]}" "${settings[@]/#--set=seeds/--seeds}"
done 3<advice.txt

# A longer wait cannot help a configuration that never starts.
scenario dead.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {command: ["false"], ready: {port: 6379}}}
load: {ops: {rate: 10/s}}
availability: {mttf: 90d, mttr: 4h}
END
expect_outcome 1 'claims("interference") | select(.topic == "discarded-episodes").message | contains("settle") | not' -- \
    squall run dead.yaml --allow-processes -j1

# The first four advise another host, program or bundle, and no setting. The others need runs of minutes.
exempt=' noisy-host other-machine early-result incomplete-bundle long-reply recording-limit '
kinds=$(${CC:-cc} -E -P -xc '-DDOUBT(kind, word, family, scope, reach, subject, key, ...)=word key' "$root/sim/spec/doubt.def" | xargs -n 2)
has_test()
{
    grep -q "^$1|" advice.txt || grep -qs '^# control: ' "$root"/tests/cli/{interference,tested}/"$1".yaml ||
        grep -rq "advice_works $1 " "$root/tests/cli"
}
while read -r word key <&3; do
    [[ -z $key || $exempt = *" $word "* ]] || holds "$word has no test of its advice" has_test "$word"
done 3<<<"$kinds"

finish
