#!/bin/bash
# /dev/watchdog: what keeps it from expiring, and the reset of its node.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 0 -- "${CC:-cc}" -D_GNU_SOURCE -o dog "$root/tests/process/watchdog.c"
cat >s.yaml <<'END'
squall: 2
name: dog
time: {warmup: 0s, limit: 20s}
system: {model: process, nodes: 1, options: {protocol: none, command: [./dog, x, continue], rebootTime: 7s}}
checks: [always: process.runs]
seeds: 1
END
resets() { echo "[probe(\"process.watchdog-reset\")] | add // 0 | . == $1"; }

# ---------------------------------------------------------------------------------------------- without faults
quiet() { run --set "system.options.command=[./dog, $1]" "${@:2}"; }
for arguments in 'x, continue' 'x, ioctl' 'x, disable' 'aVb, close'; do
    expect_outcome 0 "$(resets 0)" -- quiet "$arguments"
done
for arguments in 'V, sleep' 'x, close'; do
    expect_outcome 1 "$(resets 1)" 'check("process.runs").fail == 1' -- quiet "$arguments"
done

# ---------------------------------------------------------------------------------------------- with faults
# struck TEXT FAULT START [OPTION...]: the fault begins at 1 s. START is what the program prints at its last start.
struck()
{
    run --set "system.options.command=[./dog, $1, continue]" --set "faults=[{name: f, kind: NodeChaos, at: 1s, $2}]" --recheck 100% \
        --set "system.options.probes={started: '^$3\$'}" --set 'checks=[always: process.runs, sometimes: {probe: started}]' "${@:4}"
}
expect_outcome 0 "$(resets 1)" -- struck x 'action: pause, duration: 5s' 'start=10 timeout=60'
expect_outcome 0 "$(resets 1)" -- struck x 'action: pause, duration: 5s' 'start=4 timeout=60' --set system.options.rebootTime=1s
expect_outcome 0 "$(resets 0)" -- struck x 'action: pause, duration: 1s' 'start=0 timeout=60'
expect_outcome 0 "$(resets 0)" -- struck x 'action: suspend, duration: 5s' 'start=0 timeout=60'
expect_outcome 0 "$(resets 1)" -- struck x 'action: kill, duration: 5s' 'start=10 timeout=60'
expect_outcome 0 "$(resets 1)" -- struck x 'action: kill, duration: 12s' 'start=13 timeout=60'
expect_outcome 0 "$(resets 0)" -- struck x 'action: kill, duration: 1s' 'start=2 timeout=2'
expect_outcome 0 "$(resets 0)" -- struck V 'action: kill, duration: 5s' 'start=6 timeout=2'
expect_outcome 0 "$(resets 0)" -- struck x 'action: power-loss, duration: 5s' 'start=6 timeout=60'
expect 1 -- squall replay s.yaml --allow-processes --seed 1 --set 'system.options.forbiddenLog={again: start=10}' \
    --set 'faults=[{name: f, kind: NodeChaos, action: pause, at: 1s, duration: 5s}]'
snapshot story grep -Eo 'n1 .*watchdog'

# No other name leads to a device of the host. Linux has no driver for this number, so it would fail with ENXIO.
if mknod hardware c 60 0 2>/dev/null; then
    expect 0 'No such file' -- squall replay s.yaml --allow-processes --seed 1 --program-log --set time.limit=1s \
        --set "system.options.command=[sh, -c, 'cat $work/hardware; sleep 9']"
else
    skip 'a device of the host' 'the host cannot create a device node'
fi

# idle FAULT [OPTION...]: the program stops pinging 1 s after each start. A fault explains only the resets of the boots that it meets.
idle() { run --set 'system.options.command=[./dog, x, sleep]' --set system.options.rebootTime=1s --set "faults=[{name: f, $1}]" "${@:2}"; }
brief='kind: NodeChaos, action: pause, at: 500ms, duration: 1s'
doubt='.claims[.answer.claim].topic == "unpinged-watchdog"'
expect_outcome 3 "$doubt" -- idle "$brief" --set time.limit=7s
expect_outcome 1 'check("process.runs").fail == 1' -- idle "$brief"
expect_outcome 1 'check("process.runs").fail == 1' -- idle "$brief" --set system.nodes=3
expect_outcome 3 "$doubt" -- idle 'kind: StressChaos, action: stall, maxDelay: 1ms, pauses: 0, at: 500ms, duration: forever'

# A program that stops pinging by itself does not pass. One that gets further after its reboot shows that the fault was the cause.
late()
{
    run --set "system.options.command=[sh, -c, 'exec 3>/dev/watchdog; while sleep 5; do $1; done']" --set time.limit=95s \
        --set 'faults=[{name: f, kind: NodeChaos, action: pause, at: 1s, duration: 62s}]' "${@:2}"
}
expect_outcome 3 "$doubt" -- late true
expect_outcome 3 "$doubt" -- late 'echo >&3; sleep 999'
# shellcheck disable=SC2016
expect_outcome 3 "$doubt" -- late '[ $((i += 1)) -gt 5 ] || echo >&3' --set time.limit=125s
expect_outcome 0 "$(resets 1)" -- late 'echo >&3'
# So does one that has pinged for a whole timeout, until the fault began. Its peer says nothing about pings that stopped earlier.
fault() { echo "--set=faults=[{name: f, kind: NodeChaos, action: pause, selector: {node: n1}, at: $1, duration: $2}]"; }
expect_outcome 0 "$(resets 1)" -- late 'echo >&3' "$(fault 82s 62s)" --set time.limit=160s
# shellcheck disable=SC2016
quitter='[ $((i += 1)) -gt 5 -a ${{name}} = n1 ] || echo >&3'
expect_outcome 3 "$doubt" -- late "$quitter" "$(fault 60s 1s)" --set system.nodes=2 --set time.limit=105s
# It says nothing either if they stopped a few gaps before a long fault, or just before a short one.
expect_outcome 3 "$doubt" -- late "$quitter" "$(fault 45s 50s)" --set system.nodes=2 --set time.limit=105s
expect_outcome 3 "$doubt" -- late "$quitter" "$(fault 27s 1s)" --set system.nodes=2 --set time.limit=105s
expect_outcome 0 "$(resets 1)" -- late 'echo >&3' "$(fault 27s 62s)" --set system.nodes=2 --set time.limit=105s
# Only a run without the fault exposes pings that stopped just before a long one.
expect_outcome 3 "$doubt" -- late "$quitter" "$(fault 27s 62s)" --set system.nodes=2 --set time.limit=105s
expect_outcome 3 "$doubt" -- late "${quitter/-gt 5/-gt 16}" "$(fault 82s 62s)" --set time.limit=160s
# That run shows nothing if it reaches a limit.
expect_outcome 3 "$doubt" '.claims[.answer.claim].observed | contains("time.eventLimit")' -- \
    late "${quitter%%||*}; case \$? in 0) exec python3 -S busy.py ;; *) echo >&3 ;; esac" "$(fault 27s 62s)" \
    --set 'system.options.files={busy.py: "import time\nwhile True: time.sleep(0.001)"}' \
    --set system.nodes=2 --set time.limit=105s --set time.eventLimit=5000

# fenced START PINGS: n1 stops after PINGS, or soon after it has noticed a pause. An unrelated fault begins at START.
cat >fence.sh <<'END'
exec 3>/dev/watchdog
left=$2
[ "$1" = n1 ] || left=99
while [ $((left -= 1)) -ge 0 ]; do
    before=$(date +%s)
    sleep 5
    [ $(($(date +%s) - before)) -lt 7 ] || left=2
    echo >&3
done
sleep 999
END
fenced()
{
    local kind='kind: NodeChaos, action: pause'
    local cause="{name: cause, $kind, selector: {node: n1}, at: 7s, duration: 6s}"
    run --set "system.options.command=[sh, ./fence.sh, '\${{name}}', '$2']" --set system.nodes=3 --set time.limit=105s \
        --set "faults=[$cause, {name: other, $kind, selector: {node: n3}, at: $1, duration: 40s}]" "${@:3}"
}
for start in 45s 70s; do
    expect_outcome 0 "$(resets 1)" -- fenced $start 99
    expect_outcome 3 "$doubt" -- fenced $start 4
done

# ---------------------------------------------------------------------------------------------- containers
"$root/scenarios/compose/make-image.sh" oci box busybox >/dev/null || exit 2
contained()
{
    run --set time.limit=65s --set system.options.image=./oci --set 'accept=[nothing-checked]' \
        --set 'system.options.command=[sh, -ec, "[ ! -c /dev/watchdog ] || echo >/dev/watchdog; sleep 99"]' "$@"
}
expect_outcome 0 "$(resets 0)" -- contained
expect_outcome 1 "$(resets 1)" -- contained --set 'system.options.devices=[/dev/watchdog]'
expect 2 @invalid-option -- contained --set 'system.options.devices=[/dev/fuse]'
echo 'services: {a: {image: box, devices: [/dev/fuse]}}' >compose.yml
expect 2 @unsupported-compose-key -- squall check s.yaml --set 'system={compose: compose.yml}'

finish
