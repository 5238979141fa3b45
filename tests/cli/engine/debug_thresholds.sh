#!/bin/bash
# A crossed threshold of a built-in model has a replay command, a story and a smaller scenario.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 200ms, limit: 3s, window: 100ms}
system: {model: sqlite-single, nodes: 1}
load:
  users: {rate: 50/s, arrivals: poisson, workload: {recordCount: 20}}
client: {timeout: 200ms, deadline: none, retry: {maxAttempts: 2}}
faults:
  - {name: hiccup, kind: NodeChaos, action: pause, at: 500ms, duration: 100ms}
  - {name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 700ms}
thresholds:
  failures: ["count == 0", "rate < 99%"]
  "failures{status:timeout}": ["rate < 1% @ 95%"]
  success: ["rate > 99%"]
  goodput: ["rate > 46/s"]
  amplification: ["value < 1.01"]
  availability: ["rate > 99%"]
  latency: ["max < 50ms", "p(99) < 50ms"]
  outage: ["max < 300ms"]
  yield: ["min > 99%"]
seeds: 1..5
END
crossed='[.claims[] | select(.kind == "threshold" and .status == 99)]'
expect_outcome 99 "$crossed | length == 10 and all(.replay | test(\"--seed 0x.* --expect-hash\"))" \
    '.claims[] | select(.name == "failures: rate < 99%") | .replay == ""' -- squall run s.yaml
worst=$(rows out/s/results.sqlite 'SELECT seed FROM run ORDER BY offered - ok DESC, seed')
stored out/s "SELECT count(*) FROM claim WHERE name = 'failures: count == 0' AND replay LIKE '%--seed $worst %'"
stored out/s "SELECT count(*) FROM claim, (SELECT seed FROM run JOIN metric m USING(run_id) WHERE m.name = 'outage_ns'
    ORDER BY value DESC LIMIT 1) WHERE name LIKE 'outage%' AND instr(replay, seed)"
stored out/s "SELECT group_concat(substr(text, 1, 5)) FROM story WHERE kind = 'fault'" stall
expect 0 'sequenceDiagram' -- sh -c 'squall gate out/s --format markdown; true'

# The replay takes that run, keeps its exit status, and observes what a campaign of this seed does.
expect_outcome 99 -- squall run s.yaml --seeds "$((worst))..$((worst))" --out single
alone=$(jq -c "[.. | objects | select(has(\"claims\"))][0] | $crossed | map({name, observed}) | sort" "$json")
expect_replay 0 ".seed == \"$worst\"" '.verdict == "pass"' "(.crossed_thresholds | sort) == $alone" -- squall replay out/s
expect_replay 0 '.crossed_thresholds == []' -- squall replay s.yaml --seed 1 --set 'faults=[]' --set 'thresholds.goodput=["rate > 1/s"]'

# Each story has the request that fits its threshold.
expect 0 'fault +stall' 'users > n1 +attempt 2' '!hiccup' -- squall trace out/s --to text
expect 0 'fault +stall' 'CROSSED +outage' '!hiccup' -- squall trace out/s --to text --check outage
expect 0 'fault +hiccup' 'CROSSED +latency' -- squall trace s.yaml --seed 1 --to text --set 'faults[1].at=10ms' \
    --set 'faults[1].duration=1ms' --check latency

# The smaller scenario keeps one threshold, and the fault that it needs. A repair passes it.
expect 0 -- squall shrink -q out/s -o small.yaml --max-runs 40
expect 0 'name: stall' '!hiccup' '!latency' 'warmup: 200ms' -- cat small.yaml
expect_outcome 99 "$crossed | map(.name) == [\"failures: count == 0\"]" '.cells[0].offered < 70' -- squall run small.yaml
expect_outcome 0 -- squall run small.yaml --set client.timeout=2s
expect 2 @no-failure -- squall shrink -q s.yaml --seed 1 --check success --set 'faults=[]'

# The smaller run has room for all batches of a rolling fault. Otherwise a repair would be UNKNOWN.
rolling='faults=[{name: roll, kind: NodeChaos, action: pause, mode: rolling, at: 500ms, interval: 2s, duration: 600ms}]'
expect 0 -- squall shrink -q s.yaml --seed 1 --set system.nodes=3 --set time.limit=9s --set "$rolling" -o rolling.yaml --max-runs 12
expect_outcome 0 -- squall run rolling.yaml --set client.timeout=2s

# A share or an outage keeps its measured time, so a system that passes the original passes the smaller scenario.
for metric in success outage; do
    expect 0 -- squall shrink -q out/s --check "$metric" -o "$metric.yaml" --max-runs 25
    expect 0 'rate: 50/s' 'limit: 3s' 'at: 1s' -- cat "$metric.yaml"
done
expect 0 '^# .*shortened' 'limit: 3s' -- \
    squall shrink -q s.yaml --seed 1 --check success --set 'faults[1].duration=1500ms' --max-runs 25
expect_outcome 0 -- squall run success.yaml --set client.timeout=2s

# Fewer requests would cross a minimum of goodput in any system.
expect 0 -- squall shrink -q out/s --check goodput -o goodput.yaml --max-runs 20
expect 0 'rate: 50/s' 'kind: NodeChaos' -- cat goodput.yaml
expect 0 'rate: 50/s' 'limit: 3s' '!kind: NodeChaos' -- squall shrink -q s.yaml --seed 1 --check goodput \
    --set 'thresholds.goodput=["rate > 90/s"]'

# In a sweep, the run comes from the configuration that crosses. Gauges and recovery have stories too.
cat >sweep.yaml <<'END'
squall: 2
name: sweep
time: {warmup: 0s, limit: 4s, window: 100ms}
system: {model: server, nodes: 1, host: {cores: 2}, options: {serviceTime: 8ms}}
load:
  users: {rate: 10/s}
client: {timeout: 100ms, deadline: none, retry: {maxAttempts: 1}}
faults:
  - {name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 500ms}
thresholds:
  "gauge{name:server.queue,cell:rate=100/s}": ["max < 20"]
  recovery: ["max < 500ms"]
sweep: {load.users.rate: [20/s, 100/s]}
seeds: 1..2
END
expect_outcome 99 "$crossed | length == 2 and all(.replay | contains(\"rate=100/s\"))" -- squall run sweep.yaml
expect_replay 0 '.crossed_thresholds[0].name | startswith("gauge")' '.identical' -- squall replay out/sweep
shows 'n1 +server.queue is [0-9]{2}' 'fault +stall'
expect 0 'users > n1' 'fault +stall' 'CROSSED +recovery' -- squall trace out/sweep --to text --check recovery
expect 0 -- squall shrink -q out/sweep -o queue.yaml --max-runs 15
expect_outcome 99 "$crossed | map(.name) == [\"gauge{name:server.queue}: max < 20\"]" -- squall run queue.yaml
finish
