#!/bin/bash
# Every doubt that can withdraw a failure or withhold an estimate is named by every format and debugging command.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=tests/cli/shared/standings.sh
. "$root/tests/cli/shared/standings.sh"

interference_files
cp "$root"/tests/cli/shared/{flags,pauses}.yaml "$root/tests/process/usage.py" .
${CC:-cc} -O1 -pthread -o flags "$root/tests/process/flags.c" || exit 2
${CC:-cc} -O1 -pthread -o victims "$root/tests/process/pause_victims.c" || exit 2

# Estimates
withdraws no-steady-state no-steady-state.yaml
withdraws untested-load wrong-quorum.yaml --set 'availability.services=[{name: one, needed: any}]' \
    --set 'load={steady: {rate: 10/s}, hasty: {rate: 5/s, client: {timeout: 1us, retry: {maxAttempts: 1}}}}'
withdraws untested-group wrong-quorum.yaml --set load.steady.target=web --set 'availability.services=[{name: one, needed: any}]' \
    --set 'system={groups: [{name: web, model: server, nodes: 2},
        {name: idle, model: process, nodes: 1, options: {protocol: none, command: [sleep, 1d]}}]}' \
    --set 'availability.nodeGroups=[{name: idle, mttf: 30d, mttr: 1h}]'

# Crossed thresholds
fast=(--set load.ops.duration=50ms --set 'thresholds={latency: ["max < 35ms"]}')
withdraws speed-dependent speed-dependent.yaml --set 'thresholds={latency: ["med < 75ms"]}'
withdraws late-interrupt flags.yaml --set 'system.groups.web.options.command=[./flags, alarm, 5000000]' "${fast[@]}"
withdraws early-result flags.yaml --set 'system.groups.web.options.command=[./flags, limit, 3000000]' \
    --set system.cpuSpeed=100% --set system.cpuReference=null --set load.ops.rate=10000/s --set load.ops.duration=10ms \
    --set 'thresholds={latency: ["max < 80ms"]}'
withdraws busy-connections busy-connections.yaml --set 'thresholds={success: ["rate > 99%"]}'
withdraws event-limit event-limit.yaml --set load.ops.rate=9/s --set 'thresholds={latency: ["med < 1ns"]}'

# Runs that a control has withdrawn
withdraws visible-breakpoints pauses.yaml --set 'system.options.command=[./victims, verify]'
withdraws estimated-memory unpinged-watchdog.yaml --set 'faults=[]' \
    --set 'system.options.command=[python3, -S, ./usage.py, alarm, rss, 80, untouched]'

# All other kinds with such a reach. standings.sh has unknown-cpus, and programs_bundle_runs.sh has incomplete-bundle.
named+=(unknown-cpus incomplete-bundle)
kinds=$(${CC:-cc} -E -P -xc '-DDOUBT(kind, word, family, scope, reach, ...)=word reach' "$root/sim/spec/doubt.def" | xargs -n 2 |
    awk '$2 ~ /TIMING|SERVICE|VOID|LOST/ { print $1 }')
holds 'the table has no kinds' [ -n "$kinds" ]
for kind in $kinds; do
    [[ " ${named[*]} " = *" $kind "* ]] || withdraws "$kind" "$kind.yaml"
done

finish
