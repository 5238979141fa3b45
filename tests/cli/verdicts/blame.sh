#!/bin/bash
# Who is blamed: a failure that a refusal or the time of a random fault has caused is not the tested system's.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir programs
${CC:-cc} -o programs/steps "$root/tests/process/blame.c" || exit 2

# program COMMAND [OPTION...]: runs a node with this shell command.
program()
{
    printf '%s\n' 'squall: 2' 'name: s' 'seeds: 1' 'time: {warmup: 0s, limit: 5s}' 'checks: [always: process.runs]' \
        "system: {model: process, nodes: 1, programPath: [./programs], options: {protocol: none, requires: {steps: tests}, command: [sh, -c, '$1']}}" >s.yaml
    run "${@:2}"
}
# refused TEXT: the answer is a refusal that contains the text.
refused()
{
    echo ".claims[.answer.claim] | .topic == \"fatal-refusal\" and (.observed | contains(\"$1\"))"
}
failed='claim("process.runs").status == 1 and none(claims("interference") | select(.topic == "fatal-refusal"))'

# ---------------------------------------------------------------------------------------------- exits
expect_outcome 3 "$(refused msgget)" -- program 'exec steps call'
expect_outcome 3 "$(refused msgget)" -- program 'steps listen sleep call error work abort; exit 4'
expect_outcome 3 "$(refused /dev/absent)" -- program 'steps /dev/absent'
expect_outcome 3 "$(refused /dev/absent)" -- program '[ -e /dev/absent ] || echo no absent device; exit 1'
expect_outcome 1 "$failed" -- program '[ -e /dev/absent ] || [ -r /dev/absent ] || echo bad configuration; exit 1'
expect_outcome 3 "$(refused /proc/kcore)" -- program 'steps /proc/kcore no-/proc/kcore'
expect_outcome 3 "$(refused msgget)" -- program 'steps hang' --set 'system.options.setup=[./programs/steps, call]'
for command in 'steps call work' 'steps call error sleep' 'steps call error listen abort' 'steps call warning' 'steps /proc/kcore' \
    'steps call succeed; exit 1' 'steps call error; exec steps'; do
    expect_outcome 1 "$failed" -- program "$command"
done

# ---------------------------------------------------------------------------------------------- readiness
# waits COMMAND CONDITION
waits()
{
    program "$1" --set "system.options.ready={$2}" --set system.options.readyTimeout=5s "${@:3}"
}
expect_outcome 3 "$(refused msgget)" -- waits 'steps call error hang' 'port: 80'
expect_outcome 3 "$(refused /dev/absent)" -- waits 'steps /dev/absent warning sleep again' 'port: 80'
expect_outcome 3 "$(refused msgget)" -- waits 'steps hang' 'command: steps call'
# A program that a refusal has ended does not fail again for being unready, even after a restart. One that ends by itself does.
for condition in 'port: 80' 'log: never' 'command: exit 1'; do
    expect_outcome 3 "$(refused msgget)" -- waits 'exec steps call' "$condition"
    expect_outcome 1 "$failed" -- waits 'exec steps call work' "$condition"
done
expect_outcome 3 "$(refused msgget)" -- program 'exec steps call' --set 'system.options.healthcheck={test: [CMD, "false"]}'
expect_outcome 3 "$(refused msgget)" -- waits 'mkdir once && exec steps call; exec steps hang' 'port: 80' --set system.host.restart.delay=1s
expect_outcome 1 'claim("process.runs").status == 1' -- waits 'uname -n | grep -q n1 && exec steps call; exit 1' 'port: 80' \
    --set system.nodes=2 --set system.host.restart.delay=1s
expect_outcome 1 "$failed" -- waits 'steps call hang' 'port: 80'
expect_outcome 1 "$failed" -- waits 'steps /proc/kcore sleep again' 'port: 80'
expect_outcome 1 "$failed" -- waits 'steps hang' 'command: steps call work'

# ---------------------------------------------------------------------------------------------- harmless and accepted refusals
# restarts FIRST LATER: the steps of the first start, and of the start after a crash.
restarts()
{
    waits "mkdir once && exec steps $1; exec steps $2" 'log: serving' "${@:3}" \
        --set 'faults=[{name: crash, kind: NodeChaos, action: kill, mode: all, at: 1s, duration: 1s}]'
}
expect_outcome 1 "$failed" -- restarts 'call serving hang' 'call damaged'
expect_outcome 3 "$(refused msgget)" -- restarts 'serving hang' 'call damaged'
expect_outcome 3 "$(refused /dev/absent)" -- restarts 'call serving hang' 'call /dev/absent'
expect_outcome 3 "$(refused msgget)" -- waits 'exec steps call serving sleep call' 'log: serving'
expect_outcome 1 "$failed" -- restarts 'serving hang' 'call damaged' --set 'accept=[fatal-refusal]'
expect_outcome 1 "$failed" -- waits 'steps call error hang' 'port: 80' --set 'accept=[fatal-refusal]'

# ---------------------------------------------------------------------------------------------- checks and consequences
# checks COMMAND CHECK: the second node runs the check.
checks()
{
    program "case \$(uname -n) in n1) $1;; *) steps hang;; esac" --set system.nodes=2 \
        --set "checks=[always: {name: data, command: $2, selector: {node: n2}, at: 2s}]" "${@:3}"
}
expect_outcome 3 'claim("failed-command: data").observed | contains("msgget")' -- checks 'steps hang' 'steps call'
expect_outcome 1 'claim("data").status == 1' -- checks 'steps hang' 'steps call work'
expect_outcome 1 'claim("data").status == 1' -- checks 'steps call' 'steps'
expect_outcome 3 'claim("failed-command: data").status == 3' -- checks 'steps call' 'steps connect'
expect_outcome 3 "$(refused msgget)" -- program 'steps call' --set system.options.protocol=http --set 'load={api: {rate: 20/s}}' \
    --set 'thresholds={success: [rate > 99%]}'

# ---------------------------------------------------------------------------------------------- the times of random faults
cat >random.yaml <<'END'
squall: 2
name: random
time: {warmup: 2s, limit: 30s}
system: {model: server, nodes: 1}
load: {users: {rate: 5/s}}
checks: [eventually: {predicate: goodput >= 0.8 * baseline, within: 4s}]
faults: [{name: pause, kind: NodeChaos, action: pause, mode: all, every: {mean: 3s}, duration: 1s, between: [2s, 15s]}]
seeds: 1..60
END
random()
{
    squall run random.yaml --jobs 1 "$@"
}
expect 0 -- random
expect 0 -- random --set time.warmup=0s --set 'faults.pause.between=[0s, 15s]'
expect 0 -- random --set 'faults.pause.between=[2s, 30s]'
expect 1 -- random --set 'faults=[{name: kill, kind: NodeChaos, action: kill, mode: all, every: {mean: 3s}, duration: forever}]'
# The user has chosen this time.
expect 3 -- random --set 'faults=[{name: pause, kind: NodeChaos, action: pause, mode: all, at: 2s, duration: 1s}]'

finish
