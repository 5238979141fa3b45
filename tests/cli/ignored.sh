#!/bin/bash
# Settings without effect, requests that did not happen, and `accept` (docs/reference/ignored-settings.md).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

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

# ---------------------------------------------------------------------------------------------- accept
expect 3 'REQUESTED BUT NOT DONE' '2 of 4 requests of the access log are never sent' "'time.limit' to at least 92s" \
    'accept: \[past-end: load.web\]' -- squall run log.yaml --out replayed
expect 3 'past-end: load.web' -- squall gate replayed
expect 3 '"kind":"unmet".*"topic":"past-end".*"result":"UNKNOWN"' -- squall gate replayed --format json
expect 3 'not ok .*unmet: past-end: load.web' -- squall gate replayed --format tap
for entry in 'past-end: load.web' past-end '"past-end: load.*"' 'refused-lookup, Past_End'; do
    expect 0 'never sent.*\(accepted\)' '!warning' '!If this is intended' \
        -- squall run log.yaml --out replayed --set "accept=[$entry]"
done
expect 0 '\(accepted\)' -- squall gate replayed
holds 'accept reuses the stored run' test "$(rows replayed/results.sqlite 'SELECT count(*) FROM run')" = 1
expect 3 'past-end: load.web' -- squall run log.yaml --out replayed --set 'accept=[past-end: load.api, ignored-key]'
expect 2 "did you mean 'past-end'" -- squall check log.yaml --set 'accept=[past-edn]'
expect 2 'has no subject' -- squall check log.yaml --set 'accept=["past-end:"]'

# ---------------------------------------------------------------------------------------------- past the end
expect 0 '!REQUESTED' '!warning' -- squall run log.yaml --out replayed --set time.limit=92s
expect 0 '!REQUESTED' '!warning' -- squall run log.yaml --out replayed --set load.web.duration=2s
cp log.yaml sweep.yaml
echo 'sweep: {time.limit: [2s, 92s]}' >>sweep.yaml
expect 0 'has no effect in this configuration: 2 of 4' '!warning' -- squall run sweep.yaml --out sweep
expect 0 '!warning' '!REQUESTED' -- squall run ramp.yaml
expect 3 'stage 2 reaches its target at 2s' -- squall run ramp.yaml --set time.limit=1500ms
expect 3 'stage 2 begins at 1s' -- squall run ramp.yaml --set time.limit=1s
expect 0 "warning: the load 'web' ends at 2s" '!REQUESTED' \
    -- squall run ramp.yaml --set time.limit=1500ms --set 'load.web.stages[1].target=5/s'
rolling='name: upgrade, kind: NodeChaos, action: restart, mode: rolling, at: 1s'
expect 3 'past-end: faults.upgrade' 'last batch of the rolling fault starts at 2s' \
    -- squall run ramp.yaml --set "faults=[{$rolling, interval: 500ms}]"
expect 0 '!REQUESTED' -- squall run ramp.yaml --set "faults=[{$rolling, interval: 499ms}]"
expect 0 "warning: the fault 'stall' ends at 11s" \
    -- squall check ramp.yaml --set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 10s}]'
expect 3 'past-end: swarm.between' -- squall run ramp.yaml --set 'swarm={faults: [kill], between: [5s, 9s]}'

# ---------------------------------------------------------------------------------------------- unknown nodes
scenario program.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 2, options: {command: [sleep], protocol: none, arguments: {n1: "9", n2: "9", node3: "9"}}}
seeds: 1
END
expect 3 "unknown node 'node3'.*n1 to n2" 'accept: \[unknown-node: node3\]' '!unknown-node: n1' \
    -- squall run program.yaml --allow-processes
expect 0 '\(accepted\)' -- squall run program.yaml --allow-processes --set 'accept=[unknown-node: node3]'

# ---------------------------------------------------------------------------------------------- estimates
outage='faults=[{name: outage, kind: NodeChaos, action: power-loss, at: 9s, duration: 1s}]'
expect 0 '!warning' -- squall run fleet.yaml
expect 3 'ignored-key: faults' 'availability.groups' -- squall run fleet.yaml --set "$outage"
expect 3 'ignored-key: faults' -- squall gate out/fleet
expect 0 '\(accepted\)' '!warning' -- squall run fleet.yaml --set "$outage" --set 'accept=[ignored-key: faults]'
expect 3 'ignored-key: checks' -- squall run fleet.yaml --set 'checks=[{always: linearizable}]'
expect 3 'ignored-key: system.nodesPerHost' -- squall run fleet.yaml --set system.nodesPerHost=3
expect 3 'only 64 of the 70 nodes' -- squall run fleet.yaml --set system.nodes=70
expect 0 "warning: 'network' has no effect" '!REQUESTED' -- squall run fleet.yaml --set network.default.latency=9ms
expect 0 'ignored-key: faults' -- squall check fleet.yaml --set "$outage" --set availability.estimator=decompose \
    --set 'load={web: {rate: 9/s}}'
squall check --normalise fleet.yaml >normal.yaml
expect 0 '!warning' -- squall check normal.yaml

# ---------------------------------------------------------------------------------------------- dependent keys
expect 0 "'system.options.codelTarget' has no effect unless 'discipline' is codel" \
    -- squall check ramp.yaml --set system.options.codelTarget=1ms
cp ramp.yaml sweep.yaml
echo 'sweep: {system.options.discipline: [fifo, codel]}' >>sweep.yaml
expect 0 '!warning' -- squall check sweep.yaml --set system.options.codelTarget=1ms

# ---------------------------------------------------------------------------------------------- sweeps
cp ramp.yaml sweep.yaml
echo 'sweep: {client.retry.preset: [none, naive]}' >>sweep.yaml
expect 0 "sweep.yaml:6:18: warning: setting 'client.retry.preset' discards 'retry.maxAttempts'" -- squall check sweep.yaml
expect 0 '!warning' -- squall check sweep.yaml --set client.retry.maxAttempts=4
squall check --normalise sweep.yaml >normal.yaml 2>/dev/null
expect 0 '!warning' -- squall check normal.yaml
expect 0 "discards 'time.warmup'" -- squall check ramp.yaml --set 'time={limit: 9s}'
expect 0 '!warning' -- squall check ramp.yaml --set client.retry=null
cp tiny.yaml sweep.yaml
cat >>sweep.yaml <<'END'
faults: [{name: slow, kind: IOChaos, action: latency, delay: 1ms, at: 1s, duration: 1s}]
sweep: {faults.slow.path: ["*", "a\n::error::b"]}
END
expect 0 'path=a\\n::error::b' "matched 'a.n::error::b'" '!^::' -- squall run sweep.yaml --seed 1 --out lines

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

finish
