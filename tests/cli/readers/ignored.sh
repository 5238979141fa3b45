#!/bin/bash
# Settings without effect, requests that did not happen, and `accept` (docs/results.md).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

printf 'time,key\n0s,a\n1s,b\n90s,a\n91s,b\n' >late.csv
scenario log.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: server, nodes: 1}
load: {web: {replay: {file: late.csv}}}
seeds: 1
END
scenario ramp.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: server, nodes: 3}
load: {web: {startRate: 20/s, stages: [{target: 20/s, duration: 1s}, {target: 50/s, duration: 1s}]}}
client: {retry: {maxAttempts: 4}}
seeds: 1
END
scenario fleet.yaml <<'END'
system: {model: server, nodes: 3}
availability: {life: {mean: 90d}, repair: {mean: 4h}, estimator: exact}
seeds: 1
END

# unmet NAME [ACCEPTED]: a filter that is true if this request is the run's only unmet one.
unmet()
{
    echo "[claims(\"unmet\") | [.name, .expected]] == [[\"$1\", ${2:-false}]]"
}
all_met='none(claims("unmet"))'

# ---------------------------------------------------------------------------------------------- accept
expect_outcome 3 "$(unmet 'past-end: load.web')" -- squall run log.yaml --out replayed
shows '\b2 .* 4 .* 91s.* 2s.*time.limit.* 92s' 'accept: \[past-end: load.web\]' '^log.yaml:5:22: warning: '
snapshot past-end grep -A 2 -E 'warning: past-end|\? past-end'
expect 3 'past-end: load.web' -- squall gate replayed
expect 3 '"kind":"unmet".*"topic":"past-end".*"result":"UNKNOWN"' -- squall gate replayed --format json
expect 3 'not ok .*unmet: past-end: load.web' -- squall gate replayed --format tap
for entry in 'past-end: load.web' past-end '"past-end: load.*"' 'refused-lookup, Past_End'; do
    expect_outcome 0 "$(unmet 'past-end: load.web' true)" -- squall run log.yaml --out replayed --set "accept=[$entry]"
    shows '!warning' '!accept: \['
done
expect_outcome 0 "$(unmet 'past-end: load.web' true)" -- squall gate replayed
holds 'accept reuses the stored run' test "$(rows replayed/results.sqlite 'SELECT count(*) FROM run')" = 1
expect 3 'past-end: load.web' -- squall run log.yaml --out replayed --set 'accept=[past-end: load.api, ignored-key]'
expect 2 @unknown-value=past-end -- squall check log.yaml --set 'accept=[past-edn]'
expect 2 @missing-value -- squall check log.yaml --set 'accept=["past-end:"]'

# ---------------------------------------------------------------------------------------------- past the end
expect_outcome 0 "$all_met" -- squall run log.yaml --out replayed --set time.limit=92s
shows '!warning'
expect_outcome 0 "$all_met" -- squall run log.yaml --out replayed --set load.web.duration=2s
shows '!warning'
cp log.yaml sweep.yaml
echo 'sweep: {time.limit: [2s, 92s]}' >>sweep.yaml
expect_outcome 0 '[claims("unmet") | [.name, .cell, .result]] == [["past-end: load.web", 0, "PASS"]]' -- squall run sweep.yaml --out sweep
shows '!warning'
expect_outcome 0 "$all_met" -- squall run ramp.yaml
shows '!warning'
expect 3 @past-end 'past-end: load.web: stage 2 [^0-9]* 2s' -- squall run ramp.yaml --set time.limit=1500ms
expect 2 '^ramp.yaml:5:.* stage 2 [^0-9]* 1s' -- squall run ramp.yaml --set time.limit=1s
expect 0 @cut-short "'web'[^0-9]* 2s" '!past-end' \
    -- squall run ramp.yaml --set time.limit=1500ms --set 'load.web.stages[1].target=5/s'
rolling='name: upgrade, kind: NodeChaos, action: restart, mode: rolling, at: 1s'
expect 3 'past-end: faults.upgrade: [^0-9]* 2s' \
    -- squall run ramp.yaml --set "faults=[{$rolling, interval: 500ms}]"
expect 0 '!past-end' -- squall run ramp.yaml --set "faults=[{$rolling, interval: 499ms}]"
expect 0 @cut-short "'stall'[^0-9]* 11s" \
    -- squall check ramp.yaml --set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 10s}]'
expect 3 'past-end: swarm.between' -- squall run ramp.yaml --set 'swarm={faults: [kill], between: [5s, 9s]}'

# ---------------------------------------------------------------------------------------------- unknown nodes
scenario program.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 2, options: {command: [sleep], protocol: none, arguments: {n1: "9", n2: "9", node3: "9"}}}
seeds: 1
END
expect 3 @unknown-node "'node3'.* n1 .* n2" 'accept: \[unknown-node: node3\]' '!unknown-node: n1' \
    -- squall run program.yaml --allow-processes # not squall's wording
expect_outcome 0 "$(unmet 'unknown-node: node3' true)" -- squall run program.yaml --allow-processes --set 'accept=[unknown-node: node3]'

# ---------------------------------------------------------------------------------------------- estimates
outage='faults=[{name: outage, kind: NodeChaos, action: power-loss, at: 9s, duration: 1s}]'
expect 0 '!warning' -- squall run fleet.yaml
expect 3 'ignored-key: faults' 'availability.groups' -- squall run fleet.yaml --set "$outage"
expect 3 'ignored-key: faults' -- squall gate out/fleet
expect_outcome 0 "$(unmet 'ignored-key: faults' true)" -- squall run fleet.yaml --set "$outage" --set 'accept=[ignored-key: faults]'
shows '!warning'
expect 3 'ignored-key: checks' -- squall run fleet.yaml --set 'checks=[{always: linearizable}]'
expect 3 'ignored-key: system.nodesPerHost' -- squall run fleet.yaml --set system.nodesPerHost=3
expect 3 'ignored-key: system.nodes: .* 64 .* 70 ' -- squall run fleet.yaml --set system.nodes=70
expect 0 @no-effect "warning: 'network'" '!ignored-key' -- squall run fleet.yaml --set network.default.latency=9ms
expect 0 'ignored-key: faults' -- squall check fleet.yaml --set "$outage" --set availability.estimator=decompose \
    --set 'load={web: {rate: 9/s}}'
squall check --normalise fleet.yaml >normal.yaml
expect 0 '!warning' -- squall check normal.yaml

# ---------------------------------------------------------------------------------------------- dependent keys
expect 0 @no-effect "'system.options.codelTarget'.*'discipline'.* codel" \
    -- squall check ramp.yaml --set system.options.codelTarget=1ms
cp ramp.yaml sweep.yaml
echo 'sweep: {system.options.discipline: [fifo, codel]}' >>sweep.yaml
expect 0 '!warning' -- squall check sweep.yaml --set system.options.codelTarget=1ms

# ---------------------------------------------------------------------------------------------- sweeps
cp ramp.yaml sweep.yaml
echo 'sweep: {client.retry.preset: [none, naive]}' >>sweep.yaml
expect 0 @discarded-value "sweep.yaml:6:18: warning: .*'client.retry.preset'.*'retry.maxAttempts'" -- squall check sweep.yaml
expect 0 '!warning' -- squall check sweep.yaml --set client.retry.maxAttempts=4
squall check --normalise sweep.yaml >normal.yaml 2>/dev/null
expect 0 '!warning' -- squall check normal.yaml
expect 0 @discarded-value "'time.warmup'" -- squall check ramp.yaml --set 'time={limit: 9s}'
expect 0 '!warning' -- squall check ramp.yaml --set client.retry=null
cp tiny.yaml sweep.yaml
cat >>sweep.yaml <<'END'
faults: [{name: slow, kind: IOChaos, action: latency, delay: 1ms, at: 1s, duration: 1s}]
sweep: {faults.slow.path: ["*", "a\n::error::b"]}
END
expect 0 'path=a\\n::error::b' "'a.n::error::b'" '!^::' -- squall run sweep.yaml --seed 1 --out lines

# ---------------------------------------------------------------------------------------------- derived defaults
scenario presence.yaml <<'END'
time: {warmup: 0s, limit: 200s}
system: {model: presence, nodes: 2, options: {broadcastPeriod: 9s, stay: 1h}}
load:
  join: {rate: 4/s, duration: 2s, workload: {recordCount: 4, updateProportion: 100%}}
  look: {rate: 1/s, workload: {recordCount: 4, updateProportion: 0%}}
client: {route: round-robin}
thresholds: {"gauge{name:harvest,from:30s}": ["min >= 1000"]}
seeds: 1
END
expect 0 -- squall run presence.yaml
expect 99 -- squall run presence.yaml --set system.options.downPeriod=30s

# null removes a setting at any depth. It creates no mapping on its path, and a misspelt name is an error.
scenario removal.yaml <<'END'
time: {warmup: 0s, limit: 1s}
labels: {tier: pr}
system: {groups: [{name: db, model: server, nodes: 1, options: {errors: 100%}}]}
load: {web: {rate: 20/s}}
thresholds: {success: ["rate > 99%"]}
seeds: 1
END
expect 99 -- squall run removal.yaml
expect 0 -- squall run removal.yaml --set system.groups.db.options.errors=null --set system.groups.db.options.servers=null \
    --set labels.tier=null --set metastability.probe.for=null
expect 0 -- squall replay removal.yaml --set system.groups.db.options.errors=null
expect_outcome 0 'none(claims("threshold"))' -- squall run removal.yaml --set thresholds.success=null --set system.groups.db.options.errors=50%
expect 2 @unknown-key=errors -- squall check removal.yaml --set system.groups.db.options.erors=null

finish
