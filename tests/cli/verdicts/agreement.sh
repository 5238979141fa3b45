#!/bin/bash
# All commands agree on whether a seed has a violation.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# violates CHECK SCENARIO [OPTION...]
violates()
{
    local check=$1 seed=("$2" --allow-processes --seed 1 "${@:3}")
    rm -rf out
    expect_outcome 1 ".failures[0].reason == \"$check\"" -- squall run "${seed[@]}" -j1 --recheck 0%
    expect_replay 1 ".reason == \"$check\"" -- squall replay "${seed[@]}"
    expect_replay 0 '.verdict == "stopped"' -- squall replay "${seed[@]}" --stop-before-failure
    expect 0 "$check" -- squall trace "${seed[@]}"
    expect 0 "$check" -- squall pinpoint "${seed[@]}" -j1 --continuations 2
    expect 0 "$check" -- squall shrink "${seed[@]}" -j1
}

# is_clean SCENARIO [OPTION...]: leaves the outcome in run.json.
is_clean()
{
    local seed=("$1" --allow-processes --seed 1 "${@:2}") option doubts
    rm -rf out run.json
    squall run "${seed[@]}" -j1 --recheck 0% --format json=run.json >"$log" 2>&1
    check_json "run $*" outcome run.json '.cells[0] | .runs == 1 and .fail == 0'
    for option in --stop-before-failure ''; do
        rm -f replay.json
        squall replay "${seed[@]}" ${option:+"$option"} --format json=replay.json >"$log" 2>&1
        check_json "replay $option $*" . replay.json '.verdict == "pass" or .verdict == "unknown"'
    done
    # A passing replay names the campaign's doubts, except those that need episodes or other CPU speeds.
    if ! grep -Eq '^availability|cpuTime: measured' "$1"; then
        doubts=$(jq -c '[.outcomes[0].claims[] | select(.kind == "interference" and (.expected | not) or
            (.kind == "unmet" or .kind == "untested") and .status == 3).name] | sort' run.json)
        check_json "the doubts of $*" . replay.json ".verdict == \"unknown\" or (.warnings | sort) == $doubts"
    fi
    # A calculated estimate has no events, so the other commands refuse it.
    if grep -q '^availability' "$1" && ! grep -q decompose "$1"; then return; fi
    expect 3 @no-failure -- squall trace "${seed[@]}"
    expect 2 @no-failure -- squall pinpoint "${seed[@]}" -j1 --continuations 2
    expect 2 @no-failure -- squall shrink "${seed[@]}" -j1
}

# ---------------------------------------------------------------------------------------------- the arms
scenario storm.yaml <<'END'
time: {warmup: 0s, limit: 20s}
system: {model: server, nodes: 1, options: {serviceTime: 40ms}}
load: {users: {rate: 15/s}}
client: {timeout: 1s, deadline: none, retry: {maxAttempts: 4}}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 3s, duration: 4s}]
metastability: {within: 8s, for: 2s, probe: {kind: shed, to: 10%, for: 200s}}
END
violates metastable storm.yaml
expect_replay 1 '.reason == "metastable"' -- squall replay storm.yaml --seed 1 --git disks
expect 0 ' --record' -- squall replay storm.yaml --seed 1 --record events

if ! has_programs; then
    skip 'the controls' 'the build omits the model process'
    finish
    exit
fi

# ---------------------------------------------------------------------------------------------- the controls
interference_files
cp "$root"/tests/cli/shared/{notes,pauses,unsynced-login}.yaml "$root/tests/process/usage.py" .
${CC:-cc} -o notes "$root/tests/verdicts/notes.c" || exit 2
${CC:-cc} -O1 -pthread -o victims "$root/tests/process/pause_victims.c" || exit 2

# control NAME FILTER SCENARIO [OPTION...]: the filter shows the control's finding in the outcome.
controls=()
control()
{
    controls+=("$1")
    is_clean "${@:3}"
    check_json "the control $1" outcome run.json "$2"
}
control breakpoint '.failures[0].reason == "visible-breakpoints"' pauses.yaml --set 'system.options.command=[./victims, verify]'
violates process.runs pauses.yaml --set 'system.options.command=[./victims, crash]'
control list '.failures[0].reason == "missing-evidence"' notes.yaml --set \
    'load.app.requests=[{operation: insert, method: POST, path: /notes, body: "{\"text\": \"{value}\"}"}, {operation: find, path: /notes}]'
control size '.failures[0].reason == "estimated-memory"' unpinged-watchdog.yaml --set 'faults=[]' \
    --set 'system.options.command=[python3, -S, ./usage.py, alarm, rss, 80, untouched]'
control watchdog '.claims[.answer.claim].topic == "unpinged-watchdog"' unpinged-watchdog.yaml --set time.limit=160s \
    --set "system.options.command=[sh, -c, 'exec 3>/dev/watchdog; for i in \$(seq 16); do sleep 5; echo >&3; done; exec sleep 999']" \
    --set faults.f.at=82s --set faults.f.duration=62s
scenario regression.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: quorum, nodes: 3}
load: {users: {rate: 10/s}}
regression: {within: 1ns}
END
control regression '.claims[.answer.claim].topic == "untested-regression"' regression.yaml
control power '.status == 0 and (fault("outage") | is({unsynced: 1, discarded: 0}))' unsynced-data-survived.yaml
rows=$(${CC:-cc} -E -P -xc '-DCONTROL(name, effect)=name' "$root/sim/worker/run/control/controls.def" | xargs)
holds "each of the controls ($rows) needs a case" [ "$rows" = "${controls[*]}" ]

# ---------------------------------------------------------------------------------------------- a repetition
is_clean unsynced-login.yaml
json run.json '.outcomes[0] | .status == 0 and .findings[0].spoiled_runs == 1'

# ---------------------------------------------------------------------------------------------- the kinds of interference
for file in "$root"/tests/cli/interference/*.yaml; do
    is_clean "${file##*/}"
done
expect_replay 0 '.warnings == ["unsynced-data-survived"]' -- squall replay unsynced-data-survived.yaml --allow-processes --seed 3
expect_replay 0 '.warnings == ["fault idle"]' -- squall replay tiny.yaml --seed 1 \
    --set 'faults=[{name: idle, kind: NetworkChaos, action: loss, clients: true, loss: 50%, at: 1s, duration: 1ns}]'

finish
