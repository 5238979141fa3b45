#!/bin/bash
# Linux AIO and io_uring: the comparison with Linux, the order of completions, disk faults, refusals and containers.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

sources=$root/tests/process/async
compile -c "$sources/ring.c"
for name in compare durable steps store; do
    compile -pthread -o "$name" "$sources/$name.c" ring.o
done

# job OPTIONS: writes a scenario whose only node runs to completion.
job()
{
    printf '%s\n' 'squall: 2' 'name: s' 'seeds: 1' 'time: {warmup: 0s, limit: 9s}' \
        "system: {model: process, nodes: 1, options: {protocol: none, oneShot: true, $1}}" >s.yaml
}
output()
{
    squall replay s.yaml --allow-processes --seed "$1" --program-log 2>&1
}

# ---------------------------------------------------------------------------------------------- as on Linux
matches_linux()
{
    mkdir "native-$1" && (cd "native-$1" && ../compare "$1") >linux.txt || return
    job "command: [./compare, $1]"
    for seed in 1 2; do
        output "$seed" | grep -o '@ .*' | diff linux.txt - || return
    done
}
if ./steps >/dev/null && printf '6.1\n%s\n' "$(uname -r)" | sort -C -V; then
    holds 'io_uring gives the results of Linux' matches_linux uring
else
    skip 'the comparison of io_uring' 'the host cannot create an io_uring of Linux 6.1'
fi
if [ -e /proc/sys/fs/aio-max-nr ]; then
    holds 'Linux AIO gives the results of Linux' matches_linux aio
else
    skip 'the comparison of Linux AIO' 'the host cannot create a context'
fi

# ---------------------------------------------------------------------------------------------- order and progress
job 'command: [./steps, order]'
for seed in 1 2 3 1; do
    output "$seed" | grep -Eo 'order [0-7]{8} [0-7]{8}'
done >orders.txt
for column in 2 3; do
    holds "the seed chooses the order in column $column" test "$(cut -d ' ' -f "$column" orders.txt | sort -u | wc -l)" = 3
done
for steps in 'probe, spin, share, exit, thread' 'sqpoll, order'; do
    job "command: [./steps, $steps]"
    expect_outcome 0 'none(claims("interference"))' -- run --seeds 1..3 --recheck 100%
done
for steps in late overtake crowd; do
    job "command: [./steps, $steps]"
    expect_outcome 0 'none(claims("interference"))' -- run --set disk.default.fsync=20ms
done

# ---------------------------------------------------------------------------------------------- disk faults
# store INTERFACE MODE FAULT
store()
{
    cat >s.yaml <<END
squall: 2
name: s
seeds: 1..4
time: {warmup: 0s, limit: 2s}
system:
  groups:
    - {name: server, model: process, nodes: 1, options: {protocol: none, command: [./store, $1, $2]}}
    - {name: client, model: process, nodes: 1, options: {protocol: none, command: [./store, client, server-1]}}
disk: {default: {filesystem: posix, fsync: 20ms}}
faults: [{name: f, selector: {group: server}, $3}]
checks: [always: process.runs]
END
    run "${@:4}"
}
power_loss='kind: NodeChaos, action: power-loss, at: 500ms, duration: 100ms'
for interface in uring aio; do
    expect_outcome 1 'signatures | length == 1 and (.[0] | contains("lost-write"))' -- store $interface early "$power_loss"
    expect_outcome 0 -- store $interface synced "$power_loss"
    expect_outcome 1 'signatures | any(contains("EIO"))' -- \
        store $interface synced 'kind: IOChaos, action: fault, methods: [fsync], at: 500ms, duration: 100ms'
done

# durable ARGUMENTS: writes take 100 ms, and the power fails when the program is idle.
durable()
{
    cat >s.yaml <<END
squall: 2
name: s
seeds: 1
time: {warmup: 0s, limit: 2s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./durable, $1]}}
disk: {default: {filesystem: posix, fsync: 20ms}}
faults:
  - {name: off, kind: NodeChaos, action: power-loss, unsynced: lost, at: 1s, duration: 100ms}
  - {name: slow, kind: IOChaos, action: latency, methods: [write], delay: 100ms, at: 0s, duration: 900ms}
checks: [always: process.runs]
END
    run "${@:2}"
}
# The end of a range is inclusive. A sync of any range saves the direct writes that have completed.
for arguments in 'buffered, before, 0, 0' 'buffered, before, 8192, 1' 'buffered, before, 0, 8192' 'buffered, twice, 8192, 4096' \
    'direct, before, 0, 100' 'aio, before, 0, 0' 'direct, exit, 0, 0' 'buffered, exit, 0, 0' 'direct, killed, 0, 0' \
    'direct, landed, 0, 0' 'buffered, landed, 0, 0' 'buffered, seen, 0, 0' 'buffered, viewed, 0, 0' 'aio, crash, 0, 0' \
    'direct, crash, 0, 0'; do
    expect_outcome 0 -- durable "$arguments"
done
for arguments in 'buffered, before, 0, 8191' 'buffered, before, 4096, 0' 'buffered, during, 8192, 4096' 'direct, around, 0, 0' \
    'aio, around, 0, 0' 'buffered, around, 0, 0' 'direct, thread, 0, 0' 'buffered, thread, 0, 0' 'buffered-aio, thread, 0, 0' \
    'buffered, mapped, 0, 0'; do
    expect_outcome 1 'signatures | any(contains("lost-write"))' -- durable "$arguments"
done
# The device finishes the direct write of a node that is killed. A power loss may discard it.
slow='{name: slow, kind: IOChaos, action: latency, methods: [write], delay: 300ms, at: 500ms, duration: 600ms}'
for case in 0:kill '0:power-loss, unsynced: kept' '1:power-loss, unsynced: lost'; do
    expect_outcome "${case%%:*}" -- durable 'direct, late, 0, 0' \
        --set "faults=[{name: off, kind: NodeChaos, action: ${case#*:}, at: 1s, duration: 200ms}, $slow]"
done
# It also does if the kill directly follows the submission.
killed()
{
    durable "$1, 0, 0" --set 'system.options.probes={sent: submitted}' --set disk.default.write=1ms \
        --set 'faults=[{name: off, kind: NodeChaos, action: kill, when: {probe: sent}, duration: 200ms}]' "${@:2}"
}
expect_outcome 0 -- killed 'aio, last'
# squall cannot finish the direct writes that wait for a thread. Linux may cancel buffered ones.
expect_outcome 3 '.claims[.answer.claim].topic == "io-limit"' -- killed 'direct, crowded'
expect_outcome 0 -- killed 'direct, crowded' --set 'accept=[io-limit]'
expect_outcome 0 -- killed 'buffered, crowded'
# The seed decides whether a buffered write survives that kill, and whether a write sees a later change of its buffer.
mixed='check("process.runs") | .fail > 0 and .fail < 8'
expect_outcome 1 "$mixed" -- killed 'buffered, last' --seeds 1..8
for interface in buffered direct aio; do
    expect_outcome 1 "$mixed" -- durable "$interface, reused, 0, 0" --seeds 1..8
done

# ---------------------------------------------------------------------------------------------- refusals
refused()
{
    echo ".claims[.answer.claim] | .topic == \"fatal-refusal\" and (.observed | contains(\"$1\"))"
}
# Deep queues leave the program too few threads, or its threads leave none for a request.
for case in deep:thread-limit full:io-limit; do
    job "command: [./steps, ${case%:*}]"
    expect_outcome 3 ".claims[.answer.claim].topic == \"${case#*:}\"" '.findings == []' -- run --set disk.default.fsync=20ms
done
job 'command: [./steps, tee]'
expect_outcome 3 "$(refused IORING_OP_TEE)" -- run
job 'command: [./steps, iopoll]'
expect_outcome 3 "$(refused IORING_SETUP_IOPOLL)" -- run

# Docker refuses io_uring too, so the failure is the program's.
mkdir layer
compile -static -pthread -o layer/steps "$sources/steps.c" ring.o
chmod -R a+rX layer
"$root/scenarios/compose/make-image.sh" -d layer oci box busybox >/dev/null || exit 2
job 'image: ./oci, command: [/steps, order]'
expect_outcome 1 'signatures | any(contains("EPERM"))' 'none(claims("interference"))' -- run
expect_outcome 0 -- run --set system.options.unconfined=true

finish
