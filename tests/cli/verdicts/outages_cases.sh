#!/bin/bash
# The key `outages`: its cases, and the fault of each. outages_table.sh covers the verdicts and the table.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >tiers.yaml <<'END'
squall: 2
name: tiers
system:
  groups:
    - {name: store, model: quorum, nodes: 3}
    - {name: idle, model: server, nodes: 1}
load:
  writes: {target: store, rate: 2/s}
  reads: {target: idle, rate: 1/s, workload: {readProportion: 100%}}
outages: {}
seeds: 1
END
cases() { squall check --normalise "$@" | python3 -c 'import json, sys, yaml
print(json.dumps(yaml.safe_load(sys.stdin).get("sweep", {}).get("outage=outages.case", [])))'; }

# ------------------------------------------------------------------------------------------------- the cases
all='"kill-store", "kill-idle", "partition-store", "partition-idle", "power-loss-store", "fresh-power-loss"'
expect_json 0 ". == [$all]" -- cases tiers.yaml
expect_json 0 ". == [$all, \"random\"]" -- cases tiers.yaml --set faultMix=true
expect_json 0 ". == [$all]" -- cases tiers.yaml --set faultMix.enabled=false
expect_json 0 ". == [$all, \"faults\"]" -- cases tiers.yaml --set 'faults=[{name: own, kind: NodeChaos, action: pause, at: 20s, duration: 1s}]'
expect_json 0 '. == ["kill-idle", "power-loss-store", "power-loss-idle"]' -- \
    cases tiers.yaml --set 'outages={kill: idle, partition: [], powerLoss: [stores, idle, store], freshPowerLoss: false}'
expect_json 0 'index("power-loss-store") == null' -- cases tiers.yaml --set load.writes.workload.readProportion=100%
expect_json 0 'index("kill-spare") != null and index("kill-idle") == null' -- cases tiers.yaml --set 'system.groups[1].name=spare' --set load.reads.target=spare
expect_json 0 '. == ["partition-idle"]' -- cases tiers.yaml --set outages.case=partition-idle
expect_json 0 '. == []' -- cases tiers.yaml --set outages=null

# ------------------------------------------------------------------------------------------------- refusals
expect 2 '@unknown-value' 'kill-store' -- squall check tiers.yaml --set outages.case=kill-db
expect 2 '@fixed-key' -- squall check tiers.yaml --set outages.case=null
expect 2 '@unknown-group=store' -- squall check tiers.yaml --set outages.kill=stor
expect 2 '@run-too-short' '160s' -- squall check tiers.yaml --set time.limit=159s
expect 0 -- squall check tiers.yaml --set time.limit=160s
expect 0 -- squall check tiers.yaml --set outages.maxDuration=10m
expect 2 '@inconsistent-values' -- squall check tiers.yaml --set outages.maxDuration=10s
expect 2 '@inconsistent-values' -- squall check tiers.yaml --set 'outages={kill: [], partition: [], powerLoss: [], freshPowerLoss: false}'
{ cat tiers.yaml && echo 'sweep: {faultMix: [false, true]}'; } >swept.yaml
expect 2 '@inconsistent-values' -- squall check swept.yaml
expect 0 -- squall check swept.yaml --set faultMix=true
expect 2 -- squall check tiers.yaml --set outages.recreate=store
expect 2 -- squall check tiers.yaml --set 'faults=[{name: own, kind: NodeChaos, action: melt}]'

# ------------------------------------------------------------------------------------------------- the faults
faults() { python3 -c 'import json, sqlite3, sys
print(json.dumps(sqlite3.connect("out/tiers/results.sqlite").execute("""SELECT c.label, f.name, f.action, f.start_ns / 1e9,
    (f.end_ns - f.start_ns) / 1e9 FROM cell c JOIN run r USING(cell_id) JOIN fault f USING(run_id)""").fetchall()))'; }
squall run tiers.yaml -s 1..3 --set 'faults=[{name: own, kind: NodeChaos, action: pause, at: 20s, duration: 1s}]' >/dev/null 2>&1
expect_json 0 'map(select(.[1] != "power-loss-store")) | length == 18' 'all(.[0] == "outage=" + .[1] or .[0:2] == ["outage=faults", "own"])' \
    'map(select(.[2] == "kill" or .[2] == "partition")) | length == 12 and all(.[3] == 14.737 and .[4] >= 30 and .[4] <= 60)' \
    'map(select(.[1] == "kill-store") | .[4]) | unique | length == 3' \
    'map(select(.[1] == "power-loss-store")) | length >= 9 and all(.[3] > 15 and .[4] == 5)' -- faults

finish
