#!/bin/bash
# Estimates that stop when they are precise enough, and differences between configurations.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# Campaigns that stop when the estimate is precise enough stop at the same seed with any number of workers, and when
# they were interrupted; two cells are compared seed by seed.
cat >crews.yaml <<'EOF'
squall: 2
name: crews
description: one repair crew and two
system: {model: server, nodes: 3}
availability:
  life: {mean: 99h}
  repair: {mean: 1h}
  services: [{name: writes}]
  estimator: restart
  precision: {halfWidth: 4%, minRuns: 5}
seeds: 1..400
sweep: {availability.crews: [1, 2]}
EOF
scenario pairs.yaml <<'END'
system: {model: raft, nodes: 3}
time: {warmup: 1s, limit: 6s}
load: {steady: {rate: 50/s, arrivals: poisson}}
network: {default: {transport: datagram}}
client: {callers: 1, deadline: 1s, retry: {maxAttempts: 5, backoff: fixed, initialBackoff: 50ms}}
faults: [{name: kill, kind: NodeChaos, action: kill, mode: one, selector: {role: leader}, at: 2s, duration: 2s}]
sweep: {system.options.electionTimeout: [300ms, 1s], time.limit: [6s, 8s]}
seeds: 1..3
END
cat >placement.yaml <<'END'
squall: 2
name: placement
system: {model: server, nodes: 3}
availability: {placement: {policy: copysets, nodes: 300, lost: 2%, scatter: 4, name: mine, trials: 1000}}
sweep: {availability.placement.policy: [copysets, random]}
seeds: 1..3
END
expect 0 'mine .* -9[0-9.]+ \+- ' -- squall run placement.yaml
snapshot placement
expect 0 'mine: .* 0\.9' -- squall replay placement.yaml --cell policy=random
expect 0 -- squall report placement
expect 0 -- cat out/placement/report/index.html
snapshot placement-page grep -Eo '<th[^>]*>[^<]*loss[^<]*'
expect_outcome 0 '.cells[0].runs | IN(6, 8, 12, 18, 26, 39, 58, 87, 130)' '.spared == 800 - .runs and .missing == 0' -- \
    squall run crews.yaml -j1 --out p1
snapshot precision
precise_digest=$(digest_of "$log")
expect 0 -- squall report p1
holds 'the report has the difference' grep -q 'writes,crews=1,crews=2' p1/report/data/differences.csv
# Clients of the real code are compared as well, and sweeps over more than one thing along each of them.
expect 0 '[0-9.e-]+ \+- [0-9.e+-]+ ' -- squall run pairs.yaml --out pairs
sed -n 's/^ *DIFFERENCE *//p' "$log" | sed -E 's/electionTimeout=|time.limit=//g; s/^(\S+ \S+) [a-z ]+ (\S+ \S+)$/\1, \2/' | sort >compared
holds 'only configurations that differ in one value are compared' diff - compared <<'END'
1s 6s, 1s 8s
300ms 6s, 1s 6s
300ms 6s, 300ms 8s
300ms 8s, 1s 8s
END
expect 0 "$precise_digest" -- squall run crews.yaml -j4 --out p4
expect_outcome 3 'is({runs: 0, missing: 800})' -- squall run crews.yaml -j2 --time-budget 0s --out p2
expect_outcome 0 'is({runs: 6, spared: 0})' -- squall run crews.yaml -j2 --seed 1..3 --out p2
expect 0 "$precise_digest" -- squall run crews.yaml -j2 --out p2
expect_outcome 0 ".digest == \"$precise_digest\"" '.spared > 0' -- squall run crews.yaml -j3 --out p2
simulated 0 p2
expect_outcome 0 '.spared == 399' '.downtime[0].seconds_per_year.value / 3600 | between(2.6115; 2.6125)' -- \
    squall run crews.yaml --set availability.crews=unlimited --set availability.estimator=exact --out p-exact
expect 2 'minRuns' -- squall check crews.yaml --set availability.precision.minRuns=1

finish
