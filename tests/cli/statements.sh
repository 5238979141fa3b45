#!/bin/bash
# What the answers of random sweeps state must follow from their stored results.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

unset COLUMNS
for kind in curve:12 variants:6 rates:12 latency:3 recovery:12; do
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

expect 0 'find-bugs.md#' -- squall explain shared-boots
expect 0 'LoadChaos' -- squall explain spike

finish
