#!/bin/bash
# Exits that a restart policy covers, `system.settle`, set-up jobs, optional dependencies, hooks and orderly stops of containers.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

"$root/scenarios/compose/make-image.sh" images box busybox
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 6s}
system:
  compose: {files: ./compose.yaml, imagePath: ./images}
  groups: {app: {options: {forbiddenLog: {no-panic: PANIC}}}}
seeds: 1
END

# services SERVICE...: writes compose.yaml. Each argument is "NAME: SCRIPT", optionally followed by " @ FURTHER KEYS".
services()
{
    local service script keys
    echo services: >compose.yaml
    for service; do
        script=${service#*: } keys=''
        [[ $script != *' @ '* ]] || keys=", ${script##* @ }" script=${script% @ *}
        echo "  ${service%%: *}: {image: box, command: [sh, -c, \"$script\"]$keys}" >>compose.yaml
    done
}
# fault GROUP KEYS: prints a value for --set.
fault()
{
    echo "faults=[{name: f, kind: NodeChaos, selector: {group: $1}, at: 1s, $2}]"
}
fails()
{
    expect_outcome 1 "signatures | length == 1 and (.[0] | test(\"$1\"))" -- run "${@:2}"
}
untested()
{
    expect_outcome 3 ".claims[.answer.claim].name == \"untested-service: $1\"" -- run "${@:2}"
}
serve='exec httpd -f -h /tmp'
db="db: echo ok >/tmp/index.html; $serve"
always='restart: always'
tolerate=(--set system.healedExits=tolerate)

# ---------------------------------------------------------------------------------------------- healed exits
poll='while timeout 1 wget -qO- db; do sleep 1; done'
outage=(--set "$(fault db 'action: kill, duration: 3s')")
services "$db" "app: sleep 0.5; $poll; exit 7 @ $always"
fails 'status 7' "${outage[@]}"
shows healedExits
expect_outcome 0 'claim("healed-exit: app, status 7").status == 0' -- run "${tolerate[@]}" \
    --set "$(fault db 'action: kill, duration: 45s')" --set time.limit=47s
# After the policy's last try, and after a crash, nothing heals.
fails 'status 7' "${outage[@]}" "${tolerate[@]}" --set system.groups.app.host.restart.maxRetries=1
services "$db" "app: sleep 0.5; $poll; kill -SEGV \$\$\$\$ @ $always, init: true"
fails 'status 139' "${outage[@]}" "${tolerate[@]}"
# The service never recovers, or it fails periodically.
services "$db" "app: sleep 0.5; test -e /lock || $poll; touch /lock; exit 7 @ $always"
fails 'status 7' "${outage[@]}" "${tolerate[@]}"
services "app: sleep 15; exit 7 @ $always"
fails 'status 7' "${tolerate[@]}" --set time.limit=29s
services "app: mkdir /once || exec sleep 999; sleep 15; exit 7 @ $always"
expect 0 -- run "${tolerate[@]}" --set time.limit=29s
# Each life after a kill is long. An earlier completion does not excuse the errors.
killed=(--set "$(fault app 'action: kill, duration: 1s')" "${tolerate[@]}")
services "app: mkdir /once && exec sleep 999; sleep 45; exit 7 @ $always"
fails 'status 7' "${killed[@]}" --set time.limit=70s
services "app: mkdir /once && exec sleep 999; mkdir /twice || exec sleep 999; sleep 45; exit 7 @ $always"
expect 0 'app, status 7 .1 time' -- env squall run s.yaml --allow-processes --restart "${killed[@]}" --set time.limit=70s
services "app: mkdir /once && exit; mkdir /twice && exec sleep 999; sleep 2; exit 7 @ $always"
fails 'status 7' "${killed[@]}"

# A worker or server that was steady only exits with 0 after a kill. The controls recover, or recycle themselves by design.
killed+=(--set system.settle=40s)
for start in true 'httpd -p 9000'; do
    services "app: $start; mkdir /once && exec sleep 999; sleep 15 @ $always"
    untested app "${killed[@]}" --set time.limit=30s
    services "app: $start; mkdir /once && exec sleep 999; mkdir /twice || exec sleep 999 @ $always"
    expect_outcome 0 'claim("healed-exit: app, status 0").value == 1' -- run "${killed[@]}"
done
for life in 3 60; do
    services "app: sleep $life @ $always"
    expect 0 -- run "${killed[@]}" --set time.limit=65s
done

# Without the key, the policy covers the status 0, and exits until a dependency has started.
services "app: httpd -p 9000; sleep 3 @ $always"
expect_outcome 0 'probe("process.healed-exit") == 1' -- run
fails 'status 0' --set system.groups.app.host.restart.policy=on-failure
# As in Docker, `on-failure` does not retry that status during the start either.
services "app: httpd -p 9000; mkdir /once || exec sleep 999 @ $always"
fails 'status 0' --set system.groups.app.host.restart.policy=on-failure
services "db: sleep 5; ${db#db: }" "app: sleep 2; wget -qO- db && $serve @ $always"
expect_outcome 0 'claim("healed-exit: app, status 1").status == 0' -- run
services "db: sleep 5; ${db#db: }" "app: sleep 2; wget -qO- db && $serve"
expect 1 'after: \{db: ready\}' -- run
services "db: sleep 2; ${db#db: }" "app: until wget -qO- db; do sleep 1; done; mkdir /once && exit 7; $serve @ $always"
fails 'status 7'
services "app: mkdir /once && exit 134; $serve @ $always"
fails 'status 134'

# A second published port does not return after a kill. In the controls it is not published, or another service takes it over.
killed=(--set "$(fault app 'action: kill, duration: 1s')" --set system.groups.app.options.readyTimeout=3s)
leader="app: mkdir /once && httpd -p 9000; $serve @ ports: ['80:80', '9000:9000']"
services "$leader"
untested app "${killed[@]}"
services "${leader/, \'9000:9000\'/}"
expect 0 -- run "${killed[@]}"
services "$leader" "db: sleep 3; httpd -p 9000; $serve @ ports: ['9001:9000']"
expect 0 -- run "${killed[@]}"

# ---------------------------------------------------------------------------------------------- jobs and settling
services "$db" 'app: sleep 2; timeout 1 wget -qO- db || exit 1'
fails 'status 1' "${outage[@]}"
shows 'oneShot:' 'setup'
expect 0 -- run "${outage[@]}" --set system.groups.app.options.oneShot=setup
expect 0 -- run "${outage[@]}" --set system.settle=3s --seeds 1..2 --set seedsPerBoot=2
expect 0 '^ *-(0\.99|1\.0)[0-9]* +app-1 +ok' -- replay --set system.settle=3s
services "app: mkdir /made && sync && echo ok >/made/file; grep -q ok /made/file && $serve"
loss=(--set "$(fault app 'action: power-loss, duration: 1s, unsynced: lost')")
fails 'status [12]' "${loss[@]}" --set system.settle=10s
shows 'system\.settle'
expect 0 -- run "${loss[@]}" --set system.settle=40s

# ---------------------------------------------------------------------------------------------- dependencies
health='healthcheck: {test: [CMD, wget, -qO-, 127.0.0.1], interval: 1s, retries: 2}'
for exits in 1 5; do
    services "db: echo >>/tries; test \$\$(wc -l </tries) -gt $exits || exit 7; ${db#db: } @ $always, $health" \
        "app: $serve @ depends_on: {db: {condition: service_healthy}}"
    expect $((exits > 1)) -- run "${tolerate[@]}"
done
for case in "healthy:sleep 999 @ $health" 'completed_successfully:exit 7'; do
    services "db: ${case#*:}" "app: $serve @ depends_on: {db: {condition: service_${case%%:*}, required: false}}"
    untested db
    sed -i 's/required: false/required: true/' compose.yaml
    expect 1 -- run
done

# Only the services that depend on a stopped or defective one are excused.
sick="app: touch /ok; sleep 3; rm /ok; sleep 999 @ healthcheck: {test: 'test -e /ok', interval: 1s, retries: 1}"
brief=(--set system.groups.app.options.readyTimeout=3s)
stop=(--set 'system.groups.db.options.expectedExit={status: 7}' --set system.groups.db.host.restart.policy=never)
mortal='db: echo ok >/tmp/index.html; httpd -h /tmp; sleep 3; exit 7'
services "$mortal" "$sick"
untested app "${brief[@]}" "${stop[@]}"
services "$mortal" "${sick/sleep 3/sleep 1; $poll}"
expect 0 -- run "${brief[@]}" "${stop[@]}"
services 'db: sleep 2; echo BUG; sleep 999' "$sick"
untested app "${brief[@]}" --set 'system.groups.db.options.forbiddenLog={bug: BUG}' --set 'knownDefects=[{signature: bug, reason: known}]'

# ---------------------------------------------------------------------------------------------- hooks and stops
hook="{command: [sh, -c, 'echo hook \$\$(id -u) \$\$PWD \$\$A \$\$(env | grep -c SQUALL_EXEC)'], user: '7', working_dir: /tmp, environment: {A: b}}"
services "app: $serve @ post_start: [$hook, {command: echo second}]"
expect 0 '^ *-0\..* hook 7 /tmp b 0' ' second' '!^ *1\..* hook' -- replay --set "$(fault app 'action: restart')"
expect 0 '^ *1\..* hook 7' -- replay --set "$(fault app 'action: restart, recreate: true')"
services "db: $serve @ post_start: [{command: [sh, -c, 'sleep 3; echo ok >/tmp/index.html']}]" \
    "app: wget -qO- db && $serve @ depends_on: [db]"
expect 0 -- run
services "app: $serve @ post_start: [{command: 'false'}]"
fails 'postStart hook'
# The grace period begins after the hook, which a replacement skips. A fault's own period replaces that of the service.
services "app: trap 'echo signal; sleep 3; echo flushed; exit' 37; sleep 999 & wait @ stop_signal: SIGRTMIN+3, \
stop_grace_period: 2s, pre_stop: [{command: sleep 1}]"
upgrade=(--set system.groups.app.options.upgradeImage=box)
expect 0 '^ *1\.0.* signal$' '!flushed' -- replay "${upgrade[@]}" --set "$(fault app 'action: upgrade')"
expect 0 '^ *4\.0.* flushed' -- replay "${upgrade[@]}" --set "$(fault app 'action: upgrade, gracePeriod: 30s')"
expect 0 '^ *5\.0.* flushed' -- replay --set "$(fault app 'action: restart, gracePeriod: 3500ms')"
# No fault stops a first boot that is tried for the cache.
services "app: trap exit TERM; httpd -h /tmp; sleep 999 & wait @ pre_stop: [{command: sleep 1}], healthcheck: {test: 'true', interval: 1s}"
expect 0 -- run
services "app: $serve @ stop_signal: SIGNAL"
expect 2 stopSignal -- squall check s.yaml

# A process that is killed while it is paused has not also run out of memory.
services "app: $serve"
paused='{name: nap, kind: NodeChaos, action: pause, at: 1s, duration: 3s}, {name: oom, kind: StressChaos, action: oom-kill, at: 2s}'
expect_outcome 3 '.claims[.answer.claim] | is({kind: "fault", name: "oom"})' -- run \
    --set "faults=[$paused, {name: k, kind: NodeChaos, action: kill, at: 3s, duration: 1s}]"
expect_outcome 0 'probe("process.oom-kill") == 1' -- run --set "faults=[$paused]"

finish
