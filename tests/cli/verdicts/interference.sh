#!/bin/bash
# squall's own interference: every kind of sim/spec/doubt.def, and the verdicts that it may change.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

interference_files

# run WORD [OPTION...]: editing `accept` or the thresholds reuses the stored runs.
run()
{
    squall run "$1.yaml" --allow-processes --jobs 1 --recheck 0% "${@:2}"
}
found()
{
    echo "claims(\"interference\") | select(.topic == \"$1\")"
}
warns()
{
    echo "$(found "$1") | is({status: 0, expected: false})"
}
nothing='none(claims("interference"))'

# ---------------------------------------------------------------------------------------------- every kind
kinds=$(${CC:-cc} -E -P -xc '-DDOUBT(kind, word, family, scope, reach, subject, key, ...)=word family scope reach key' \
    "$root/sim/spec/doubt.def" | xargs -n 5)
holds 'the table has no kinds' [ -n "$kinds" ]
while read -r word family scope reach key <&3; do
    expect 0 "^doubt $word\$" "scope +${scope,,}" -- squall explain "$word"
    [ "$family" != UNMET ] || continue # ignored.sh and programs_evidence.sh test them
    [ "$word" != incomplete-bundle ] || continue # programs_bundle_runs.sh tests it
    [ "$word" != visible-breakpoints ] || continue # pauses.sh tests it
    [[ $word != late-interrupt && $word != early-result ]] || continue # measured_order.sh tests them
    [[ $word != estimated-memory && $word != cpu-ulimit ]] || continue # programs_usage.sh tests them
    [[ $word != untested-calls && $word != lost-redundancy ]] || continue # calls.sh tests them
    [[ $word != untested-replicas && $word != untested-failover ]] || continue # replicas.sh and failovers.sh test them
    [ "$word" != untested-regression ] || continue # regression_tests.sh tests it
    [ "$word" != invalid-certificate ] || continue # date.sh tests it
    [ "$word" != exclusive-claim ] || continue # pod_files.sh tests it
    [[ $word != cut-restart-loop && $word != unready-pod && $word != exceeded-memory ]] || continue # pods.sh tests them
    [ "$word" != commit-stall ] || continue # commit_stall.sh tests it
    [ "$word" != unknown-cpus ] || continue # cpu_limits.sh tests it
    [ "$word" != unchecked-leaks ] || continue # programs_sanitizers.sh tests it
    [ "$word" != unkept-coverage ] || continue # programs_coverage.sh tests it
    [ "$word" != recording-limit ] || continue # recordings.sh tests it
    [[ $word != noisy-host && $word != other-machine ]] || continue # cpu_speed.sh tests them
    [ ! -e "$root/tests/cli/tested/$word.yaml" ] || continue # tested.sh tests it
    if [ "$reach" = NONE ]; then
        expect_outcome 0 "$(warns "$word")" "$(found "$word") | .message | contains(\"$key\")" -- run "$word"
        shows "^  warning: .*$key"
    else
        expect_outcome 3 ".claims[.answer.claim] | is({topic: \"$word\", status: 3})" \
            ".answer.text | split(\". \")[0] | contains(\"$key\")" -- run "$word"
    fi
    if [ "$scope" = RUN ]; then
        seed=$(jq -r --arg word "$word" '.outcomes[0].claims[] | select(.topic == $word).replay' "$json" | grep -om1 '0x[0-9a-f]*')
        replay=(squall replay "$word.yaml" --allow-processes --seed "${seed:-1}")
        if [ "$reach" = NONE ]; then
            expect_replay 0 -- "${replay[@]}"
        else
            expect_replay 3 ".reason == \"$word\"" -- "${replay[@]}"
            [[ $reach = CUT || $word = io-limit || $word = fatal-refusal ]] ||
                expect_replay 0 -- "${replay[@]}" --set "accept=[$word, untested-load, untested-request]"
        fi
    fi
    [ "$word" != io-limit ] || continue # its only run has no verdict, even if the cause is accepted
    [ "$word" != fatal-refusal ] || continue # accepted, the failure is the program's own (blame.sh)
    # Some of these limits make all requests of a kind fail.
    expect_outcome 0 "$(found "$word") | is({status: 0, expected: true})" -- \
        run "$word" --set "accept=[$word, untested-load, untested-request]"
done 3<<<"$kinds"

# The summary names the family.
expect 3 '^  LIMITS REACHED$' '!^  ASSUMPTIONS$' -- command squall gate out/io-limit
expect 3 '^  ASSUMPTIONS$' '!^  LIMITS REACHED$' -- run never-fails

# A limit that the scenario chooses belongs to the tested system.
expect_outcome 0 "$nothing" -- run file-limit --set system.options.openFiles=6000 --out raised
expect_outcome 1 "$nothing" -- run file-limit --set system.options.openFiles=4096 --out chosen

# ---------------------------------------------------------------------------------------------- unsent requests
unsent()
{
    run unsent-requests --set "thresholds=$1" "${@:2}"
}
expect_outcome 3 "$(found unsent-requests) | .status == 3" -- unsent '{availability: ["rate > 99%"]}'
snapshot unknown answer
expect_outcome 3 "$(found unsent-requests) | .status == 3" -- unsent '{latency: ["p(50) < 500ms"]}'
expect_outcome 3 "$(found unsent-requests) | .status == 3" -- unsent '{failures: ["rate < 50%"]}'
# These hold even if every unsent request fails.
expect_outcome 0 "$(warns unsent-requests)" -- \
    unsent '{success: ["rate > 10%"], failures: ["rate < 90%"], goodput: ["rate > 5/s"], latency: ["p(5) < 500ms"]}'
snapshot warning about '^  warning: '
expect 0 -- squall report out/unsent-requests
expect 0 -- grep -rq --include=index.html '<b>Warning:</b>.*client.dropped' out/unsent-requests
expect_outcome 0 "$(warns unsent-requests)" -- unsent '{success: ["rate > 99%"], dropped: ["rate < 90%"]}'
expect_outcome 99 "$(warns unsent-requests)" -- unsent '{goodput: ["rate > 50/s"]}'
expect_outcome 99 "$nothing" -- run unsent-requests --set client.dropped=failed --out failed

# ---------------------------------------------------------------------------------------------- client processes
# Rejected requests already count as failures. In a test of overload, they also relieve the system.
expect_outcome 0 "$(warns busy-clients)" -- run busy-clients --set 'thresholds={success: ["rate > 5%"]}'
expect_outcome 3 "$(found busy-clients) | .status == 3" -- \
    run busy-clients --set 'thresholds={success: ["rate > 5%"]}' --set system.options.cpuPerRequest=1ms --out costly
expect_outcome 3 "$(found busy-clients) | .status == 3" -- run busy-clients --set 'accept=["busy-clients: other"]'
sed 's/, copies: 2//; s/limit: 4s/limit: 3s/' busy-clients.yaml >demand.yaml
expect_outcome 0 "none($(found busy-clients))" '.cells[0].unanswered == {}' -- run demand --out demand
expect_outcome 0 "$(found busy-clients) | numbers_in(.observed)[0] == 64" -- \
    run demand --set load.ops.rate=100/s --set client.timeout=200ms --set time.limit=1s --set 'thresholds={success: ["rate < 1%"]}' --out most
# A request that only waits for a process is hidden from the system too.
expect_outcome 3 "$(found busy-clients) | .status == 3" -- \
    run no-cpu-cost --set system.options.copies=1 --set 'system.options.command=[./helper, client, 1]' \
    --set client.timeout=2s --set system.host=null --out waits
# The final reads start no process, and are repeated without a warning.
cat >final.yaml <<'END'
squall: 2
name: final
time: {warmup: 0s, limit: 4s}
system: {model: process, nodes: 1, options: {protocol: client, command: [./helper, client, 200]}}
load: {ops: {rate: 10/s, workload: {recordCount: 1000, requestDistribution: uniform, updateProportion: 100%}}}
checks: [always: no-lost-acked-write]
seeds: 1
END
expect_outcome 1 "$nothing" -- run final
expect 1 'copy 4 ' '!copy 5 ' -- squall replay final.yaml --allow-processes --seed 1 --trace text
expect 0 'copy 5 ' -- squall replay demand.yaml --allow-processes --seed 1 --trace text

# ---------------------------------------------------------------------------------------------- CPU costs
expect_outcome 0 "$nothing" -- run no-cpu-cost --set system.options.cpuPerRequest=1ms --set system.host=null --out cost

# ---------------------------------------------------------------------------------------------- power losses
# Seed 1 keeps the log as well, but squall repeats it without the log.
expect_outcome 0 "$nothing" 'fault("outage") | is({unsynced: 1, discarded: 0})' 'claim("outage").open == false' -- \
    run unsynced-data-survived --seed 1 --out harmless
sed 's/echo started >>log/test -e synced \&\& ! test -s log \&\& exit 1; : >>log; touch synced; sync; echo started >log/' \
    unsynced-data-survived.yaml >needed.yaml
expect_outcome 3 "$(found unsynced-data-survived) | .status == 3" '.cells[0].pass == 1' -- run needed --seed 1 --out needed
expect_outcome 1 "$nothing" -- run needed --seeds 1..3 --out needed
# Data that the scenario keeps on purpose is no luck.
expect_outcome 0 "$nothing" 'none(claims("fault") | select(.open))' -- \
    run unsynced-data-survived --set faults.outage.unsynced=kept --out kept
# One power loss that discards data is a test.
expect_outcome 0 "$nothing" -- run unsynced-data-survived --seeds 2..3 --out tested

# ---------------------------------------------------------------------------------------------- limits
expect_outcome 1 "$nothing" -- run untested-restart --set time.limit=4s --out restarted
expect_outcome 3 '.answer.text | contains("busy-1")' -- run cpu-limit
# A cell needs a complete run. An expected failure may lie beyond the limit.
expect_outcome 3 '.cells[0].pass == 0' -- run event-limit --set time.eventLimit=2 --set load.ops.rate=9/s --set 'accept=[event-limit]' --out none
expect_outcome 3 '.claims[.answer.claim].topic == "event-limit"' -- \
    squall run lossy.yaml --seeds 1 --set time.eventLimit=200 --set 'expect={violated: no-lost-acked-write}'
# Few and slow events are no hang.
one()
{
    run cpu-limit --seeds 1 --set "system={model: process, nodes: 1, options: {protocol: none, $1}}" --set time.limit=1h --restart --out one "${@:2}"
}
expect_outcome 3 '.failures[0].reason == "cpu-limit"' '.answer.text | contains("n1")' -- one 'command: [./helper, sync]'
expect_outcome 3 '.failures[0].reason == "cpu-limit"' -- one 'command: [yes]'
expect_outcome 3 'claim("process.runs").status == 3' '.claims[.answer.claim].topic == "cpu-limit"' -- \
    one 'command: [./helper, spin, 100], ready: {log: never}'

finish
