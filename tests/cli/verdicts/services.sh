#!/bin/bash
# Services: start order, health checks, one-shot programs, restart policies, and runs without load.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir programs
${CC:-cc} -o programs/port "$root/tests/process/port.c" || exit 2

# system GROUP...: writes s.yaml. Each argument is "NAME: OPTIONS", optionally followed by " | HOST SETTINGS".
system()
{
    local group options host
    printf 'squall: 2\nname: s\ntime: {warmup: 0s, limit: 10s}\nseeds: 1\nsystem:\n  programPath: [./programs]\n  groups:\n' >s.yaml
    for group; do
        options=${group#*: } host=''
        [[ $options != *' | '* ]] || host=", host: {${options##* | }}" options=${options% | *}
        echo "    - {name: ${group%%: *}, model: process, nodes: 1, options: {protocol: none, requires: {port: tests}, $options}$host}" >>s.yaml
    done
}
# starts_after SECONDS: the duration of the startup phase.
starts_after()
{
    expect 0 " $1\.0[0-9]*s;" -- replay
}
# fails PATTERN [OPTION...]: the run fails with exactly one signature.
fails()
{
    expect_outcome 1 "signatures | length == 1 and (.[0] | test(\"$1\"))" -- run "${@:2}"
}
unknown()
{
    expect_outcome 3 ".claims[.answer.claim].topic == \"$1\"" -- run "${@:2}"
}
docker='delay: 100ms, maxDelay: 1m, resetAfter: 10s, limit: unlimited'
db='db: command: [sh, -c, "sleep 3; exec port serve 999"]'
health='healthcheck: {test: [CMD, port, localhost], interval: 2s}'
calls='oneShot: true, command: [port, db-1]'

# ---------------------------------------------------------------------------------------------- start order
# The groups are listed against their order. Each fails unless its dependency holds.
system "test: $calls" \
    'app: after: {migrate: completed}, command: [sh, -c, "echo serving; exec port serve 999"]' \
    'migrate: after: {db: ready}, oneShot: true, command: [sh, -c, "port db-1 && sleep 5"]' "$db, $health"
expect_outcome 0 'probe("process.completed") == 1' 'probe("process.healthy") == 1' 'none(claims("interference"))' -- run
starts_after 9
system "job: after: {db: started}, $calls" 'app: after: {job: completed}, command: [sleep, "999"]' "$db, $health"
fails 'exited with status 1'
shows 'job-1.* app '
system 'app: after: {db: ready}, command: [sleep, "999"]' "$db, healthcheck: {test: 'echo sick; exit 7', interval: 1s}"
fails 'unhealthy.* status'
shows 'db-1.* app .* 7: sick'
system 'app: after: {job: completed}, command: [sleep, "999"]' 'job: oneShot: auto, command: [sleep, "999"]'
fails 'not completed'
shows 'job-1.* app '
# Each node's timeout begins with its own start.
slow='command: [sh, -c, "sleep 40; exec port serve 999"], ready: {port: 7000}'
system "db: $slow" "app: after: {db: ready}, $slow" "test: $calls"
expect 0 -- run
# A restart does not wait.
system "$db, $health" 'app: after: {db: ready}, command: [sh, -c, "echo serving; exec sleep 999"]' 'test: oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "4"]'
expect 0 '^ *2\.0.* app-1 +serving' -- replay --set 'faults=[{name: db, kind: NodeChaos, action: kill, selector: {group: db}, at: 1s, duration: 2s},
    {name: app, kind: NodeChaos, action: restart, selector: {group: app}, at: 2s}]'

refused()
{
    system "${@:3}"
    expect 2 "$1" "$2" -- squall check s.yaml
}
idle='command: [sleep, "9"]'
refused @invalid-option 'a -> b -> c -> a' "a: after: {b: started}, $idle" "b: after: {c: started}, $idle" "c: after: {a: started}, $idle"
refused @invalid-option 'a -> a' "a: after: {a: started}, $idle"
refused @unknown-group=store stor "a: after: {stor: started}, $idle" "store: $idle"
refused @invalid-option "'b: ready'" "a: after: {b: ready}, $idle" "b: $idle"
refused @invalid-option "'b: ready'" "a: after: {b: ready}, $idle" "b: $idle, healthcheck: {test: [NONE]}"
refused @invalid-option "'b: completed'" "a: after: {b: completed}, $idle" "b: $idle"
refused @invalid-option "'b: healthy'" "a: after: {b: healthy}, $idle" "b: $idle"
refused @unknown-key=startPeriod start_period "a: $idle, healthcheck: {test: 'true', start_period: 1s}"
refused @invalid-option "'interval: soon'" "a: $idle, healthcheck: {test: 'true', interval: soon}"
refused @invalid-option "'test'" "a: $idle, healthcheck: {test: [port, localhost]}"
refused @invalid-option "'test'" "a: $idle, healthcheck: {interval: 1s}"

# ---------------------------------------------------------------------------------------------- health checks
# The exec form passes its words unchanged. Docker's default interval is 30 s.
system 'db: command: [sleep, "999"], healthcheck: {test: [CMD, test, "a; b", =, "a; b"]}' 'test: oneShot: true, forbiddenLog: {p: PANIC}, command: ["true"]'
starts_after 30
# Failures in the start period do not count. The health check outlasts the default of readyTimeout, but not an explicit one.
late='db: command: [sh, -c, "sleep 70; exec port serve 999"]'
system "$late, healthcheck: {test: [CMD, port, localhost], retries: 1, startPeriod: 2m, startInterval: 25s}" "test: after: {db: ready}, $calls"
starts_after 75
fails 'health check exited' --set system.groups.db.options.readyTimeout=30s
system "$db, healthcheck: {test: [CMD, sleep, '5'], interval: 1s, timeout: 2s, retries: 2}" "test: after: {db: ready}, $calls"
fails 'unhealthy.* timeout'
# The check keeps running. It needs `retries` failures in a row, and one success.
system 'db: command: [sh, -c, "touch ok; sleep 2.5; rm ok; sleep 4; touch ok; sleep 999"], healthcheck: {test: test -e ok, interval: 1s}' \
    'test: oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "8"]'
expect 0 '^ *(3\.9|4\.0).* db-1 .* unhealthy' '^ *(5\.9|6\.0).* db-1 .* healthy' -- replay
# A restarted node must become healthy again.
system "db: command: [sh, -c, 'mkdir lock && exec port serve 999; sleep 999'], $health" 'test: oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "4"]'
fails 'restarted.* health check' --set 'faults=[{name: db, kind: NodeChaos, action: restart, selector: {group: db}, at: 1s}]'

# ---------------------------------------------------------------------------------------------- exits
system 'test: oneShot: true, command: [sh, -c, "sleep 1; mkdir once || exit 4; exit 3"]'
fails 'exited with status 3'
json "$json" 'none(claims("interference"))'
system 'job: oneShot: auto, command: [sleep, "1"]' 'test: oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "4"]'
expect_outcome 0 'none(claims("runs") | select(.status != 0))' -- run
system 'db: oneShot: auto, command: [port, serve, "1"]' 'test: oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "4"]'
fails 'exited with status 0'
# A UDP server is no job either. A client may bind an ephemeral port.
system 'dns: oneShot: auto, command: [port, udp, "5353"]' 'test: oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "4"]'
fails 'exited with status 0'
expect 0 -- run --set 'system.groups.dns.options.command=[port, udp, "0"]'
# A node that exits before it is ready has not completed, but one that exits afterwards has.
waits='test: oneShot: true, after: {db: ready}, forbiddenLog: {p: PANIC}, command: [sleep, "4"]'
system 'db: oneShot: auto, command: [sleep, "1"], healthcheck: {test: "false", interval: 1s}' "$waits"
fails 'exited with status 0'
system 'db: oneShot: auto, command: [sleep, "1"], ready: {port: 7000}' 'test: oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "4"]'
fails 'exited with status 0'
system 'db: oneShot: auto, command: [sleep, "2"], healthcheck: {test: "true", interval: 1s}' "$waits"
expect_outcome 0 'probe("process.completed") == 1' 'claim("untested-service: db").expected' -- run --set 'accept=[untested-service]'

# The program succeeds at its third start.
third='oneShot: true, command: [sh, -c, "echo try; mkdir 1 || mkdir 2 || exit 0; exit 4"]'
system "test: $third | restart: {policy: on-failure, $docker, maxRetries: 2}"
expect 0 '^ *0\.1[0-9]* .* try' '^ *0\.3[0-9]* .* try' '!^ *0\.7[0-9]* .* try' -- replay
fails 'exited with status 4' --set system.groups.test.host.restart.maxRetries=1
expect 0 '^ *0\.7[0-9]* .* try' -- replay --set "system.groups.test.host.restart={policy: always, $docker}" --set time.limit=1s
system "test: oneShot: true, command: [sh, -c, 'echo try; sleep 1'] | restart: {policy: always, delay: 1s, maxDelay: 1m, resetAfter: 1s}"
expect 0 '^ *4\.0[0-9]* .* try' -- replay --set time.limit=5s
# An earlier completion does not excuse later failures, but a later completion does.
system "test: oneShot: true, command: [sh, -c, 'sleep 1; mkdir once'] | restart: {policy: always, $docker}"
unknown unfinished-workload
system "test: oneShot: true, command: [sh, -c, 'sleep 1; mkdir 1 || ! mkdir 2'] | restart: {policy: always, $docker}"
expect 0 -- run

# A service may exit until its dependency is up, but not afterwards, and not forever.
loop="app: command: [sh, -c, 'port db-1 || exit 5; sleep \$UP; exit 6'], environment: {UP: '999'} | restart: {policy: always, $docker}"
system "$db" "$loop" "test: $calls"
expect_outcome 0 'probe("process.restarted") == 1' -- run
system "$db" "${loop/999/3}" 'test: oneShot: true, forbiddenLog: {p: PANIC}, command: [sleep, "8"]'
fails 'exited with status 6'
system 'db: command: [sleep, "999"]' "$loop" "test: $calls"
fails 'exited with status 5'

# A completed node is not down, and no fault starts it again.
system 'job: oneShot: true, command: [mkdir, once]' 'app: after: {job: completed}, command: [sleep, "999"]'
check='checks=[always: {name: up, command: "true", every: 4s}]'
expect_outcome 0 'claim("up").status == 0' -- run --set "$check" \
    --set 'faults=[{name: all, kind: NodeChaos, action: power-loss, mode: all, at: 1s, duration: 1s}]'
expect_outcome 3 '.claims[.answer.claim] | is({kind: "fault", name: "job"})' -- run --set "$check" \
    --set 'faults=[{name: job, kind: NodeChaos, action: restart, selector: {group: job}, at: 1s}]'

# ---------------------------------------------------------------------------------------------- runs without load
unknown nothing-checked
expect 3 nothing-checked -- replay
unknown nothing-checked --set 'checks=[always: process.runs]'
expect 0 -- run --set 'system.groups.app.options.forbiddenLog={no-panic: PANIC}'
system "$db" 'test: oneShot: true, command: [sleep, "4"]'
unknown nothing-checked
# The run ends with its workload, so a later fault tests nothing.
system "$db, $health" 'test: oneShot: true, command: [sh, -c, "sleep 2; port db-1"]'
kill='{name: crash, kind: NodeChaos, action: kill, selector: {group: db}, duration: 1s, at: 5s}'
expect_outcome 3 '.claims[.answer.claim] | is({kind: "fault", name: "crash"})' -- run --set "faults=[$kill]"
echo "faults: [${kill/5s/1s}, {name: nap, kind: NodeChaos, action: pause, selector: {group: db}, at: 100ms, duration: 10ms}]" >>s.yaml
fails 'exited with status 1'
expect 0 'action: kill' '!name: nap' -- squall shrink s.yaml --allow-processes --seed 1 -j1 --max-runs 12 # not squall's wording
# A workload may finish shortly after the time limit.
system 'test: oneShot: true, command: [sh, -c, "sleep 15; exit 3"]'
fails 'exited with status 3'

finish
