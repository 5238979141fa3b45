#!/bin/bash
# The life cycle of pods: probes, backoff, hooks, termination, init containers, sidecars, and their verdicts.
# shellcheck disable=SC2016,SC2119
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

"$root/scenarios/compose/make-image.sh" images box busybox >/dev/null || exit 2

# pods LIMIT FAULTS GROUP...: writes s.yaml. Each group is "NAME: OPTIONS", and a container of the pod `app`.
pods()
{
    local group
    printf 'squall: 2\nname: s\ntime: {warmup: 0s, limit: %s}\nseeds: 1\nfaults: [%s]\n' "$1" "$2" >s.yaml
    printf 'checks: [always: process.runs]\nsystem:\n  groups:\n' >>s.yaml
    for group in "${@:3}"; do
        echo "    - {name: ${group%%: *}, model: process, nodes: 1, options: {protocol: none, image: ./images, pod: app,
        forbiddenLog: {wrong: WRONG}, mounts: {/data: 'claim:data'}, ${group#*: }}}" >>s.yaml
    done
}
# sh SCRIPT: an argv.
sh()
{
    echo "[sh, -c, '$1']"
}
# Writes the programs' own lines to events.json, as {at, node, text}. `gaps` are the rounded seconds between the lines.
events()
{
    replay >"$log" 2>&1
    jq -Rn '[inputs | capture("^ *(?<at>-?[0-9.]+) +(?<node>[^ ]+) +(\\[p[a-zA-Z]+\\] )?(?<text>[a-z0-9]+)$") | .at |= tonumber]' \
        "$log" >events.json
    local filter filters=()
    for filter; do
        filters+=("def gaps: [range(1; length) as \$i | .[\$i].at - .[\$i - 1].at | round]; $filter")
    done
    json events.json "${filters[@]}"
}
passes()
{
    expect_outcome 0 'signatures == []' -- run
}
fails()
{
    expect_outcome 1 "signatures == [\"process.runs $1\"]" -- run
}
idle='trap exit TERM; sleep 9999 & wait'
kill='{name: kill, kind: NodeChaos, action: kill, selector: {group: app}, at: 1s, duration: 1ms}'
stop='{name: stop, kind: NodeChaos, action: kill, selector: {group: app}, at: 1s, gracePeriod: 6s, duration: 1ms}'

# ---------------------------------------------------------------------------------------------- probes
# A probe that takes 2 s still ticks every 5 s. The liveness probe waits for the startup probe.
pods 20s '' "app: command: $(sh 'mkfifo /tmp/log; (sleep 7; : >/tmp/up) & while :; do cat /tmp/log; done'),
    startupProbe: {command: [test, -e, /tmp/up], period: 2s, failures: 9},
    livenessProbe: {command: $(sh 'test -e /tmp/up && echo tick >/tmp/log && sleep 2'), period: 5s, timeout: 3s, failures: 1}"
events 'gaps == [5, 5, 5]'
# A container that has become unready is probed again at once.
pods 12s '' "app: command: $(sh 'mkfifo /tmp/log; (sleep 3; : >/tmp/down; sleep 3; rm /tmp/down) & while :; do cat /tmp/log; done'),
    readinessProbe: {command: $(sh 'echo tick >/tmp/log; sleep 1; test ! -e /tmp/down'), period: 4s, timeout: 2s, failures: 1}"
events '.[:4] | gaps == [4, 1, 4]'
# Connections go to the pod's address. Redirections are followed.
web()
{
    echo "command: $(sh "mkdir -p /tmp/a /tmp/b; : >/tmp/a/index.html; exec httpd -f -h /tmp -p $1"), readyTimeout: 5s"
}
unready='kept its pod from becoming ready: failed its readiness probe'
pods 1s '' "app: $(web 80), readinessProbe: {port: 80, path: /a, period: 1s}, livenessProbe: {port: 80, period: 1s}"
passes
pods 1s '' "app: $(web 80), readinessProbe: {port: 80, path: /b, period: 1s}"
fails "$unready"
pods 1s '' "app: $(web 127.0.0.1:80), readinessProbe: {port: 80, period: 1s}"
fails "$unready"
# A probe reaches another container of the pod.
pods 1s '' "app: command: $(sh "$idle"), readinessProbe: {port: 80, path: /a/, period: 1s}" "web: $(web 80)"
passes
# A paused server passes a TCP probe, and is killed by an HTTP probe.
pause='{name: pause, kind: NodeChaos, action: pause, at: 1s, duration: 8s}'
pods 10s "$pause" "app: $(web 80), stopGracePeriod: 0s, livenessProbe: {port: 80, period: 1s}"
expect 0 '!SIGKILL' -- replay
pods 10s "$pause" "app: $(web 80), stopGracePeriod: 0s, livenessProbe: {port: 80, path: /a/, period: 1s}"
expect 0 SIGKILL -- replay
# A missing program leaves the probe untested. A shell that lacks a command fails it.
pods 5s '' "app: command: $(sh "$idle"), livenessProbe: {command: [absent], period: 1s}"
expect_outcome 3 'signatures == []' -- run
pods 15s '' "app: command: $(sh "$idle"), livenessProbe: {command: $(sh absent), period: 1s}"
fails 'is in a restart loop: failed its liveness probe'
# Process 1 adopts the orphans of a probe.
pods 3s '' "app: command: [sleep, '9999'], livenessProbe: {period: 1s, failures: 1, command: $(sh 'sleep 0.1 &')},
    commands: {count: 'grep -l \") Z 1 \" /proc/[0-9]*/stat'}"
expect 0 '/proc/[0-9]+/stat' -- replay \
    --set 'faults=[{name: count, kind: AppChaos, signal: count, at: 2500ms}]'

# ---------------------------------------------------------------------------------------------- restarts
# After the fault, each start fails at once. The kill has used up the immediate restart.
pods 920s "$kill" "app: command: $(sh "echo start; test -e /data/ran && exit 3; : >/data/ran; $idle")"
events '.[1:9] | gaps | . as $gaps | [10, 20, 40, 80, 160, 300, 300] | to_entries | all(.value - $gaps[.key] | fabs <= 1)'
fails 'is in a restart loop: exited with status 3: start'
# Exits that end are no failure, even if the last one follows the time limit.
pods 5s "$kill" "app: command: $(sh "echo >>/data/n; case \$(wc -l </data/n) in 2|3|4) exit 3;; esac; $idle")"
passes
pods 5s '' "app: command: $(sh "test -e /data/ran && { $idle; }; : >/data/ran; sleep 3; sh -c \"kill -SEGV \\\$\\\$\"; exit \$?")"
expect_outcome 1 'signatures | length == 1 and (.[0] | test("status 139"))' -- run
# The liveness probe kills a recovery of 20 s again and again. A startup probe is the fix.
recovers="command: $(sh "trap exit TERM; test -e /data/ran && { sleep 20 & wait; }; : >/data/ran; : >/tmp/up; $idle"),
    livenessProbe: {command: [test, -e, /tmp/up], period: 2s}"
pods 5s "$kill" "app: $recovers"
fails 'is in a restart loop: failed its liveness probe'
stored out/s "SELECT count(*) >= 4 FROM story WHERE who = 'app-0' AND text LIKE '%liveness%'" 1
pods 5s "$kill" "app: $recovers, startupProbe: {command: [test, -e, /tmp/up], period: 5s, failures: 6}"
passes
# A loop that ends after the time limit is no failure, unless the end of a load may have ended it.
ends="command: $(sh "echo >>/data/n; $idle"), livenessProbe: {command: $(sh 'wc -l </data/n | grep -qx "[16]"'), period: 3s}"
pods 60s "$kill" "app: $ends"
passes
loaded()
{
    pods "$1" "$kill" "app: $(web 80 | sed 's/mkdir/echo >>\/data\/n; mkdir/'), port: 80, stopGracePeriod: 0s,
        livenessProbe: {command: $(sh "wc -l </data/n | grep -qx \"[1$2]\""), period: 3s}"
    sed -i 's/protocol: none/protocol: http/; $aload: {web: {rate: 1/s, requests: [{path: /a/}]}}' s.yaml
}
loaded 60s 6
expect_outcome 3 '.claims[.answer.claim].topic == "cut-restart-loop"' 'signatures == []' -- run
replays_doubt cut-restart-loop
advice_works cut-restart-loop run --set time.limit=600s
# A loop that goes on is only a violation.
loaded 60s ''
expect_outcome 1 'all(.claims[]; .topic != "cut-restart-loop")' -- run
# Starts that never pass the probe may be parts of one long recovery. Those that have passed it are not.
loaded 280s 8
expect_outcome 3 '.claims[.answer.claim].topic == "cut-restart-loop"' 'signatures == []' -- run
sed -i 's/wc -l </mkdir \/tmp\/first || wc -l </' s.yaml
fails 'is in a restart loop: failed its liveness probe'
# The loop is certain from the fifth failure on.
for case in 130s:3 220s:1; do
    expect "${case#*:}" -- run --set "time.limit=${case%:*}"
done
# The same holds for a server that exits after each request.
pods 170s '' "app: command: $(sh 'printf "HTTP/1.0 200 OK\r\n\r\n" | nc -l -p 80 >/dev/null; exit 1'), port: 80"
sed -i 's/protocol: none/protocol: http/; $aload: {web: {rate: 1/s, requests: [{path: /}]}}' s.yaml
fails 'is in a restart loop: exited with status 1'
# Kubernetes sets no limit for a start without a startup or liveness probe.
pods 1s '' "app: command: $(sh "sleep 280; exec httpd -f -p 80"), readinessProbe: {port: 80}"
passes
pods 5s "$kill" "app: command: $(sh "test -e /data/ran || : >/tmp/up; : >/data/ran; $idle"),
    readinessProbe: {command: [test, -e, /tmp/up], period: 9s}"
fails "$unready"

# ---------------------------------------------------------------------------------------------- readiness
doubts()
{
    expect_outcome 3 ".claims[.answer.claim].topic == \"$1\"" 'signatures == []' -- run
}
# standby FAULTS TEST: of two pods, those that pass the test are ready. The file /data/n counts their starts.
standby()
{
    pods 5s "$1" "app: command: $(sh "echo >>/data/n; $idle"), readyTimeout: 30s,
        readinessProbe: {command: $(sh "n=\$(wc -l </data/n); $2"), period: 2s}"
    sed -i 's/nodes: 1/nodes: 2/' s.yaml
}
all_killed=${kill/action: kill/action: kill, mode: all}
standby "$all_killed" 'test $(hostname)$n = app-01 -o $(hostname)$n = app-12'
doubts unready-pod
echo 'accept: [unready-pod, nothing-checked]' >>s.yaml
passes
# No pod takes over, or none is ever ready.
for test in 'test $(hostname)$n = app-01' false; do
    standby "$all_killed" "$test"
    echo 'accept: [unready-pod, nothing-checked]' >>s.yaml
    fails "$unready"
done
# Without a load, nothing else notices a readiness that comes and goes.
flapping="app: command: $(sh 'while :; do : >/tmp/up; sleep 6; rm /tmp/up; sleep 2; done'),
    readinessProbe: {command: [test, -e, /tmp/up], period: 1s, failures: 1}"
pods 17s '' "$flapping"
doubts unready-pod
advice_works unready-pod run --set system.groups.app.options.readinessProbe.failures=5
pods 9s '' "$flapping"
passes
# A load on another workload does not notice it either, even if that workload once calls this one.
beside_load()
{
    pods 17s '' "${flapping/while/httpd -p 80; while}" "web: $(web 80 | sed "s|mkdir|$1 \& mkdir|"), port: 80"
    sed -i '/name: web/{s/protocol: none/protocol: http/; s/pod: app/pod: web/}
        $aload: {web: {target: web, rate: 1/s, requests: [{path: /a/}]}}' s.yaml
}
beside_load :
doubts unready-pod
beside_load '{ sleep 1; nc ${{nodes app "{address}"}} 80; }'
doubts unready-pod
sed -i '/name: app/s/protocol: none/protocol: http, port: 80/; s/target: web/target: app/; s,path: /a/,path: /tmp/up,' s.yaml
sed -i 's/httpd -p 80; while/httpd -p 80 -h \/; while/' s.yaml
passes

# ---------------------------------------------------------------------------------------------- capabilities
# All files of this image have cap_net_raw=ep.
TAR_OPTIONS='--format=pax --pax-option=LIBARCHIVE.xattr.security.capability:=AQAAAgAgAAAAAAAAAAAAAAAAAAA' \
    "$root/scenarios/compose/make-image.sh" capable box busybox >/dev/null || exit 2
pods 1s '' "app: command: $(sh "grep -q \"CapEff:.0*2000\$\" /proc/self/status || echo WRONG; $idle"), user: nobody"
expect_outcome 1 'signatures | length == 1' -- run
sed -i 's/\.\/images/.\/capable/' s.yaml
passes
expect_outcome 1 'signatures | length == 1 and (.[0] | test("restart loop: exited with status 126"))' -- \
    run --set 'system.groups.app.options.droppedCapabilities=[NET_RAW]'
# With no_new_privs, the first program still gets its file capabilities. The child of an ordinary program gets none.
sed -i 's/user: nobody/&, noNewPrivileges: true/' s.yaml
passes
expect_outcome 1 'signatures | length == 1' -- run --set system.groups.app.options.init=true
pods 1s '' "app: command: $(sh "grep -q \"NoNewPrivs:.1\" /proc/self/status || echo WRONG; $idle"), noNewPrivileges: true"
passes

# ---------------------------------------------------------------------------------------------- hooks and stops
stubborn="command: $(sh 'echo start; trap "echo term" TERM; while :; do sleep 999 & wait; done')"
pods 9s "$stop" "app: $stubborn, preStop: {hook: $(sh 'echo hook; sleep 3; false')}"
events 'map(.text) == ["start", "hook", "term", "start"]' '.[1:] | gaps == [3, 3]'
# The hook uses up the grace period, and SIGKILL still waits 2 s.
pods 12s "$stop" "app: $stubborn, preStop: {hook.sleep: 1m}"
events '(.[1].at | round) == 7' '.[1:] | gaps == [2]'
pods 1s '' "app: command: $(sh "$idle"), postStart: {hook: ['false']}"
fails 'is in a restart loop: failed its postStart hook'
pods 1s '' "app: $(web 80), postStart: {hook.port: 80, hook.path: /absent}"
passes

# ---------------------------------------------------------------------------------------------- containers
talks()
{
    echo "command: $(sh "echo start; trap \"sleep 2; echo end; exit\" TERM; sleep $1 & wait; echo end")"
}
order='map("\(.node | rtrimstr("-0")):\(.text)") | join(" ")'
pods 30s '' "a: container: sidecar, $(talks 999)" "b: container: init, $(talks 2)" "c: container: sidecar, $(talks 999)" \
    "app: restartPolicy: Never, oneShot: true, $(talks 3)"
events "$order == \"a:start b:start b:end c:start app:start app:end c:end a:end\""
passes
pods 30s '' "b: container: init, command: $(sh 'exit 4')" "app: restartPolicy: Never, oneShot: true, command: $(sh 'echo WRONG')"
expect_outcome 1 'signatures | length == 1 and (.[0] | test("status 4"))' -- run
pods 1s '' "b: container: init, command: $(sh 'echo ${{pod}}x${{ordinal}} | tr -d -')" "app: command: $(sh "$idle")"
events 'map(.text) == ["app0x0"]'
# A kill restarts one container, and a power loss all of them.
all=("b: container: init, $(talks 0)" "c: container: sidecar, $(talks 999)" "app: $(talks 999)")
pods 9s "$kill" "${all[@]}"
events "$order == \"b:start b:end c:start app:start app:start\""
pods 9s "${kill/action: kill/action: power-loss}" "${all[@]}"
events "$order == \"b:start b:end c:start app:start b:start b:end c:start app:start\""

# A fault can wait for a health check outside a pod, and so imitate the liveness probe.
cat >s.yaml <<EOF
{squall: 2, name: s, time: {warmup: 0s, limit: 9s}, seeds: 1,
 system: {model: process, options: {protocol: none, image: ./images, healthcheck: {test: test -e /tmp/up, interval: 1s, retries: 2},
   command: $(sh 'echo start; : >/tmp/up; sleep 4.5; rm /tmp/up; sleep 999')}, nodes: 1},
 faults: [{name: restart, kind: NodeChaos, action: kill, when: {probe: process.unhealthy}, duration: 1ms}]}
EOF
events 'length == 2 and (.[1].at | round) == 5'

# ---------------------------------------------------------------------------------------------- mistakes
for options in 'livenessProbe: {period: 1s}' 'livenessProbe: {port: 80, successes: 2}' 'readinessProbe: {port: 80, period: 0s}' \
    'startupProbe: {port: 80, host: 10.0.0.9}' 'ready: {port: 80}' 'preStop: {hook.sleep: soon}' 'container: init'; do
    pods 1s '' "app: command: [sleep, '9'], $options"
    expect 2 @invalid-option -- squall check s.yaml
done

finish
