#!/bin/bash
# `squall predict --simulate` compares the theory with simulations.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# What a simulation of the same server gives, found by bisection: 1218 ms comes back, 1219 ms does not.
scenario clockwork.yaml <<'END'
time: {warmup: 5s, limit: 120s}
system: {model: server, nodes: 1, options: {serviceTime: 3333us, serviceLaw: deterministic},
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}}
network: {default: {latency: 0s, bandwidth: unlimited}, clients: {latency: 0s, bandwidth: unlimited}}
load: {steady: {executor: constant-arrival-rate, rate: 200/s, arrivals: uniform, workload: {readProportion: 100%, updateProportion: 0%}}}
client: {timeout: 1s, deadline: none, lateAnswers: ignore, retry: {preset: naive, maxAttempts: 2, backoff: none, jitter: none}}
faults: [{name: freeze, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 1.2s}]
checks: [{eventually: {predicate: "goodput >= 0.9 * baseline", after: last-fault, within: 60s, for: 20s}}]
seeds: 1..1
END
expect 0 ' 150\.02/s +149\.[0-9]+/s +-0\.[0-9]+%' ' 300\.03/s +30[01]\.?[0-9]*/s' ' 200/s +vulnerable +vulnerable +agree' \
    '  2 +2 ' '  1\.21[89][0-9]*s +1\.2' -- squall predict clockwork.yaml --simulate
snapshot simulated-scenario
expect 0 ' 120/s +stable +stable +agree' ' never +never +agree' ' 10s +33s +33.[0-9]+s' -- \
    squall predict --capacity 300/s --timeout 1s --retries 1 --service constant --load 120/s --duration 10s --simulate
expect 0 '/s +[0-9.]+/s ' -- \
    squall predict --capacity 10/s --timeout 4s --retries 3 --queue 100 --simulate --seeds 2
snapshot simulated-with-seeds
expect 2 @conflicting-options '--simulate.*--set' -- squall predict clockwork.yaml --simulate --retries 3
expect 2 @out-of-range "--seeds: '0'.* 100" -- squall predict clockwork.yaml --simulate --seeds 0
expect 0 ' 2\.2687s +2\.2' -- squall predict --law gossip nodes=8 --simulate
expect 0 ' 1200 +collapses +collapses +agree' ' 1199 +1199 +1199 +\+0' -- \
    squall predict --law batch items=1200 service=10ms timeout=6s --simulate
expect 0 ' 20/s +(19.9|20)[0-9.]*/s' -- \
    squall predict --law error-path capacity=100/s cost=80% load=120/s --simulate
expect 0 ' 47\.14%' ' 0\.4714 +0.4[67]' -- \
    squall predict --law erlang capacity=300/s servers=30 load=270/s --simulate
expect 0 ' 146.08/s +14[4-9]' -- \
    squall predict --law offered load=101/s capacity=100/s attempts=4 --simulate
expect 0 ' 0\.5053 +0.50[45][0-9]* ' -- \
    squall predict --law resync size=8GB save=120MB/s send=200MB/s load=100MB/s --simulate
expect 0 ' 1\.2223s' ' 1\.2190?s' -- squall predict clockwork.yaml
expect 0 '^PASS' -- squall run clockwork.yaml --set faults.freeze.duration=1210ms --out cw1
expect 1 '^FAIL' -- squall run clockwork.yaml --set faults.freeze.duration=1228ms --out cw2

finish
