#!/bin/bash
# Faults land exactly at the steps of programs, and the defaults spread them over all steps.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/steps.py" .
cat >s.yaml <<'END'
squall: 2
name: steps
time: {warmup: 0s, limit: 3s}
system:
  groups:
    - {name: api, model: process, nodes: 1, options: {protocol: none, command: [python3, -S, ./steps.py, once]}}
    - name: store
      model: process
      nodes: 1
      options: {protocol: none, command: [python3, -S, ./steps.py, store], ready: {port: 80}}
      faultModel: {tolerates: []}
seeds: 1
END
kill='name: f, kind: NodeChaos, action: kill, duration: 100ms, selector: {group: api}'
pause=${kill/kill/pause}
reset='name: f, kind: NetworkChaos, action: reset, selector: {group: api}'

# leaves FAULT API STORE ARGUMENT...: the run passes if the two programs have written these notes.
leaves()
{
    run --set "faults=[{$1}]" --set "checks=[{always: {name: api, selector: {group: api}, command: 'cat notes; [ x\$(cat notes) = x$2 ]'}},
        {always: {name: store, selector: {group: store}, command: 'cat notes; [ x\$(cat notes) = x$3 ]'}}]" "${@:4}"
}

# hits PATTERN: the faults that hit the steps with such a description, in the results in `out`.
hits()
{
    sqlite3 out/results.sqlite "SELECT CAST(total(value) AS INTEGER) FROM metric WHERE name GLOB 'step: $1'"
}

while read -r step stored killed paused broken; do
    when="when: {message: 'SET b', step: $step, peer: store}"
    expect 0 -- leaves "$kill, $when" "$killed" "$stored"
    expect 0 -- leaves "$pause, $when" "$paused" ab
    expect 0 -- leaves "$reset, $when" "$broken" "$stored"
done <<'END'
before-send    a  -sr  -srPsr -srR
after-send     ab -sr  -srPsr -srsR
before-receive ab -srs -srsPr -srsR
after-receive  ab -srs -srsPr -srsr
END
expect 0 -- leaves "${kill/kill/power-loss}, unsynced: kept, when: {message: '*', step: before-send, count: 2}" -sr a
expect 0 -- leaves "${reset/api/store}, when: {message: '*', step: before-send}" -sR a
expect 0 -- leaves "${reset/api/store}, when: {message: '*', step: before-receive}" -sR ''
expect_outcome 3 '.faults[0].changed == 0' -- leaves "$kill, when: {message: '*', peer: api}" -srsr ab

# Of 8 steps, 4 lie between the two writes. The ninth seed has no step left.
whole=(--set "checks=[{always: {name: whole, selector: {group: store}, command: '! grep -Eq \"aa|a\$\" notes'}}]")
steps='[.. | objects | select(.topic? == "steps") | .text][0]'
expect_outcome 1 '.failing == 4' '.faults[0].changed == 8' "$steps | [scan(\"[0-9]+\")] == [\"8\", \"8\"]" -- \
    run --set "faults=[{$kill, crashAt: every-step}]" "${whole[@]}" --seed 1..9
every=(--set "faults=[{$pause, crashAt: every-step}]" "${whole[@]}")
expect_outcome 3 'claim("untested-fault: f").status == 3' -- run "${every[@]}" --seed 1..5
expect 0 -- run "${every[@]}" --seed 1..9
expect_outcome 0 "$steps | contains(\";\")" -- leaves "$kill, at: 2s" -srsr ab

for wrong in "missing-prerequisite $kill, when: {event: restart, step: after-send}" \
    "inapplicable-key $kill, when: {message: '*'}, aimWindow: 1s" "conflicting-keys $reset, ports: [80], crashAt: every-step"; do
    expect 2 "@${wrong%% *}" -- run --set "faults=[{${wrong#* }}]"
done
expect 2 nobody -- run --set "faults=[{$kill, when: {message: '*', peer: nobody}}]"
expect 2 @unsupported-by-model -- run --set 'system.groups=[{name: api, model: quorum, nodes: 3}]' \
    --set "faults=[{$kill, when: {message: '*'}}]"

# serve COUNT ARGUMENT...: each request of a load causes COUNT times `SET a`, and one `SET b`.
serve()
{
    rm -rf out
    run --set "system.groups.api.options={protocol: http, port: 80, ready: {port: 80}, command: [python3, -S, ./steps.py, api, '$1']}" \
        --set 'load={users: {target: api, rate: 10/s, requests: [{path: /}]}}' --out out "${@:2}"
}

random="$kill, every: {mean: 500ms}, between: [0s, 2s]"
expect 1 -- serve 1 "${whole[@]}" --set "faults=[{$random}]" --seed 1..6 --fail-fast
expect 0 -- serve 1 --set "faults=[{$random, aimWindow: 0s}]"
expect 0 -- test "$(hits '*')" = 0
expect 1 -- serve 1 "${whole[@]}" --set faultMix=true --set time.limit=15s --seed 2 --recheck 100%
expect 0 -- test "$(hits '* api *')" -gt 9
expect 0 -- serve 1 --set time.limit=null --set 'outages={kill: [api], partition: [], powerLoss: [], case: kill-api}' --seed 1..2
expect 0 -- test "$(hits '*')" -gt 0

# One message is 30 times as frequent as the other, and both get about a third of 100 faults.
expect 0 -- serve 30 --set time.limit=20s --set "faults=[{${pause/100ms/1ms}, when: {message: '*', meanWait: 200ms, again: true}}]"
for message in 'SET a' 'SET b' 'GET /'; do
    expect 0 -- test "$(hits "*$message*")" -ge 18 -a "$(hits "*$message*")" -le 50
done

# A built-in client loses its reply only with `clients`.
lost="$reset, when: {message: 'GET /', step: before-send, count: 5}"
expect_outcome 0 '.cells[0] | .offered - .ok == 1' -- serve 1 --set "faults=[{$lost, clients: true}]" --set client.retry.preset=none
expect_outcome 3 '.faults[0].changed == 0' -- serve 1 --set "faults=[{$lost}]"

finish
