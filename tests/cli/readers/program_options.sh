#!/bin/bash
# The options of programs: the keys inside them, their spellings, their help, and what the lints know about readiness.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# given OPTIONS [LINE]: writes s.yaml. OPTIONS begin at line 8, column 3.
given()
{
    printf '%s\n' 'squall: 2' 'name: s' 'time: {warmup: 0s, limit: 3s}' 'seeds: 1' 'checks: [always: process.runs]' \
        'system: {model: process, nodes: 1, options: {protocol: none,' \
        "  command: [sh, -c, 'test -e booted && touch again; touch booted; echo up; exec sleep 999']," "  $1}}" "${2:-}" >s.yaml
}
check()
{
    squall check s.yaml "$@"
}

# ---------------------------------------------------------------------------------------------- keys and values
while IFS='|' read -r option meant column; do
    given "$option"
    expect_json 2 ".diagnostics | map([.id, .suggestion, .line, .column]) == [[\"unknown-key\", \"$meant\", 8, $column]]" -- \
        check --format json
done <<'END'
healthcheck: {test: 'true', retrys: 2}|retries|31
healthcheck: {tets: 'true'}|test|17
ready: {comand: sync}|command|11
readyAfterRestart: {lgo: up}|log|23
expectedExit: {statsu: 1}|status|18
roles: {leder: elected}|leader|11
roles: {leder: []}|leader|11
END
for option in "healthcheck: {test: 'true', timeout: [1s, 2s]}" "healthcheck: {test: 'true', retries: [1, 2]}" \
    'commands: {stop: [a, b]}' 'ready: {port: 65536}' \
    'expectedExit: {status: 256}' 'expectedExit: {after: rain}' 'probes: {"a:b": x}' "healthcheck: {test: 'true', interval: 1us}"; do
    given "$option"
    expect_json 2 '.diagnostics | map([.id, .line]) == [["invalid-option", 8]]' -- check --format json
done
for option in 'environment: {MODE: [a, b]}' 'files: {a.conf: [a, b]}' 'requires: {sh: [dash, bash]}'; do
    given "$option"
    expect_json 0 '.diagnostics | map([.severity, .id, .line]) == [["warning", "invalid-option", 8]]' -- check --format json
done

# An override, a sweep and the fault mix reach the same keys.
given "healthcheck: {test: 'true'}"
expect 2 @unknown-key=interval -- check --set system.options.healthcheck.intervl=1s
given "healthcheck: {test: 'true'}" 'sweep: {system.options.healthcheck.intervl: [1s, 2s]}'
expect 2 @unknown-key=interval -- check
given "healthcheck: {test: 'true'}" 'faultMix: {}'
expect 2 @unknown-key=interval -- check --set 'system.faultModel={options: {healthcheck.intervl: [1s]}}'
expect 3 'ready \w+ 7\.' -- squall replay s.yaml --allow-processes --seed 1 --program-log \
    --set 'system.faultModel={options: {healthcheck.interval: [7s]}}'

# digest OPTIONS: the digest of one run.
digest()
{
    given "$1"
    squall replay s.yaml --allow-processes --seed 1 >replayed 2>&1
    run_digest replayed
}
plain=$(digest "healthcheck: {test: 'true', interval: 1s}, roles: {leader: up}")
holds 'a run has a digest' test -n "$plain"
holds 'other spellings give the same run' test "$plain" = \
    "$(digest "healthcheck: {interval: [1000 ms], timeout: [], retries: 0, test: [CMD-SHELL, 'true']}, roles: {LEADER: [up]}")"
holds 'another value gives another run' test "$plain" != "$(digest "healthcheck: {test: 'true', interval: 2s}, roles: {leader: up}")"

# Release 0.4.0 stored scenarios with such lists, and used the last value.
given "healthcheck: {test: 'true', interval: 1234ms}"
expect 0 -- run --out old --set 'accept=[nothing-checked]'
sqlite3 old/results.sqlite "UPDATE scenario SET yaml = replace(yaml, '[1234ms]', '[9s, 1234ms]')"
stored old "SELECT count(*) FROM scenario WHERE yaml LIKE '%[9s, 1234ms]%'"
expect 0 'ready \w+ 1\.2' -- squall replay old --allow-processes --seed 1 --program-log

# ---------------------------------------------------------------------------------------------- readiness
crash='faults: [{name: crash, kind: NodeChaos, action: kill, at: 1s, duration: 500ms}]'
given "healthcheck: {test: 'test ! -e again', interval: 1s}, readyTimeout: 4s" "$crash"
expect 1 '!@no-effect' ' 4s \(readyTimeout\)' -- run
for option in 'ready: {log: up}' 'readyAfterRestart: {log: up}' 'image: app' 'oneShot: auto' "oneShot: true, ready: {log: up}"; do
    given "$option, readyTimeout: 4s"
    expect 0 '!@no-effect' -- check
done
for option in 'cpus: 2' 'oneShot: true' "oneShot: true, healthcheck: {test: 'true'}"; do
    given "$option, readyTimeout: 4s"
    expect 0 @no-effect readyTimeout -- check
done
# Another group can make a node awaited, also one copy of a group.
cat >groups.yaml <<'END'
squall: 2
name: groups
system:
  groups:
    - {name: db, copies: 2, model: process, nodes: 1, options: {protocol: none, command: [sleep, 9], readyTimeout: 4s}}
    - {name: app, model: process, nodes: 1, options: {protocol: none, command: [sleep, 9], after: {db-2: started}}}
END
expect 0 '!@no-effect' -- squall check groups.yaml
expect 0 @no-effect readyTimeout -- squall check groups.yaml --set system.groups.app.options.after=null

for option in "healthcheck: {test: 'true'}" 'image: app' 'ready: {log: up}' 'readyAfterRestart: {log: up}'; do
    given "$option" "$crash"
    expect 0 '!@no-effect' -- check --set 'accept=[failed-command: ready]'
done
given 'healthcheck: {test: [NONE]}' "$crash"
expect 0 @no-effect -- check --set 'accept=[failed-command: ready]'
# A disabled check does not prolong the run, so the restart stays untested.
expect 3 untested-restart -- run --set faults.crash.duration=9s --set 'accept=[nothing-checked]'
given 'cacheFirstBoot: true'
expect 0 '!@no-effect' -- check --set 'accept=[failed-command: cacheFirstBoot]'

# ---------------------------------------------------------------------------------------------- help
for path in ready.port system.options.healthcheck.retries system.groups.db.options.expectedExit.after model.process.roles.leader; do
    expect 0 "^$path: " -- squall explain "$path"
done
expect 0 '^options.ready.log: ' -- squall explain options.ready
expect 2 @unknown-key=port -- squall explain ready.prot
expect 0 'process\.healthcheck\.startInterval' -- squall explain startInterval

given "healthcheck: {test: 'true', interval: 1s}, oneShot: true, environment: {A: 1}, ready: {port: [80, '80\${{index}}']}"
check --normalise >normal.yaml
squall check --schema >schema.json
if python3 -c 'import jsonschema, yaml' 2>/dev/null; then
    holds 'the JSON Schema knows the options of programs' python3 -c 'import json, jsonschema, yaml
schema = json.load(open("schema.json"))
fits = jsonschema.validators.validator_for(schema)(schema).is_valid
assert all(fits({"system": yaml.safe_load(open(file))["system"]}) for file in ["s.yaml", "normal.yaml", "groups.yaml"])
for wrong in [{"redy": {}}, {"ready": {"prot": 1}}, {"protocol": "sql"}, {"healthcheck": {"interval": ["1s", "2s"]}}]:
    for model in ["process", "./plugin.so"]:
        group = {"model": model, "nodes": 1, "options": wrong}
        assert fits({"system": group}) == fits({"system": {"groups": [{"name": "a", **group}]}}) == (model != "process")
assert fits({"system": {"model": "process", "options": {"ready": {"command": None}, "setup": None}}})'
else
    skip 'the JSON Schema knows the options of programs' 'python3-jsonschema is not installed'
fi
finish
