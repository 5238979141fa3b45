#!/bin/bash
# What the answers of random sweeps state must follow from their stored results.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

unset COLUMNS
for kind in curve:12 variants:6 rates:8 range:14 latency:3 recovery:12; do
    for seed in $(seq 1 "${kind#*:}"); do
        expect 0 -- python3 "$root/tests/cli/statements.py" "${kind%:*}" "$seed"
    done
done

# The chart of a recovery test names its mitigation, and counts from the start of it.
squall new overload-recovery >/dev/null
for probe in 'retries-off, for: 200s' 'shed, to: 10%, for: 60s'; do
    name=${probe%%,*}
    expect 1 -- squall run overload-recovery.yaml --seeds 1 --set "metastability.probe={kind: $probe}" --out "$name" \
        --set time.limit=30s --set metastability.within=10s --set client.retry.maxAttempts=5 \
        --set system.options.queueLimit=2000 --set system.options.uses=time
    expect 0 -- squall report "$name" --plot arms
    expect 0 -- grep -oP "^set label '\K[^']*" "$name/report/plot/arms-1-1.gp"
    snapshot "$name"
done

# Names may begin with a quote, or have several in a row.
{ cat tiny.yaml && echo "sweep: {labels.way: [\"a''b\", '<c>|d']}"; } >quoted.yaml
expect 0 '<c>' -- squall run quoted.yaml --seeds 1 --out quoted
expect 0 -- squall report quoted
expect 0 '!<c>' -- cat quoted/report/index.html
holds 'the bars are the first chart' sh -c 'grep -o "id=.plot-[a-z]*" quoted/report/index.html | head -n 1 | grep -q answer'

# Captions rename whole settings, and leave the labels alone. Equal success rates bring up the latency.
cat >named.yaml <<'END'
squall: 2
name: named
time: {warmup: 0s, limit: 5s}
system: {model: server, nodes: 1}
load: {users: {rate: 10/s}}
sweep: {system.options.serviceTime: [1ms, 20ms], client.retry.maxAttempts: [1, 10]}
captions: {serviceTime=1ms: fast, maxAttempts=1: once}
seeds: 1
END
expect_outcome 0 '.cells[0].label == "serviceTime=1ms maxAttempts=1" and (.answer.figures |
    (.[0] | .variant[1:-1] == "fast" and .position[1:-1] == "once") and .[1].position == "maxAttempts=10" and
    .[0].value < 0.01 and .[2].value > 0.01)' -- squall run named.yaml
sed 's/=1ms: fast/=1m: fast/' named.yaml >misnamed.yaml
expect 0 'serviceTime=1m\b' -- squall check misnamed.yaml
for cell in 'serviceTime=20ms:[]' 'serviceTime=2ms:["unknown-configuration"]'; do
    { cat named.yaml; echo 'checks: [always: linearizable]'; echo "expect: {violated: linearizable, cells: ${cell%:*}}"; } >expecting.yaml
    expect_json 0 "[.diagnostics[].id] == ${cell#*:}" -- squall check --format json expecting.yaml
done

# Captions choose the metrics. Those of a single configuration are its first chart.
sed '/^sweep/d; /^captions/d' named.yaml >chosen.yaml
cat >>chosen.yaml <<'END'
thresholds: {success: ["rate > 1%"], latency: ["max < 1s"], yield: ["rate > 1%"]}
captions: {success: served, yield: answered}
END
expect_outcome 0 '[.answer.figures[].metric] == ["served", "answered"]' -- squall run chosen.yaml --out chosen
expect 0 -- squall report chosen
holds 'the bars of one configuration come first' sh -c 'grep -o "id=.plot-[a-z]*" chosen/report/index.html | head -n 1 | grep -q answer'
expect_outcome 99 '.answer.figures | length == 3' -- squall run chosen.yaml --out chosen --set 'thresholds.latency=["max < 1us"]'

# A configuration with a doubt does not look safe next to one that fails.
cat >doubted.yaml <<'END'
squall: 2
name: doubted
time: {warmup: 100ms, limit: 3s}
system: {model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: "off"}}
load: {writes: {rate: 50/s}}
faults:
  - {name: power, kind: NodeChaos, action: power-loss, at: 1s, duration: 100ms}
  - {name: idle, kind: NetworkChaos, action: loss, clients: true, loss: 100%, at: 2005ms, duration: 1us}
checks: [{always: {invariant: no-lost-acked-write}}]
sweep: {system.options.synchronous: ["off", full]}
seeds: 1..5
END
expect_outcome 1 '.cells[1].status == 3 and (.answer.figures[1].text | test("^0 of 5$") | not)' -- squall run doubted.yaml

# Nor does a decision approve it. The answer names the fault that came before each loss.
{ cat doubted.yaml && echo 'captions: {power: blackout, idle: drizzle}'; } >captioned.yaml
expect_outcome 1 '.answer.meeting == []' '.answer.text | contains("blackout") and (contains("drizzle") | not)' -- \
    squall run captioned.yaml --out captioned --set 'thresholds={latency: ["max < 1us"]}' --set faults.idle.at=2900ms

# A burst of a few operations is a step of a script, and no fault.
for burst in 1:0 50:1; do
    sed "/^captions/d; /^sweep/d; s|^load.*|load: {users: {rate: 10/s}, once: {operations: ${burst%:*}, startTime: 1s}}|" named.yaml >burst.yaml
    expect 0 -- squall run burst.yaml --out "burst${burst%:*}"
    stored "burst${burst%:*}" "SELECT count(*) = ${burst#*:} FROM fault"
done

# A caption does not hide that a figure covers only a part of the run.
{ sed '/^sweep/d; /^captions/d; s/server, nodes: 1/quorum, nodes: 3/; s|10/s|&, workload: {recordCount: 2}|' named.yaml && cat; } >early.yaml <<'END'
thresholds: {"gauge{name:client.stale,until:2s}": ["max < 99"]}
captions: {"gauge{name:client.stale,until:2s}": backlog}
END
expect_outcome 0 '.answer.figures[0].metric | test("^backlog.*2s")' -- squall run early.yaml --out early

# Seeds beyond the last crash point have tested nothing.
expect_outcome 0 '.answer.figures[0].text | test("^0 [a-z]+ ") and (contains("90") | not)' -- squall run every-crash-raft --out crashed \
    --seeds 1..90 --set system.options.logStore=segments --set 'faults.blackout.between=[1s, 1030ms]'

# A recovery test says if a host's queue capped the backlog.
cat >capped.yaml <<'END'
squall: 2
name: capped
time: {limit: 40s}
system: {model: server, nodes: 1, options: {serviceTime: 10ms}}
load: {users: {rate: 40/s}}
faults: [{name: spike, kind: LoadChaos, factor: 500%, at: 15s, duration: 2s}]
metastability: {trigger: spike}
seeds: 1
END
expect_outcome 0 '.answer.text | contains("host.queue.limit") | not' -- squall run capped.yaml
expect_outcome 0 '.answer.text | contains("host.queue.limit")' -- squall run capped.yaml --set system.host.queue.limit=50

# A write that times out is a failed request in the timeline.
expect_outcome 0 '.cells[0] | .ok < .offered' -- squall run tiny.yaml --seeds 1 --out dropped --set time.warmup=0s --set 'checks=[]' \
    --set 'client={timeout: 100ms, retry: {maxAttempts: 1}}' \
    --set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 500ms, duration: 400ms}]'
failed=$(jq '.outcomes[0].cells[0] | .offered - .ok' "$json")
expect 0 -- squall report dropped --plot timeline
# shellcheck disable=SC2016
holds 'the bar of the outage lies within the pause and its timeouts' \
    awk -F, 'NR > 1 {n++; bad += $1 < 0.5 || $2 > 1.1} END {exit bad || !n}' dropped/report/data/timeline-1-1-down.csv
expect 0 "0x1: $failed " -- cat dropped/report/plot/timeline-1-1.gp

# The bar ends when goodput returns, although requests from the outage time out later.
expect 0 -- squall run http-service --allow-processes --seeds 1 --out late
expect 0 -- squall report late --plot timeline
# shellcheck disable=SC2016
holds 'the bar of the outage ends with the restart' \
    awk -F, 'NR > 1 {n++; bad += $2 > 2.61} END {exit bad || !n}' late/report/data/timeline-1-1-down.csv

# Stale reads are no lost writes. A power loss without syncs does lose them.
cat >stale.yaml <<'END'
squall: 2
name: stale
time: {warmup: 0s, limit: 2s}
system: {model: quorum, nodes: 3, options: {readQuorum: 1, writeQuorum: 1, writeDelay: exponential 20ms}}
load: {mixed: {rate: 300/s, workload: {recordCount: 5, readProportion: 80%, updateProportion: 20%}}}
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1
END
expect_outcome 1 '.answer | (.figures[0].metric | contains("missed")) and (.text | test("were.lost") | not)' -- squall run stale.yaml
expect_outcome 1 '.answer.figures[0].metric | contains("writes") and (contains("missed") | not)' -- squall run doubted.yaml

# Runs that could not decide a failed check are counted next to its failures.
expect_outcome 0 '.answer.figures[1].text | test("^1 \\w+ 2 \\(1 undecided\\)$")' -- \
    squall run "$root/scenarios/defects/wal-reset.yaml" --seed 4..5 --recheck 0%

# A latency that is only the timeout is a bound.
sed '/^captions/d; s/^sweep.*/sweep: {system.options.serviceTime: [1ms, 3s]}/' named.yaml >bounded.yaml
echo 'thresholds: {latency: ["p(99) < 200ms"]}' >>bounded.yaml
expect_outcome 99 '[.answer.figures[:2][].text | test("^[a-z]")] == [false, true]' -- squall run bounded.yaml --out bounded

# Names show the items of a list. Labels keep its YAML.
sed '/^captions/d; s/^sweep.*/sweep: {system.options.serviceTime: [1ms], "faults[0].selector.node": [[n1], [n1, n2]]}/; s/nodes: 1/nodes: 2/' named.yaml >listed.yaml
echo 'faults: [{name: stall, kind: NodeChaos, action: pause, mode: all, selector: {node: [n1]}, at: 1s, duration: 1s}]' >>listed.yaml
expect_outcome 0 '(.cells[1].label | contains("[")) and all(.answer.figures[].position; contains("[") | not)' -- squall run listed.yaml --out listed

# A sweep in which everything passes says so.
sed '/^captions/d; s/^sweep.*/sweep: {system.options.errors: [0%, 80%], client.retry.maxAttempts: [1, 2]}/' named.yaml >switched.yaml
echo 'thresholds: {success: ["rate > 1%"]}' >>switched.yaml
expect_outcome 0 '.answer.meeting == [0, 1, 2, 3]' -- squall run switched.yaml --out switched

# The bars of shares near 100% show the shares themselves.
sed 's/80%/10%/; s/, client.retry.maxAttempts: .1, 2.//' switched.yaml >near.yaml
expect 0 -- squall run near.yaml --out near
expect 0 -- squall report near --plot answer
# shellcheck disable=SC2016
holds 'the bars are the success rates' awk -F, 'NR > 1 {n++; bad += $NF < 0.8} END {exit bad || !n}' near/report/data/answer.csv

# A curve shows its threshold, and the values of a few lines.
cat >limited.yaml <<'END'
squall: 2
name: limited
system: {model: server, nodes: 3}
availability: {mttf: 60d, mttr: 4h, estimator: exact}
thresholds: {"downtime{service:majority}": ["value < 5m"]}
sweep: {system.nodes: [3, 5], availability.mttr: [1h, 4h, 24h]}
seeds: 1
END
expect 99 -- squall run limited.yaml --out limited
expect 0 -- squall report limited --plot fleet
expect 0 'first 3.0*e.02 to graph 1' -- cat limited/report/plot/fleet-downtime.gp
expect 0 '^3$' -- grep -c '^set label .* at first 3,' limited/report/plot/fleet-downtime.gp

expect 2 @no-match docs/README.md -- squall explain shared-boots
expect 0 'LoadChaos' -- squall explain spike

finish
