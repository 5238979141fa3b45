#!/bin/bash
# Untested parts: every kind of sim/spec/doubt.def, and the observations that clear them.
# shellcheck disable=SC2016 # the programs expand their variables on the nodes
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp -r "$root"/tests/cli/tested/* "$root"/tests/cli/interference/*.yaml .
sh "$root/scenarios/compose/make-image.sh" oci box busybox >/dev/null || exit 2

# fails CHECK: the diagnosis has decided what the run itself left untested.
fails()
{
    echo "signatures == [\"$1\"] and none(claims(\"untested\") | select(.topic == \"untested-load\"))"
}

# run WORD [OPTION...]
run()
{
    squall run "$1.yaml" --allow-processes --jobs 1 --recheck 0% "${@:2}"
}
untested()
{
    echo "[.parts[] | select(.tested | not) | .kind] | index(\"$1\") != null"
}
doubts()
{
    echo "[claims(\"untested\") | select(.status == 3) | .name] == [$1]"
}
all_tested='all(.parts[]; .tested)'

# ---------------------------------------------------------------------------------------------- every kind
# The scenario of each kind names the one setting that clears its part.
kinds=$(${CC:-cc} -E -P -xc '-DPART(noun, kind, word, family, scope, ...)=noun word scope' "$root/sim/spec/doubt.def" | xargs -n 3)
holds 'the table has no kinds' [ -n "$kinds" ]
while read -r noun word scope <&3; do
    if [ "$scope" = RUN ]; then
        expect_replay 3 ".reason == \"$word\"" -- squall replay "$word.yaml" --allow-processes
        expect_replay 0 -- squall replay "$word.yaml" --allow-processes --set "accept=[$word]"
    else
        expect_replay 0 -- squall replay "$word.yaml" --allow-processes
    fi
    expect_outcome 3 "$(untested "$noun")" -- run "$word"
    expect_outcome 0 "$(untested "$noun")" -- run "$word" --set "accept=[$word]"
    expect_outcome 0 "$(untested "$noun") | not" -- run "$word" --set "$(sed -n 's/^# control: //p' "$word.yaml")" --out control --restart
done 3<<<"$kinds"

expect_outcome 3 "$(doubts '"untested-load: users"')" -- run untested-load
snapshot load answer
expect 3 -- squall gate out/untested-load
expect 3 @no-effect=users -- run untested-load --set 'accept=["untested-load: user"]'
expect_outcome 0 "$(doubts '')" -- run untested-request --set 'accept=["untested-request: users/cart"]'

# ---------------------------------------------------------------------------------------------- loads
load()
{
    run untested-load --out other --restart "$@"
}
good='{rate: 20/s, requests: [{path: /}]}'
bad='{rate: 1/s, requests: [{path: /missing}]}'
expect_outcome 0 "$(doubts '')" -- load --set 'thresholds={success: ["rate < 1%"]}'
expect_outcome 99 "$(doubts '')" -- load --set 'thresholds={success: ["rate > 1%"]}'
# These thresholds cannot see the failures.
expect_outcome 3 "$(doubts '"untested-load: users"')" -- load --set 'thresholds={"failures{status:timeout}": ["rate < 1%"]}'
expect_outcome 3 "$(doubts '"untested-load: rare"')" -- load --set "load={users: $good, rare: $bad}" --set 'thresholds={success: ["rate > 80%"]}'
# A command check examines what the load has left.
expect_outcome 3 "$(doubts '"untested-load: users"')" -- load --set 'checks=[always: {name: fine, command: "true"}]'
expect_outcome 1 "$(doubts '')" -- load --set 'checks=[always: {name: fine, command: "false"}]'

# The server listens again after its restart, but has lost its page.
crash='faults=[{name: crash, kind: NodeChaos, action: kill, at: 500ms, duration: 500ms}]'
restarted()
{
    load --set 'load.users.requests=[{path: /}]' --set time.limit=5s --set "$crash" "$@"
}
forgets='system.options.command=[sh, -c, "echo up >index.html; mkdir once || rm index.html; exec busybox httpd -f"]'
expect_outcome 0 "$all_tested" '[.tested[].topic] | index("faults") != null' -- restarted
expect_outcome 1 "$(fails permanent)" -- restarted --set "$forgets"
# A threshold excuses the outage only if it would hold in a longer run too.
expect_outcome 0 "$(doubts '')" -- restarted --set "$forgets" --set 'thresholds={success: ["rate < 50%"]}'
expect_outcome 1 "$(fails permanent)" -- restarted --set "$forgets" --set 'thresholds={success: ["rate > 1%"]}'
# Neither a mild fault that lasts nor repeated faults hide the outage.
kill='{name: crash, kind: NodeChaos, action: kill, at: 500ms, duration: 500ms}'
expect_outcome 1 "$(fails permanent)" -- restarted --set "$forgets" \
    --set "faults=[$kill, {name: lag, kind: NetworkChaos, action: delay, delay: {latency: 1ms}, clients: true, at: 0s, duration: forever}]"
expect_outcome 1 "$(fails permanent)" -- restarted --set "$forgets" --set time.limit=12s \
    --set 'faults=[{name: crash, kind: NodeChaos, action: kill, every: 1s, duration: 100ms}]'
# Other requests hide it from the threshold.
pages='system.options.command=[sh, -c, "touch a index.html; mkdir once || rm index.html; exec busybox httpd -f"]'
expect_outcome 1 "$(fails degraded)" -- restarted --set "$pages" --set load.users.rate=10/s \
    --set 'load.users.requests=[{path: /}, {path: /a}]' --set 'thresholds={success: ["rate > 10%"]}'
# One user waits forever, and so has no failures.
hangs='system.options.command=[sh, -c, "touch index.html; busybox httpd -f & sleep 1; kill -STOP $!; wait; sleep 99"]'
expect_outcome 3 "$(doubts '"untested-load: users"')" -- restarted --set "$hangs" --set 'faults=[]' \
    --set 'load.users={vus: 1, thinkTime: 100ms}' --set 'client={timeout: none, deadline: none}'
# Neither does a fault on an unrelated node.
expect_outcome 1 "$(fails permanent)" -- run untested-service --out other --restart --set time.limit=5s \
    --set 'system.groups.web.options={protocol: http, command: [sh, -c, "touch index.html; mkdir once || rm index.html; exec busybox httpd -f"]}' \
    --set 'system.groups.worker.options={protocol: none, command: [sleep, "99"]}' --set 'checks=[]' --set 'load={users: {target: web, rate: 5/s}}' \
    --set "faults=[${kill/at:/selector: {group: web\}, at:}, {name: gone, kind: NodeChaos, action: kill, selector: {group: worker}, at: 1s, duration: forever}]"
# An earlier outage of the same length has ended.
slow='system.options.command=[sh, -c, "rm -f index.html; (sleep 4; touch index.html) & exec busybox httpd -f"]'
expect_outcome 0 "$(doubts '')" -- restarted --set "$slow" --set faults.crash.at=5s --set time.limit=9200ms
# One of two replicas stays broken.
expect_outcome 1 "$(fails degraded)" -- restarted --set "$forgets" --set system.nodes=2 --set time.limit=7s \
    --set load.users.rate=20/s --set client.route=round-robin --set faults.crash.at=1500ms --set 'faults.crash.selector={node: n1}'

# ---------------------------------------------------------------------------------------------- services
# service COMMAND [OPTION...]: the worker runs this command.
service()
{
    run untested-service --out other --restart --set "system.groups.worker.options.command=[sh, -c, '$1']" "${@:2}"
}
worker=system.groups.worker
broken='"untested-service: worker"'
kill_worker=(--set 'faults.crash.selector={group: worker}')
probe="$worker.options.healthcheck={test: [CMD, ls, well], interval: 200ms, retries: 1}"
expect_outcome 3 "$(doubts "$broken")" -- service 'touch well; sleep 1; rm well; sleep 999' --set "$probe" --set "$worker.options.readyTimeout=2s"
expect 3 -- typed "$(jq -r '.outcomes[0].claims[] | select(.kind == "untested") | .replay' "$json")"
# A node that recovers late gets its readyTimeout.
expect_outcome 0 "$all_tested" -- service 'touch well; sleep 1; rm well; sleep 3; touch well; sleep 999' --set "$probe"
expect_outcome 3 "$(doubts "$broken")" -- service 'touch well; sleep 0.7' --set "$probe"
expect_outcome 0 "$all_tested" -- service 'sleep 0.7'
expect_outcome 0 "$all_tested" -- service 'sleep 2' --set "$worker.options.oneShot=true"
# The job completes before the fault in some runs.
random='faults=[{name: crash, kind: NodeChaos, action: kill, selector: {group: web}, every: {mean: 1s}, duration: 100ms}]'
expect_outcome 0 "$all_tested" -- service 'busybox wget -qO- http://web-1; sleep 1' --set "$random" --seed 1..8
expect_outcome 3 "$(doubts "$broken")" -- service 'mkdir once && exec busybox httpd -f; sleep 999' "${kill_worker[@]}"
expect_outcome 0 "$all_tested" -- service 'mkdir once || sleep 5; exec busybox httpd -f' "${kill_worker[@]}"
expect_outcome 3 "$(doubts "$broken")" -- service 'mkdir once && sleep 999; exit 1' "${kill_worker[@]}" \
    --set "$worker.options.expectedExit={status: 1}" --set "$worker.host.restart={policy: always}" --set "$worker.options.readyTimeout=3s"
expect_outcome 3 "$(doubts "$broken")" -- service 'sleep 2; exit 1' --set "$worker.options.expectedExit={status: 1}"
expect_outcome 0 "$all_tested" -- service 'sleep 0.5' --set "$worker.options.expectedExit={status: 0}" --set "$worker.options.oneShot=false"
expect_outcome 3 "$(doubts "$broken")" -- service 'busybox httpd -f & sleep 2; kill $!; sleep 999'
expect_outcome 0 "$all_tested" -- service 'if mkdir once; then busybox httpd -f & sleep 0.5; kill $!; fi; sleep 999' "${kill_worker[@]}"
expect_outcome 0 "$all_tested" -- service 'sleep 2'
expect_outcome 0 "$all_tested" -- service 'sleep 999' "${kill_worker[@]}" --set faults.crash.duration=forever --set "$worker.host.restart={policy: never}"

# ---------------------------------------------------------------------------------------------- faults
fault()
{
    run untested-fault --out other --restart "$@"
}
missed='"untested-fault: crash"'
expect_outcome 3 "$(doubts "$missed")" -- fault --set faults.crash.at=3s --set load.users.duration=2500ms
expect_outcome 3 "$(doubts "$missed")" -- fault --set faults.crash.duration=1500ms
expect_outcome 3 "$(doubts "$missed")" -- service 'sleep 999' --set 'checks=[always: {name: early, at: 0s, command: "true"}]'
expect_outcome 99 "$(doubts '')" -- fault --set faults.crash.duration=forever
expect_outcome 0 "$(doubts '')" -- fault --set system.model=sqlite-single --set 'checks=[always: {invariant: no-lost-acked-write}]'
# Without any criterion, a retry storm does not pass.
expect 0 -- squall new overload-recovery
storm=(overload-recovery --set metastability=null --set time.limit=40s --seed 1)
expect_outcome 1 "$(fails metastable)" -- run "${storm[@]}"
expect_outcome 0 "$all_tested" -- run "${storm[@]}" --set client.retry.maxAttempts=1
# No choice of squall's makes a fault as rare as this.
expect_outcome 3 'claim("crash") | is({gap: "not-injected", status: 3})' -- \
    fault --set 'faults=[{name: crash, kind: NodeChaos, action: kill, every: {mean: 1h}, duration: 10ms}]'
expect_outcome 0 'claim("crash") | is({gap: "not-injected", status: 0})' -- \
    fault --set 'faults=[{name: crash, kind: NodeChaos, action: kill, every: {mean: 3s}, duration: 10ms}]' --set time.warmup=0s --seed 2

# ---------------------------------------------------------------------------------------------- test commands
printf '#!/bin/sh\nmkdir /once || sleep 99\n' >command/main/anytime_ok
expect_outcome 3 "$(doubts '"untested-command: main/anytime_ok"')" -- run untested-command --out other --restart \
    --set system.options.environment.LENGTH=0 --set time.limit=3s

# ---------------------------------------------------------------------------------------------- plugins
plugin -o forgetful.so forgetful.c
stops()
{
    fault --set system.model=./forgetful.so --set time.warmup=0s --set time.limit=6s --set 'thresholds={latency: ["p(99) < 1s"]}' "$@"
}
expect_outcome 0 "$all_tested" -- stops --set 'faults=[]'
expect_outcome 1 "$(fails degraded)" -- stops

# ---------------------------------------------------------------------------------------------- policies and logs
expect_outcome 3 "$(doubts '"untested-policy: users"')" -- run untested-policy --out other --restart \
    --set 'client.retry={maxAttempts: 1}' --set 'client.hedging={enabled: true, maxAttempts: 2, hedgingDelay: 50ms}'
expect_outcome 0 'claim("split-brain") | is({kind: "check", status: 0})' -- run nothing-checked --out other --restart \
    --set 'system.options.forbiddenLog={split-brain: two primaries}'

# ---------------------------------------------------------------------------------------------- commands under the mix
# The command fails once in each run. Once in 19 times is as rare as an inconclusive seed may be, and once in 3 is not.
scenario own-command.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system:
  model: process
  nodes: 1
  faultModel: {tolerates: [pause], timeout: 100ms}
  options: {command: [sleep, "99"], protocol: none, commands: {act: "test -e done || { echo >done; exit 4; }"}}
faults: [{name: act, kind: AppChaos, signal: act, every: 200ms}]
faultMix: true
checks: [always: process.runs]
accept: [untested-fault]
seeds: 1..3
END
expect_outcome 0 'claim("failed-command: act").status == 0' -- squall run own-command.yaml --allow-processes -j1
expect_outcome 3 'claim("failed-command: act").status == 3' -- squall run own-command.yaml --allow-processes -j1 --set faults.act.every=1s

finish
