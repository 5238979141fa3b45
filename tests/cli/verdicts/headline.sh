#!/bin/bash
# The rows of a summary, its counts, the finding that leads it, and the objective that decides a replica count.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

topics='[.answer.rows[].topic]'
adds_up='all(.cells[].writes; .acknowledged == .kept + .lost + .missed + .overwritten + .unconfirmed)'

# ------------------------------------------------------------------------------------------------ rows and counts
cat >off.yaml <<'END'
squall: 2
name: off
time: {warmup: 0s, limit: 3s}
system: {model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: "off"}}
load: {writes: {rate: 50/s, arrivals: uniform, workload: {recordCount: 20, updateProportion: 100%}}}
client: {retry: {maxAttempts: 1}}
faults: [{name: power, kind: NodeChaos, action: power-loss, unsynced: lost, at: 2s, duration: 500ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1
END
# The database restarts without a row, so the 100 writes before the power loss are the true loss.
expect_outcome 1 "$topics"' == ["requests", "goodput", "latency", "recovery", "writes", "nodes", "faults"]' "$adds_up" \
    '.cells[0] | .writes.acknowledged == .ok and .nodes == {count: 1, up: 1, down_runs: 0} and .median_s <= .p99_s' \
    '.cells[0].writes | .emptied_runs == 1 and (.lost | between(10; 100)) and .lost + .overwritten >= 100' \
    'numbers_in(.answer.headline)[:2] == [.cells[0].writes | .lost, .acknowledged]' \
    '.answer.goodput | .step_s * (.per_second | length) > 2.99 and (.per_second[0] | between(40; 60))' \
    '((.answer.goodput | .step_s * (.per_second | add)) - .cells[0].ok | fabs) < 2' -- command squall run off.yaml
snapshot lost no_numbers
# A request every 4 s has a peak with two digits.
expect_outcome 0 '.answer.rows[] | select(.topic == "goodput").text | contains(" 0.25/s")' -- \
    squall run off.yaml --set load.writes.rate=15/m --set time.limit=2m --set faults=null --out sparse
# The row of the faults does not count the runs that had none.
expect_outcome 1 'numbers_in(.answer.rows[] | select(.topic == "faults").text)[:2] == [.cells[0].fail, 6]' '.cells[0].fail < 6' -- \
    squall run off.yaml --seed 1..6 --set swarm=true --out some
# A run with a fault need not have had both kinds.
expect_outcome 0 -- squall run off.yaml --seed 1..12 --set swarm=true --set system.options.synchronous=full --out either \
    --set 'faults=[{name: power, kind: NodeChaos, action: power-loss, unsynced: lost, at: 1s, duration: 100ms},
                   {name: crash, kind: NodeChaos, action: kill, at: 2s, duration: 100ms}]'
snapshot either answer
# No write overwrites another, so the count is exact.
expect_outcome 1 '.cells[0].writes | .overwritten == 0 and (.lost | between(99; 101)) and .kept + .lost == .acknowledged' -- \
    squall run off.yaml --out exact --set load.writes.workload.recordCount=1000000 --set load.writes.workload.requestDistribution=uniform
snapshot exact answer
expect_outcome 0 "$adds_up" '.cells[0].writes | .lost == 0 and .kept == 20' '.answer.failure == null' -- \
    squall run off.yaml --out full --set system.options.synchronous=full --set load.writes.workload.requestDistribution=uniform
expect_outcome 0 '.cells[0].writes == null' "$topics"' | index("writes") != null' -- squall run off.yaml --out unchecked --set checks=null --set faults=null

# A group in which a known bug has stopped a node is not called running.
if has_programs; then
    cat >panic.yaml <<'END'
squall: 2
name: panic
time: {warmup: 0s, limit: 3s}
system:
  model: process
  nodes: 3
  options: {protocol: none, command: [sh, -c, 'sleep 1; [ ${{name}} != n2 ] || { echo panic; exit 2; }; exec sleep 1000']}
checks: [{always: {invariant: process.runs}}]
knownDefects: [{signature: 'process.runs exited*', reason: it panics}]
seeds: 1..2
END
    expect_outcome 0 '.cells[0].nodes.count == 3' '[.tested[].topic] | index("services") == null' \
        '.answer.headline | split(". ")[0] | contains("panic")' -- squall run panic.yaml --allow-processes
    snapshot panic grep '^  nodes '
    expect_outcome 0 '.cells[0].nodes == {count: 3, up: 2, down_runs: 2}' -- squall run panic.yaml --allow-processes --out stopped \
        --set knownDefects=null --set 'system.options.expectedExit={status: 2}' --set system.host.restart.policy=never
    # squall's own restart at the time limit does not make a dead node count as up.
    expect_outcome 1 '.cells[0].nodes == {count: 3, up: 2, down_runs: 2}' -- squall run panic.yaml --allow-processes --out dead \
        --set knownDefects=null --set checks=null
    # The replicas also differ if that is a known bug. With two signatures, the headline counts them before the runs of one.
    expect_outcome 0 '[.findings[].runs] == [2, 2]' 'numbers_in(.answer.headline)[:3] == [2, 2, 2]' -- \
        squall run panic.yaml --allow-processes --out two --set "system.options.compare=echo \${{name}}" \
        --set 'knownDefects=[{signature: process.*, reason: both}]' --set 'accept=[failed-command: compare]'
    snapshot two grep '^  nodes '
fi

# In a sweep, the facts that differ are columns, and the others stay rows.
{ cat off.yaml && echo 'sweep: {system.options.synchronous: ["off", full]}'; } >swept.yaml
expect_outcome 1 "$topics"' | index("requests") == null and index("writes") == null and index("nodes") != null' \
    '[.cells[].writes.lost > 0] == [true, false]' '.answer.goodput.cell == 0' -- command squall run swept.yaml --out swept
snapshot swept answer_and_table

# A known bug has a row, and leads the headline of a pass.
expect_outcome 0 "$topics"' | index("known bugs") != null' -- squall run off.yaml --out known \
    --set 'knownDefects=[{check: no-lost-acked-write, library: sqlite 3, reason: no sync}]'
snapshot known answer

# ------------------------------------------------------------------------------------------------------ one finding
# shellcheck disable=SC2016
same_run='.answer as $answer | .claims[$answer.claim] | .name == $answer.failure.reason and .cell == $answer.failure.cell and
    $answer.goodput.seed == $answer.failure.seed'
first_replay()
{
    grep -m 1 'squall replay ' "$log" | sed 's/^ *//'
}

# The replicas disagree before a read misses a write. The lost write still leads.
if squall list models | grep -q '^raft '; then
    expect_outcome 0 "$same_run" '.answer.failure.reason == "no-lost-acked-write"' '.failures[0].reason == "state-machine-agreement"' -- \
        command squall run majority-lost --seeds 1 --recheck 0% --out majority
    shows '^    no-lost-acked-write: ' '^    state-machine-agreement: '
    expect 0 -- squall report majority
    expect 0 '<section id="story">' -- cat majority/report/index.html
    stored majority "SELECT group_concat(text) FROM story WHERE kind='finding'" no-lost-acked-write
fi

# A value that no client wrote comes before a stale read of an earlier configuration.
expect_outcome 0 "$same_run" '[.cells[].writes.corrupt_runs] == [0, 0, 1, 1]' '.answer.cell >= 2' '[.findings[].corruption] == [true, false]' -- \
    command squall run content-addressing-corrupt-nodes --seeds 1 --recheck 0% --out corrupt
holds 'the first command replays that run' [ "$(first_replay)" = "$(jq -r '.outcomes[0].answer.failure.replay' "$json")" ]

# -------------------------------------------------------------------------------------------------------- objective
cat >curve.yaml <<'END'
squall: 2
name: curve
system: {model: server, nodes: 3}
availability: {mttf: 30d, mttr: 2h, estimator: exact}
sweep: {system.nodes: [1, 2, 3, 4, 5]}
seeds: 1
END
fewest='[.answer.statements[] | select(.kind == "fewest").figure.cell]'
# Three replicas are down for 12 minutes per year, four for 24, and five for 7 seconds.
for row in '99%:[0,1,2,3,4]:[0]' '99.99%:[2,3,4]:[2]' '99.997%:[2,4]:[2]' '99.999%:[4]:[4]' '99.99999%:[]:[]'; do
    IFS=: read -r target meeting chosen <<<"$row"
    status=0
    [ "$meeting" != '[]' ] || status=99
    expect_outcome $status ".answer.meeting == $meeting" "$fewest == $chosen" -- squall run curve.yaml --set "availability.objective=$target"
    snapshot "objective-$target" answer
done
expect_outcome 99 '.answer.meeting == [2, 3, 4]' "$fewest == [2]" -- \
    squall run curve.yaml --set 'thresholds={"downtime{service:majority}": ["value < 52m"]}'
expect_outcome 0 '.answer | .meeting == null and .decision == null' "$fewest == []" \
    '[.answer.statements[].kind] | index("least") != null and index("more") != null' -- squall run curve.yaml
# A threshold on the requests says nothing about the downtime.
expect_outcome 0 '.answer.meeting == null' 'all(claims("threshold"); .status == 0)' -- squall run curve.yaml --out loaded \
    --set 'thresholds={success: ["rate > 50%"]}' \
    --set 'time={warmup: 1s, limit: 3s}' --set 'load={users: {rate: 10/s}}' --set availability.estimator=decompose

# Statements also exist if every configuration meets its threshold.
expect_outcome 0 '.answer.meeting == [0, 1, 2, 3, 4]' '[.answer.statements[].kind] | index("most") != null' -- \
    squall run curve.yaml --set 'thresholds={"downtime{service:majority}": ["value < 100h"]}'

finish
