#!/bin/bash
# Recovery tests and the overload experiments.
# shellcheck disable=SC2010,SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------------------- four arms
cat >storm.yaml <<'EOF'
squall: 2
name: storm
time: {warmup: 5s, limit: 60s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 10ms, serviceLaw: deterministic, queueLimit: 0}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network: {default: {latency: 0s}, clients: {latency: 200us, jitter: 100us}}
load:
  steady: {rate: 60/s, workload: {recordCount: 100}}
  spike: {rate: 300/s, startTime: 15s, duration: 4s, workload: {recordCount: 100}}
client: {deadline: none, timeout: 500ms, retry: {maxAttempts: 2, backoff: none}}
metastability: {probe: {kind: shed, to: 25%, for: 60s}}
expect: {violated: metastable, cells: [maxAttempts=2]}
sweep: {client.retry.maxAttempts: [1, 2]}
EOF
sed -e '/^expect:/d' -e '/^sweep:/d' storm.yaml >table.yaml
cat >>table.yaml <<'EOF'
expect: {verdicts: {metastable: rate=60/s maxAttempts=2, unstable: rate=120/s, stable: all}}
sweep: {load.steady.rate: [60/s, 120/s], client.retry.maxAttempts: [1, 2]}
EOF
sed 's/verdicts: {metastable: rate=60/verdicts: {metastable: rate=6/' table.yaml >table-wrong.yaml
expect_outcome 0 '.cells[0] | (.arms | is({stable: 5, gate_needed: 44})) and (.stuck | .value == 0 and (.high | between(0.4335; 0.4345)))' \
    '.cells[1] | (.arms | is({metastable: 5, gate: "rejected"})) and (.stuck | .value == 1 and (.low | between(0.5655; 0.5665)))' \
    '.cells[1].arms.censored_s | between(121; 141)' 'check("metastable").fail == 5' 'claims("expectation").status == 0' -- \
    squall run storm.yaml --seed 1..5 -j1 --out storm1
snapshot storm
storm_digest=$(digest_of "$log")
expect 0 "$storm_digest" -- squall run storm.yaml --seed 1..5 -j3 --out storm3
expect_replay 1 .identical '.reason == "metastable"' -- squall replay storm.yaml --out storm1 --cell maxAttempts=2 --seed 4
shows 'control +held .* 100.0%' 'probe +recovered'
for arm in trigger control doubled probe; do
    expect_replay 0 .identical '.verdict == "pass"' -- squall replay storm.yaml --out storm1 --cell maxAttempts=2 --seed 4 --arm $arm
done
expect_outcome 1 'check("metastable").fail == 1' -- squall run storm.yaml --seed 1 --set expect=pass --out storm-pass
set -- --seed 1 --set load.steady.rate=120/s --set client.retry.maxAttempts=2 --out storm-unstable
expect_outcome 1 'check("unstable").fail == 1' -- squall run storm.yaml "$@"
snapshot unstable answer
expect_outcome 0 'claims("expectation") | is({name: "unstable", status: 0})' -- squall run storm.yaml "$@" --set 'expect={violated: [unstable]}'
expect_outcome 0 '[claims("expectation").status] == [0, 0]' -- squall run storm.yaml --seed 1 --out storm-verdicts \
    --set 'expect={verdicts: {metastable: maxAttempts=2, stable: all}}'
expect_outcome 1 'check("verdict").fail == 2' '[claims("expectation") | .topic, .status] == ["verdict", 1, "verdict", 1]' -- \
    squall run storm.yaml --seed 1 --out storm-wrong --set 'expect={verdicts: {metastable: maxAttempts=1, unstable: maxAttempts=1, stable: all}}'
snapshot wrong-verdict grep -E 'metastable [a-z]+ unstable'
expect_outcome 0 '[.cells[].arms | [.stable, .metastable, .unstable]] == [[1, 0, 0], [0, 1, 0], [0, 0, 1], [0, 0, 1]]' -- \
    squall run table.yaml --seed 1 --out storm-table
expect 2 @unknown-configuration "'rate=6/s" -- squall check table-wrong.yaml
expect 2 @unknown-fault=spike -- squall check storm.yaml --set 'metastability.trigger=spik'
expect 2 @missing-recovery-test -- squall replay tiny.yaml --arm control
expect 2 "'sideways'" -- squall replay storm.yaml --arm sideways
expect 0 '^metastable ' '^permanent ' '^unstable ' '^verdict ' -- squall list checks

# metastability_gate.sh has the other decisions of the sequential test.
expect_outcome 1 '.cells[0].arms.gate == "rejected"' 'claims("expectation") | is({topic: "gate", status: 1})' -- \
    squall run "$root/tests/cli/shared/clock.yaml" --set 'metastability.gate={}' --out gate
# Without retries, the backlog drains in about 24 s. A written limit is a requirement, also for the gate.
sed -e '/^expect:/d' -e '/^sweep:/d' -e 's/maxAttempts: 2/maxAttempts: 1/' storm.yaml >drains.yaml
expect_outcome 1 '.failures[0].reason == "did-not-recover"' -- squall run drains.yaml --seed 1 --set metastability.within=15s
expect_outcome 0 '.cells[0].arms.stable == 1' -- squall run drains.yaml --seed 1 --set metastability.within=30s
expect_outcome 1 '.cells[0].arms.gate == "rejected"' -- squall run drains.yaml --seed 1..4 --set metastability.within=15s \
    --set 'metastability.gate={accept: 1%}'

# A crossed threshold does not hide a collapse, and a system that has recovered is not said to have one.
sed -e '/^expect:/d' -e '/^sweep:/d' storm.yaml >crossed.yaml
crossed=(squall run crossed.yaml --seed 1 --set metastability=null --set 'thresholds={success: ["rate > 99.9%"]}')
expect_outcome 1 'signatures == ["metastable"]' -- "${crossed[@]}"
snapshot crossed-and-stuck answer
expect 99 -- "${crossed[@]}" --set client.retry.maxAttempts=1
snapshot crossed-and-recovered answer
finish
