#!/bin/bash
# The fault `short-io` finds programs that rely on whole reads and writes, and spares what Linux guarantees.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -D_GNU_SOURCE -o short "$root/tests/process/short_io.c"
cat >s.yaml <<'END'
squall: 2
name: short
time: {warmup: 0s, limit: 9s}
system: {model: process, nodes: 1, options: {protocol: none, oneShot: true, command: [./short]}}
seeds: 1
END

# try BEHAVIOR KEYS ARGUMENT...: KEYS are further keys of the fault.
try()
{
    run --set "system.options.command=[./short, $1]" \
        --set "faults=[{name: f, kind: StressChaos, action: short-io, at: 0s, duration: forever${2:+, $2}}]" "${@:3}"
}

# Each mistake needs its own direction. The other one has nothing to cut short, which is reported.
for case in read-once:read:write read-until-empty:read:write write-once:write:read; do
    IFS=: read -r behavior harmful harmless <<<"$case"
    expect_outcome 1 '.faults[0].changed > 0' -- try "$behavior" "methods: [$harmful]"
    expect_outcome 3 '.faults[0].changed == 0' '.findings == []' -- try "$behavior" "methods: [$harmless]"
done
expect 0 -- try read-once '' --set 'faults=[]'
for method in read write; do
    expect 1 "short-io cut a $method [a-z]+ [0-9]+ [a-z]+ [0-9]+ bytes" -- squall replay s.yaml --allow-processes --seed 1 \
        --set "system.options.command=[./short, $method-once]" \
        --set "faults=[{name: f, kind: StressChaos, action: short-io, at: 0s, duration: forever, methods: [$method]}]"
done
expect_outcome 1 '.faults[0].changed > 0' -- try read-last ''

for behavior in follow-edges rely-on-linux; do
    expect 0 -- ./short $behavior
    expect_outcome 0 '.faults[0] | .changed > 20 and .changed == .passed' -- try $behavior '' --recheck 100%
done
expect_outcome 0 '.faults[0] | .changed / .passed | between(0.15; 0.35)' -- try follow-edges 'percent: 25%'
expect_outcome 0 '.faults[0].changed > 20' -- try follow-edges 'methods: [write]'

expect 2 @invalid-value -- try read-once 'methods: [read, fsync]'
expect 2 @unsupported-by-model -- try read-once '' --set 'system={model: quorum, nodes: 3}' --set 'load={a: {rate: 1/s}}'

# The fault ends, and the fault mix has it only on request.
expect 0 -- run --set "system.options.command=[sh, -ec, '$work/short follow-edges; sleep 2; $work/short read-once']" \
    --set 'faults=[{name: f, kind: StressChaos, action: short-io, at: 0s, duration: 1s}]'
mix()
{
    run --set 'system.options.command=[./short, read-slowly]' \
        --set system.options.oneShot=false --set 'checks=[always: process.runs]' --set faultMix=true --set time.limit=6s "$@"
}
expect_outcome 1 '[.faults[] | select(.changed > 0).action] == ["short-io"]' -- \
    mix --seeds 1..16 --set 'system.faultModel={timeout: 200ms, tolerates: [short-io]}'
expect_outcome 0 'none(.faults[] | select(.action == "short-io"))' -- mix --seeds 1..2 --set 'system.faultModel={timeout: 200ms}' \
    --set 'accept=[untested-fault]'

finish
