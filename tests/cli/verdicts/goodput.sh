#!/bin/bash
# Goodput is the successes per second of the load's time, however few requests a second has.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 1s, limit: 401s}
system: {model: server, nodes: 1}
load: {users: {rate: 1/s}}
thresholds: {goodput: ["rate > 0.01/s"]}
seeds: 1..4
END
is_true_rate='claims("threshold").value / (.cells[0].ok / 4 / 400) | between(0.95; 1.05)'
for arrivals in uniform poisson; do
    for rate in 0.2 1 3; do
        expect_outcome 0 "$is_true_rate" -- run --set "load.users={rate: $rate/s, arrivals: $arrivals}"
    done
done
expect_outcome 0 "$is_true_rate" -- run --set 'load.users={vus: 1, thinkTime: 4s}'
# The time before a load's start and after its end does not count.
expect_outcome 0 'claims("threshold").value | between(0.49; 0.51)' -- \
    run --set 'load.users={rate: 0.5/s, arrivals: uniform, startTime: 100s, duration: 100s}'

# Each region has its own seconds without a request.
expect_outcome 0 '[claims("threshold").value] | (.[0] | between(0.19; 0.21)) and (.[1] | between(0.49; 0.51))' -- \
    run --set 'regions={east: {at: [39, -77]}, west: {at: [45, -120]}}' --set system.region=east \
    --set 'load={near: {region: east, rate: 0.2/s}, far: {region: west, rate: 0.5/s}}' \
    --set 'thresholds={"goodput{region:east}": ["rate > 0.01/s"], "goodput{region:west}": ["rate > 0.01/s"]}'

# A comparison with a baseline has the same figure.
expect 0 -- run --set load.users.rate=0.2/s --out before
expect_outcome 0 'claims("baseline") | select(.name == "goodput") | .observed | split("/")[0] | tonumber | between(0.19; 0.21)' -- \
    run --set load.users.rate=0.2/s --baseline before

finish
