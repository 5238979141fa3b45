#!/bin/bash
# What a program sees of its machine: /etc, /proc, /sys, /tmp, shared memory and network interfaces.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/system_files.py" .
cat >system.yaml <<'END'
squall: 2
name: system
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 2, options: {protocol: none, command: [python3]}}
checks: [{always: process.runs}]
seeds: 1
END

# probe FUNCTION [OPTION...]
probe()
{
    function=$1
    shift
    squall run system.yaml -j1 --restart --allow-processes \
        --set "system.options.command=[python3, ./system_files.py, $function]" "$@"
}

expect 0 '!refused-' -- probe etc
expect 0 '!refused-' -- probe proc --recheck 100%
expect 0 '!refused-' -- probe proc --set system.options.cpus=4 --set 'system.options.environment={CPUS: 4}'
expect 0 '!refused-' -- probe inotify --recheck 100% --set time.limit=5s
expect 0 -- python3 system_files.py inotify natively
expect 0 '!refused-' -- probe interfaces
expect 0 '!refused-' -- probe counters --recheck 100%
expect 0 '!refused-' -- probe run_and_home
expect 0 '!refused-' -- probe system_v
expect 0 -- python3 system_files.py system_v natively
expect 0 '!refused-' -- probe memory --recheck 100%
expect_outcome 0 '[claims("unmet").name | scan("/(?:proc|sys)/[^)]*")] | unique == ["/proc/N/sched", "/proc/interrupts", "/sys/block/sda/size"]' \
    '[claims("unmet").observed | scan("/(?:proc|sys)/[a-z0-9/]+")] | any(. == "/proc/interrupts") and any(test("^/proc/[0-9a-z]+/sched$"))' -- \
    probe unsimulated
snapshot unsimulated grep 'refused-call: '
if /usr/bin/python3 -c 'import psutil' 2>/dev/null; then
    expect 0 '!refused-' -- probe psutil
else
    skip psutil 'python3-psutil is not installed'
fi

restart()
{
    probe restart --set "faults=[{name: down, kind: NodeChaos, action: $1, at: 1s, duration: 100ms}]"
}
expect 1 "left: \['/tmp/mark', '/run/mark', '/dev/shm/mark', 'boot_id'\]" -- restart kill
expect 1 'left: \[\]' -- restart power-loss

finish
