#!/bin/bash
# `squall predict`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

assumptions()
{
    grep '^  - ' | no_numbers
}

# The command has no JSON. Patterns match the figures, and snapshots tie each figure to its label.
expect 0 ' 150\.00/s' ' 292\.46/s' ' 280\.00/s +vulnerable' ' 1\.0051s' -- \
    squall predict --capacity 300/s --servers 30 --timeout 1s --retries 1 --load 280/s --duration 10s
snapshot vulnerable
expect 0 ' 120\.00/s +stable' ' 33s ' -- \
    squall predict --capacity 300/s --timeout 1s --retries 1 --load 120/s --duration 10s
snapshot stable
expect 0 ' 9\.50*/s +unstable' '>1e12s' -- squall predict --capacity 10/s --timeout 3s --retries 4 --load 9.5/s
snapshot unstable
expect 0 ' 272\.73/s' -- \
    squall predict --capacity 300/s --timeout 1s --retries 3 --budget 10% --duration 10s
snapshot budget
expect 0 ' 9\.[0-9]+s' -- squall predict --capacity 1000/s --servers 2 --timeout 3s --retries 4 \
    --load 380/s --trigger capacity --factor 20%
snapshot capacity-trigger
expect 0 ' collapses' ' 1199\b' -- squall predict --law batch items=1200 service=10ms workers=2 timeout=3s
snapshot batch
expect 0 ' 145\.4' ' 62\.8' -- squall predict --law gc heap=170 service=690us pause=380ms \
    pausePerRequest=530us workers=100 load=220/s
snapshot gc
expect 0 '  never\b' -- squall predict --law gc heap=170 service=690us pause=380ms workers=100 load=140/s
snapshot gc-never
expect 0 '  always\b' -- squall predict --law gc heap=170 service=690us pause=380ms workers=100 load=900/s
snapshot gc-always
expect 0 ' 2\.89[0-9]*s' ' 303' -- squall predict --law refill keys=5000 database=100/s load=300/s timeout=3s
snapshot refill
expect 0 '9\.850600e-06' '5\.181 min' '34544\.4 h' '0\.02088413' -- squall predict --law fleet machines=5 needed=3 life=99h repair=1h
snapshot fleet
expect 0 ' 5\.994483e-05' -- squall predict --law fleet machines=5 needed=3 life=99h repair=1h crews=1
expect 0 ' 1\.207652e-04 +1 h ' -- \
    squall predict --law fleet machines=3 needed=2 life=99h repair=1h at=1h
expect 0 ' 8\.384301e-06 +24 h ' -- squall predict --law fleet machines=7 needed=4 life=99h repair=1h crews=1
expect 2 @out-of-range needed -- squall predict --law fleet machines=5 needed=6 life=99h repair=1h
expect 0 ' 19\.09%' ' 0\.7814%' -- squall predict --law copysets nodes=5000 trials=1000
snapshot copysets
expect 2 @invalid-input "'replicas'.*'nodes'" -- squall predict --law copysets nodes=100
expect 0 '27051' -- squall predict --law offered load=10100/s capacity=10000/s attempts=10
expect 0 -- squall predict --capacity 10/s --servers 30 --timeout 1s --service constant
snapshot service-exceeds-timeout
expect 2 @unknown-value "'bath'.* batch, " -- squall predict --law bath
for law in batch error-path gc cache refill resync offered queue-bound erlang gossip fleet copysets; do
    expect 2 @missing-key " --law $law " -- squall predict --law $law
    example=$(sed -n 's/.* --law /--law /p' "$log")
    # shellcheck disable=SC2086
    expect 0 '[0-9]' -- squall predict $example
    snapshot "example-$law"
done
expect 2 @missing-key ' service=\.\.\.' -- squall predict --law batch items=3
expect 2 @unknown-key "'x=1'" -- squall predict --law cache x=1
expect 2 @missing-unit "hit: .*'90'" -- squall predict --law cache database=1/s hit=90
expect 2 @missing-argument --capacity -- squall predict --timeout 1s
expect 2 @missing-argument --timeout -- squall predict --capacity 1/s
expect 2 @missing-unit --capacity: -- squall predict --capacity 300 --timeout 1s
expect 2 @out-of-range "'65'.* 64" -- squall predict --capacity 1/s --timeout 1s --retries 65
expect 2 @inconsistent-values "'--trigger load'.*--factor" -- squall predict --capacity 1/s --timeout 1s --trigger load
expect 2 @inconsistent-values "'--trigger capacity'.*--factor" -- squall predict --capacity 1/s --timeout 1s --trigger capacity --factor 300%
expect 2 @unknown-value "'frost'" -- squall predict --capacity 1/s --timeout 1s --trigger frost
expect 2 @too-many-arguments -- squall predict tiny.yaml echo.yaml
expect 2 @unreadable-file -- squall predict nowhere.yaml
expect 0 '^capacity [0-9]+/s' -- squall predict tiny.yaml
snapshot measured-capacity assumptions
scenario frozen.yaml <<'END'
system: {model: server, nodes: 1, options: {serviceTime: 100ms, servers: 30, discipline: lifo, queueLimit: 1000, gcHeap: 50},
  host: {cores: 31, cpu: {perMessage: 0s}}}
load: {steady: {executor: constant-arrival-rate, rate: 280/s, arrivals: poisson}}
client: {timeout: 1s, deadline: none, retry: {preset: naive, maxAttempts: 2, backoff: none}}
faults: [{name: freeze, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 10s}]
END
expect 0 ' 300/s, 30 ' ' 1000\b' ' 292\.46/s' ' 280\.00/s +vulnerable' FIFO gcHeap -- squall predict frozen.yaml
snapshot scenario
expect 0 ' 100\.00/s +stable' ' 3s +recovers' -- squall predict frozen.yaml --load 100/s --duration 3s
expect 0 ', 9 ' ' x 0\.5' -- squall predict frozen.yaml --set client.retry.maxAttempts=10 --trigger capacity --factor 50%
expect 0 ' 500/s' '^  - ' -- squall predict tiny.yaml --capacity 500/s

# predict_simulate.sh has the longer simulations.
expect 0 ' 300 +300 +\+0$' -- squall predict --law queue-bound capacity=300/s timeout=1s --simulate
expect 0 ' 0\.25MB/s' -- squall predict --law resync size=2MB save=2MB/s send=1MB/s load=2MB/s hard=1MB soft=0B
expect 2 @out-of-range ' 20000 s' -- squall predict --law resync size=8MB save=120MB/s send=200MB/s load=100MB/s --simulate
expect 2 @unsupported-simulation "'cache'" -- squall predict --law cache database=300/s hit=90% --simulate
expect 2 @too-large ' 100000 ' -- squall predict --law batch items=1200000 service=10ms timeout=6s --simulate

finish
