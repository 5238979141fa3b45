#!/bin/bash
# The advice of each doubt works: its message names a setting, and that setting makes the doubt go away.
# tested.sh does the same for untested parts. The other kinds are in the topics that interference.sh lists.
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
ignored-cpu|cpuPerRequest|system.options.cpuPerRequest=60ms
ignored-locks|cpus|system.options.cpus=1
ignored-socket-option|command|system.options.command=[sleep, 9]
io-limit|nodes|system.nodes=2|system.options.command=[./helper, unread, 750]
large-value|valueSize|load.ops.workload.valueSize=1KB
never-fails|availability.nodeGroups|availability.nodeGroups=[{name: db, mttf: 90d, mttr: 4h, needed: any}]
no-cpu-cost|cpuPerRequest|system.options.cpuPerRequest=1ms
no-pause-points|pauses|faults.stalls.pauses=false
no-steady-state|time.warmup|load.growing.stages=[{duration: 3h, target: 2/s}]
pod-limit|spares|system.spares=1
shared-durability|mounts|system.options.mounts={/v: volume}
shared-ipc|mounts|system.options.mounts={/v: volume}
speed-dependent|system.cpuReference|system.options.cpuPerRequest=10ms
thread-limit|copies|system.options.command=[./helper, fork, 20]
unfinished-requests|time.limit|time.limit=20s
unpinged-watchdog|faults|faults=[]
unsent-requests|client.dropped|client.dropped=failed
unsynced-data-survived|seeds|seeds=1..8
wrong-quorum|availability.services|availability.services=[{name: one, needed: any}]
END
while IFS='|' read -r -a row <&3; do
    doubts="[.outcomes[0].claims[] | select(.topic == \"${row[0]}\")]"
    command=(squall run "${row[0]}.yaml" --allow-processes -j1 --recheck 0% --restart --format json)
    "${command[@]}" >"$json" 2>"$log"
    json "$json" "${doubts}[0].message | index(\"${row[1]}\") | . != null" "${doubts}[0].message | index(\"${row[1]}\") < index(\"accept:\")"
    settings=("${row[@]:2}")
    settings=("${settings[@]/#/--set=}")
    "${command[@]}" "${settings[@]/#--set=seeds/--seeds}" >"$json" 2>"$log"
    json "$json" "$doubts == []" '.outcomes[0].cells[0].runs > 0'
done 3<advice.txt

# The programs of these kinds misbehave whatever the settings are.
incurable=' cross-slot long-lock-wait long-reply possible-deadlock rejected-login stuck-client unshared-network '
for file in "$root"/tests/cli/interference/*.yaml; do
    word=$(basename "$file" .yaml)
    [[ $incurable = *" $word "* ]] || holds "$word has no test of its advice" grep -Eq "^$word\||^# control: " advice.txt "$file"
done

finish
