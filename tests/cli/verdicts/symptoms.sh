#!/bin/bash
# The first sentence of an answer and the diagram of events show the symptom of a failure.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# A caption is the clause for the failure of a check, unless a fault has the same name.
cat >down.yaml <<'END'
squall: 2
name: down
time: {warmup: 0s, limit: 10s}
system: {model: server, nodes: 1}
load: {users: {rate: 20/s}}
faults: [{name: crash, kind: NodeChaos, action: kill, at: 2s, duration: forever}]
checks: [eventually: {predicate: goodput >= 0.9 * baseline, within: 2s}]
captions: {recovers: zebras stayed away}
seeds: 1
END
expect_json 0 '.diagnostics == []' -- squall check --format json down.yaml
expect_outcome 1 '.answer.text | test("^Zebras stayed away")' -- squall run down.yaml
sed 's/name: crash/name: recovers/' down.yaml >ambiguous.yaml
expect_outcome 1 '.answer.text | test("zebras") and (test("^Zebras") | not)' -- squall run ambiguous.yaml --out ambiguous

# The control of a crash says how few of its requests succeed.
expect_outcome 0 '.answer.text | split(". ") | (.[0] | test("memory")) and (.[1] | test("\\b[0-9]{1,2}(\\.[0-9])?%"))' -- \
    squall run leader-slow-link-oom --seed 2

# Every request of a closed load succeeds, and one worker serves about 200 or 100 per second.
cat >closed.yaml <<'END'
squall: 2
name: closed
time: {warmup: 1s, limit: 11s}
system: {model: server, nodes: 1, options: {serviceTime: 50ms, uses: time}}
load: {users: {executor: constant-vus, vus: 2}}
sweep: {system.options.serviceTime: [5ms, 10ms]}
seeds: 1
END
expect_outcome 0 '[.answer.figures[] | select(.metric == "goodput").value] | map(. / 20 | round) == [10, 5]' -- \
    squall run closed.yaml

# A large sweep with failed checks begins with the settings that pass.
{ sed 's/forever/1s/' down.yaml; echo 'sweep: {faults.crash.action: [kill, pause, power-loss, wipe], faults.crash.duration: [1s, forever]}'; } >large.yaml
expect_outcome 1 '.answer.meeting | . == [0, 2, 4, 6]' -- squall run large.yaml --out large

if has_programs; then
    cat >stop.yaml <<'END'
squall: 2
name: stop
time: {warmup: 0s, limit: 5s}
system:
  model: process
  nodes: 1
  options:
    protocol: none
    environment: {REASON: ledger}
    command: [sh, -c, 'sleep 1; echo closing the books; echo "FATAL: no $REASON" >&2; exit 7']
seeds: 1
END
    expect_outcome 1 '.answer.text | split(". ")[0] | test("\\b7\\b.*FATAL: no ledger")' -- squall run stop.yaml --allow-processes
    expect 0 -- squall report stop
    expect 0 '<text class="proof"[^>]*>n1 log: FATAL: no ledger' -- cat out/stop/report/index.html
    expect 0 '^1$' -- grep -c '>n1 log: ' out/stop/report/first.svg
    # No symptom holds for both runs.
    { cat stop.yaml; echo 'sweep: {system.options.environment.REASON: [ledger, journal]}'; } >stops.yaml
    expect_outcome 1 '.answer.text | test("FATAL") | not' -- squall run stops.yaml --allow-processes --out stops
fi
finish
