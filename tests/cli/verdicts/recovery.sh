#!/bin/bash
# A system that does not recover fails, the probe is extended, and undecided results are no passed tests.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The server handles 30 requests per second and is offered 20. Retries raise that to 80, so the backlog grows by about 50 per
# second from 6s to 30s. With the load shed to 10% it drains by at most 28 per second, which takes 40s to 80s.
scenario storm.yaml <<'END'
time: {warmup: 1s, limit: 30s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 33ms, queueLimit: 0}
  host: {queue: {limit: 1000000}}
load:
  requests: {rate: 20/s}
client: {timeout: 1s, deadline: none, retry: {maxAttempts: 4}}
faults:
  - {name: outage, kind: NodeChaos, action: pause, at: 2s, duration: 4s}
metastability: {trigger: outage, within: 10s, for: 3s, probe: {kind: shed, to: 10%, for: 8s}}
seeds: 1..2
END
run()
{
    squall run storm.yaml -j1 "$@"
}
none=metastability.probe=none

extended='.cells[0].arms | is({metastable: 2, probe_s: 128, probes_extended: 2})'
expect_outcome 1 "$extended" -- run --out extended --recheck 100 --format junit=extended.xml
snapshot extended
holds 'JUnit has a failure' grep -q '<testsuites .* failures="1" errors="0"' extended.xml
expect 1 ' 128s$' '"reason":"metastable"' '"identical":true' -- squall replay extended --format json
expect 0 ' 128s$' '"identical":true' -- squall replay --format json extended --arm probe
expect 0 '"identical":true' -- squall replay --format json storm.yaml --seed 2 --arm probe --out extended
expect_outcome 1 "$extended" -- squall gate extended
expect_outcome 1 '.cells[0].arms | is({metastable: 2, probe_s: 128, probes_extended: 0})' -- \
    run --set metastability.probe.for=128s --out long
probes="SELECT group_concat(trace_hash) FROM (SELECT trace_hash FROM arm WHERE arm='probe' ORDER BY 1)"
holds 'an extended probe is the run that the same length gives in the file' \
    test "$(rows extended/results.sqlite "$probes")" = "$(rows long/results.sqlite "$probes")"

# No label: at the limit, and without a probe.
expect 1 'did-not-recover: .* 16s .* 1s\)' '^FAIL' -- \
    run --set metastability.probe.for=1s --out limit
snapshot backlog cause did-not-recover
expect 1 'did-not-recover: .*metastability.probe' '^FAIL' -- run --set $none --out none
expect 1 '"reason":"did-not-recover"' '"identical":true' -- squall replay --format json none
expect 0 '^did-not-recover ' -- squall list checks

# A probe arm that outlasts the control arm can still show permanent damage.
expect 1 'permanent: .* 160s ' -- run --out permanent --set metastability.probe.for=10s \
    --set 'faults=[{name: outage, kind: NodeChaos, action: kill, at: 2s, duration: forever}]'

# This seed has no late success at the end of the first mitigation, although a longer one ends its storm.
cat >raft.yaml <<'END'
squall: 2
name: raft
time: {limit: 40s}
system: {model: raft-sqlite, nodes: 3, options: {groupCommit: false}, host: {cores: 1, cpu: {perOperation: 20ms}}}
load: {users: {rate: 26/s}}
client: {timeout: 1s, deadline: none, retry: {maxAttempts: 6}}
faults: [{name: spike, kind: LoadChaos, factor: 400%, at: 10s, duration: 5s}]
metastability: {trigger: spike}
END
expect_outcome 1 '.cells[0].arms.metastable == 1' -- squall run raft.yaml --seed 2 --recheck 0%

# Expectations. A run without a label is metastable or permanent.
expect_outcome 0 "$extended" -- run --set 'expect={verdicts: {metastable: all}}' --out e1
expect_outcome 1 'claims("expectation") | is({topic: "verdict", result: "FAIL"})' -- \
    run --set $none --set 'expect={verdicts: {stable: all}}' --out e2
expect_outcome 3 '.cells[0].arms.undecided == 2' '.failures[].reason == "undecided"' -- \
    run --set $none --set 'expect={verdicts: {metastable: all}}' --out e3
expect 0 '^PASS' -- run --set $none --set 'expect={verdicts: {metastable: all, permanent: all}}' --out e4
expect 0 '^PASS' -- run --set $none --set 'expect={violated: [did-not-recover]}' --out e5
expect 0 '^PASS' -- run --set $none --set 'expect={violated: [metastable, permanent]}' --out e6
expect_outcome 1 'claims("expectation") | .result == "FAIL" and numbers_in(.observed) == [0, 2]' -- \
    run --set $none --set 'expect={violated: [metastable]}' --out e7
snapshot missed-expectation sh -c 'jq -r ".outcomes[].answer.text" "$0"' "$json"
expect_outcome 1 '.cells[0].arms.gate == "rejected"' -- run --set $none --set 'metastability.gate={}' --seed 1..50 --out gate

# Experiments count such runs and do not fail. Their results replay.
expect 0 '20/s +\.# ' -- squall map storm.yaml -j1 --load 20/s --trigger 100ms,4s --arms stuck --seed 1 --out map
expect 1 '"reason":"did-not-recover"' '"identical":true' -- squall replay --format json map
expect 0 -- squall tip storm.yaml -j1 --load 20/s --arms stuck --seed 1 --out tip

# Two seeds cannot decide a comparison with a baseline. That matters only beyond the allowed change.
expect 0 '^PASS' -- run --set client.retry.maxAttempts=1 --out before
expect 1 -- run --out extended --baseline before --set 'baseline={goodput: any}' --format junit=worse.xml --format tap=worse.tap --format tap13=worse13.tap
holds 'JUnit skips the comparison' grep -q 'name="baseline: goodput"><skipped' worse.xml
holds 'TAP skips the comparison' grep -q 'ok [0-9]* - baseline: goodput # SKIP' worse.tap
holds 'TAP 13 skips the comparison' grep -q '^ok [0-9]* - storm: baseline: goodput # SKIP' worse13.tap
expect 0 -- run --set client.retry.maxAttempts=1 --out before --format tap13=good13.tap
if command -v prove >/dev/null; then
    expect 0 '^Result: PASS' -- prove -e cat good13.tap
    expect 1 '^Result: FAIL' '!Parse errors' -- prove -e cat worse13.tap # not squall's wording
else
    skip 'TAP 13' 'prove is not installed'
fi
finish
