#!/bin/bash
# `squall predict`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

expect 0 '^hidden capacity +150.00/s' '^saddle-node +292.46/s' '^load +280.00/s +vulnerable' 'tipping duration +1.0051s' \
    'lasting 10s +no recovery' 'is too large' -- \
    squall predict --capacity 300/s --servers 30 --timeout 1s --retries 1 --load 280/s --duration 10s
expect 0 'recovers +timeouts and drops stop 33s after' -- \
    squall predict --capacity 300/s --timeout 1s --retries 1 --load 120/s --duration 10s
expect 0 'at this load the server collapses without a trigger' 'unstable' '>1e12s' -- squall predict --capacity 10/s --timeout 3s --retries 4 --load 9.5/s
expect 0 'capacity / \(1 \+ budget\)' '272.73/s' 'vulnerable .* never$' -- \
    squall predict --capacity 300/s --timeout 1s --retries 3 --budget 10% --duration 10s
expect 0 'tipping duration +9\.[0-9]+s' -- squall predict --capacity 1000/s --servers 2 --timeout 3s --retries 4 \
    --load 380/s --trigger capacity --factor 20%
expect 0 'outcome +collapses' 'largest batch +1199' -- squall predict --law batch items=1200 service=10ms workers=2 timeout=3s
expect 0 'hidden capacity +145.4' 'falls behind above +62.8' -- squall predict --law gc heap=170 service=690us pause=380ms \
    pausePerRequest=530us workers=100 load=220/s
expect 0 'falls behind +never' -- squall predict --law gc heap=170 service=690us pause=380ms workers=100 load=140/s
expect 0 'falls behind +always' -- squall predict --law gc heap=170 service=690us pause=380ms workers=100 load=900/s
expect 0 'longest wait +2.89[0-9]*s' 'hidden capacity +303' -- squall predict --law refill keys=5000 database=100/s load=300/s timeout=3s
expect 0 '9\.850600e-06' '5\.181 min' '34544\.4 h' '0\.02088413 in a month' -- squall predict --law fleet machines=5 needed=3 life=99h repair=1h
expect 0 'unavailability +5\.994483e-05' -- squall predict --law fleet machines=5 needed=3 life=99h repair=1h crews=1
expect 0 'unavailable +1\.207652e-04   1 h after the start' -- \
    squall predict --law fleet machines=3 needed=2 life=99h repair=1h at=1h
expect 0 'unavailable +8\.384301e-06   24 h after' -- squall predict --law fleet machines=7 needed=4 life=99h repair=1h crews=1
expect 2 'needed and crews must not exceed machines' -- squall predict --law fleet machines=5 needed=6 life=99h repair=1h
expect 0 'random in a window +19\.09%' 'copyset replication +0\.7814%' -- squall predict --law copysets nodes=5000 trials=1000
expect 2 'must be between .replicas. and .nodes.' -- squall predict --law copysets nodes=100
expect 0 '27051' -- squall predict --law offered load=10100/s capacity=10000/s attempts=10
expect 0 'no request can succeed' -- squall predict --capacity 10/s --servers 30 --timeout 1s --service constant
expect 2 "unknown formula 'bath'; use one of batch, " -- squall predict --law bath
for law in batch error-path gc cache refill resync offered queue-bound erlang gossip fleet copysets; do
    expect 2 'such as: --law' -- squall predict --law $law
    example=$(sed -n 's/.*such as: //p' "$log")
    # shellcheck disable=SC2086
    expect 0 '^assumptions: |overestimates' -- squall predict $example
done
expect 2 "needs service=" -- squall predict --law batch items=3
expect 2 "'x=1' is not a parameter" -- squall predict --law cache x=1
expect 2 "hit: percentage '90' has no unit" -- squall predict --law cache database=1/s hit=90
expect 2 '--capacity is missing' -- squall predict --timeout 1s
expect 2 '--timeout is missing' -- squall predict --capacity 1/s
expect 2 "--capacity: .*unit" -- squall predict --capacity 300 --timeout 1s
expect 2 "'65' is not between 0 and 64" -- squall predict --capacity 1/s --timeout 1s --retries 65
expect 2 "needs a --factor above 100%" -- squall predict --capacity 1/s --timeout 1s --trigger load
expect 2 "needs a --factor below 100%" -- squall predict --capacity 1/s --timeout 1s --trigger capacity --factor 300%
expect 2 "'frost' must be freeze, capacity or load" -- squall predict --capacity 1/s --timeout 1s --trigger frost
expect 2 'more than one scenario' -- squall predict tiny.yaml echo.yaml
expect 2 'cannot open the file' -- squall predict nowhere.yaml
expect 0 '^capacity [0-9]+/s' 'was measured without faults or retries' -- squall predict tiny.yaml
scenario frozen.yaml <<'END'
system: {model: server, nodes: 1, options: {serviceTime: 100ms, servers: 30, discipline: lifo, queueLimit: 1000, gcHeap: 50},
  host: {cores: 30, cpu: {perMessage: 0s}}}
load: {steady: {executor: constant-arrival-rate, rate: 280/s}}
client: {timeout: 1s, deadline: none, retry: {preset: naive, maxAttempts: 2, backoff: none}}
faults: [{name: freeze, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 10s}]
END
expect 0 '^capacity 300/s, 30 servers' '1 retry, queue limit 1000' '292.46/s' 'load +280.00/s +vulnerable' 'lasting 10s +no recovery' \
    'served in FIFO order' 'gcHeap is ignored' 'late responses' -- squall predict frozen.yaml
expect 0 'load +100.00/s +stable' 'lasting 3s +recovers' -- squall predict frozen.yaml --load 100/s --duration 3s
expect 0 ', 9 retries' 'capacity x 0.5' -- squall predict frozen.yaml --set client.retry.maxAttempts=10 --trigger capacity --factor 50%
expect 0 'assumptions about the scenario' 'hidden capacity' -- squall predict tiny.yaml --capacity 500/s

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
expect 0 '^hidden capacity +150.02/s +149\.[0-9]+/s +-0\.[0-9]+%' '^saddle-node +300.03/s +30[01]\.?[0-9]*/s' \
    '^class of 200/s +vulnerable +vulnerable +agree' '^attempts in overload +2 +2 ' '^tipping duration +1.21[89].* of timeout$' \
    '^recovery after 1.2s +[a-z0-9.]+ ' 'one seed, because' -- squall predict clockwork.yaml --simulate
expect 0 '^class of 120/s +stable +stable +agree' '^tipping duration +never +never +agree' '^recovery after 10s +33s +33.[0-9]+s' -- \
    squall predict --capacity 300/s --timeout 1s --retries 1 --service constant --load 120/s --duration 10s --simulate
expect 0 '^saddle-node .* over|lower loads can collapse at random' '2 [a-z]* ?seeds|medians over the seeds' -- \
    squall predict --capacity 10/s --timeout 4s --retries 3 --queue 100 --simulate --seeds 2
expect 2 'use --set to change other values' -- squall predict clockwork.yaml --simulate --retries 3
expect 2 "--seeds: '0' is not between 1 and 100" -- squall predict clockwork.yaml --simulate --seeds 0
expect 0 '^convergence time +2\.2687s +2\.2' -- squall predict --law gossip nodes=8 --simulate
expect 0 '^queue bound +300 +300 +\+0$' -- squall predict --law queue-bound capacity=300/s timeout=1s --simulate
expect 0 '^batch of 1200 +collapses +collapses +agree' '^completed of 1199 +1199 +1199 +\+0' -- \
    squall predict --law batch items=1200 service=10ms timeout=6s --simulate
expect 0 '^goodput +20/s +(19.9|20)[0-9.]*/s' -- \
    squall predict --law error-path capacity=100/s cost=80% load=120/s --simulate
expect 0 'waiting probability +47.14%' '^waiting probability +0.4714 +0.4[67]' -- \
    squall predict --law erlang capacity=300/s servers=30 load=270/s --simulate
expect 0 '^steady-state attempts +146.08/s +14[4-9]' -- \
    squall predict --law offered load=101/s capacity=100/s attempts=4 --simulate
expect 0 '^max write rate, MB/s +0.5053 +0.50[45][0-9]* ' -- \
    squall predict --law resync size=8GB save=120MB/s send=200MB/s load=100MB/s --simulate
expect 0 'max write rate +0\.25MB/s' -- squall predict --law resync size=2MB save=2MB/s send=1MB/s load=2MB/s hard=1MB soft=0B
expect 2 'must take 10 s to 20000 s' -- squall predict --law resync size=8MB save=120MB/s send=200MB/s load=100MB/s --simulate
expect 2 "'cache' has no built-in simulation" -- squall predict --law cache database=300/s hit=90% --simulate
expect 2 'at most 100000 items' -- squall predict --law batch items=1200000 service=10ms timeout=6s --simulate
expect 0 'tipping duration +1.2223s' 'corrected +1.2190?s' -- squall predict clockwork.yaml
expect 0 '^PASS' -- squall run clockwork.yaml --set faults.freeze.duration=1210ms --out cw1
expect 1 '^FAIL' -- squall run clockwork.yaml --set faults.freeze.duration=1228ms --out cw2

finish
