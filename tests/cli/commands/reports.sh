#!/bin/bash
# `squall report`, `squall try` and terminal output.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

squall run -q tiny.yaml >"$log"
squall run -q echo.yaml >"$log"

# ---------------------------------------------------------------------------------------------- reports
cat >formula.yaml <<'END'
squall: 2
name: formula
system: {model: raft, nodes: 3}
availability:
  placement: {name: '=1+1', policy: random, chunks: 100, trials: 500}
sweep:
  availability.placement.nodes: [1000, 2000]
  availability.placement.replicas: [2, 3]
seeds: 1..3
END
expect 0 -- squall run -q formula.yaml
expect 0 'formula  12 [^0-9]+ 20 ' 'report/index.html' -- squall report formula --seed 1..5
expect 2 @no-match ' 8\.\.9.* 1\.\.3' -- squall report formula --seed 8..9
holds 'a formula is text in a CSV file' grep -q ",'=1+1," out/formula/report/data/differences.csv
holds 'and nowhere else a formula' sh -c '! grep -rqE "(^|,)\"?=" out/formula/report/data'
cp -r out/formula/report page
expect 5 @unwritable-file "fleet-loss.svg'" -- sh -c 'ulimit -f 9; squall report formula --seed 1..3'
holds 'the whole picture stays' cmp page/img/fleet-loss.svg out/formula/report/img/fleet-loss.svg
rm -rf page
(sleep 1 && squall run -q formula.yaml --seed 1..5 >/dev/null) &
expect 0 'formula  12 [^0-9]+ 20 ' -- timeout 60 squall report formula --seed 1..5 --watch
wait $!
holds 'a watched page is complete in the end' sh -c '! grep -q "http-equiv=.refresh" out/formula/report/index.html'
expect_outcome 0 'any(.shards[]; is({median: 1, worst: 0, least: 0, name: "shard-1"}) and (.whole * 3 | round) == 2
    and (.out * 3 | round) == 1)' -- squall run shard-placement-rack-loss --seed 1
shows '100% +0% +66\.67% +33\.33%  shard-1 .* 0x1: 0%'
expect 0 -- squall report shard-placement-rack-loss
# A majority serves the clients, so nothing else tells that the third can no longer read its log.
cat >gone.yaml <<'EOF'
squall: 2
name: gone
time: {limit: 10s}
system: {model: raft, nodes: 3, options: {noSync: true}}
load: {users: {rate: 50/s, workload: {recordCount: 50}}}
faults: [{name: dark, kind: NodeChaos, action: power-loss, selector: {node: n1}, at: 6s, duration: 1s}]
checks: [always: {invariant: no-lost-acked-write}]
EOF
expect_outcome 0 '.cells[0].gone | between(1; 5)' -- squall run gone.yaml --seed 1..5
holds 'the page tells how the shards have served' grep -q 'id="shards"' out/shard-placement-rack-loss/report/index.html

# ---------------------------------------------------------------------------------------------- progress in a terminal
env -u CI TERM=xterm script -qec 'squall run tiny.yaml --seed 1..100000 --time-budget 1s --out tty' /dev/null >tty.log </dev/null
holds 'a terminal shows progress' grep -q 'seeds/s' tty.log
holds 'in a line that never wraps' [ "$(grep -o '\[?7l' tty.log | wc -l)" -gt 0 ]
holds 'and may wrap the others' [ "$(grep -o '\[?7l' tty.log | wc -l)" -eq "$(grep -o '\[?7h' tty.log | wc -l)" ]

# ---------------------------------------------------------------------------------------------- one seed in the terminal
expect 0 'goodput +[0-9]+/s' '!rate=' -- squall try tiny.yaml
expect 0 'rate=10/s +rate=90/s' 'checks +pass +pass' -- squall try tiny.yaml --set load.steady.rate=10/s --set load.steady.rate=90/s
expect 2 @unknown-key=load -- squall try tiny.yaml --set lod.steady.rate=10/s
expect 2 @unsupported-scenario -- squall try any-replica-downtime

# ---------------------------------------------------------------------------------------------- texts that steer a terminal
scenario steer.yaml <<'END'
time: {warmup: 0s, limit: 2s, window: 100ms}
system: {model: sqlite-single, nodes: 1}
load: {steady: {rate: 50/s, workload: {recordCount: 20}}}
faults: [{name: io, kind: IOChaos, action: latency, delay: 1ms, at: 1s, duration: 100ms, path: "x"}]
sweep: {faults.io.path: ["\x1b[31mRED\x1b[0m", "\x9b31m"]}
seeds: 1..2
END
squall run steer.yaml >steer.log 2>&1
expect 0 '^steer.yaml: ' -- squall check steer.yaml --set 'description="\x80 \x9f \ufffe \uffff"'
holds 'a label is shown as text' grep -Fq '\x1b[31mRED' steer.log
holds 'and no control character comes through' [ "$(tr -d '\11\12\40-\176\200-\377' <steer.log | wc -c)" -eq 0 ]

finish
