#!/bin/bash
# Availability estimators and decomposition.
# shellcheck disable=SC2015,SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ---------------------------------------------------------------------------------- estimates of a fleet
cp "$root/tests/cli/shared/fleet.yaml" .
expect_outcome 0 '.estimate and .runs == 40' '[.downtime[].method] == ["exact", "exact"]' 'none(claims("check"))' \
    '.downtime[0] | (.seconds_per_year.value | between(31.555; 31.565)) and (.events_per_year | between(0.02625; 0.02635))' \
    '.downtime[1].seconds_per_year.value / 3600 | between(2.8645; 2.8655)' -- \
    squall run fleet.yaml --set availability.estimator=exact --out f-exact
snapshot exact
stored f-exact 'SELECT count(*) FROM run' 40
expect_outcome 0 '.downtime[1] | .method == "is" and (.seconds_per_year | .low / 3600 > 2.85 and .low < .value and .high / 3600 < 2.9)' -- \
    squall run fleet.yaml --out f-is
snapshot importance-sampling
# The results have the inputs of every figure.
stored f-is "SELECT estimator||method||interval_method||runs||(events>1000)||(simulated_h>1000)||(hits>30)||(effective>30)||
    (weight_share<.05)||(abs(unavailability/3.27e-4-1)<.05) FROM v_estimate WHERE service='writes'" 'isistwo means, t40111111'
method="SELECT estimator||' '||method FROM v_estimate WHERE service='writes'"
expect 0 -- squall run fleet.yaml --set availability.estimator=crude --seed 1 --out f-crude
snapshot crude
stored f-crude "SELECT interval_method GLOB 'ratio*' FROM v_estimate WHERE service='writes'"
expect 0 'exact .* 0.0263' -- squall run fleet.yaml --seed 1 --out f-auto2 --set availability.estimator=auto
snapshot auto-exact grep "'exact'"
stored f-auto2 "$method" 'auto exact'
expect_outcome 0 '.downtime[0].seconds_per_year | .bound and .value > 0' -- \
    squall run fleet.yaml --set system.nodes=8 --set availability.estimator=crude --seed 1 --out f-bound
snapshot bound
# What an estimator cannot do is an error of the scenario, not of its runs.
expect 2 @conflicting-keys "'life'.*'each'" '1 error' -- \
    squall run fleet.yaml --set 'availability.each=[{life: 99h, repair: 1h}]'
expect 2 @unsupported-estimator 'fleet.yaml:[0-9]+:14: error: ' '1 error' -- \
    squall check fleet.yaml --set 'availability.maintenance={every: 100h, duration: 1h}'
expect 2 @unsupported-estimator "'correlation'" -- squall run fleet.yaml --set availability.correlation=5% --out f-no
expect 2 @invalid-distribution ' 14.96 .* 100 ' -- \
    squall check fleet.yaml --set 'availability.repair={mean: 1h, p99: 100h}'
expect 2 @invalid-distribution ' 2h.* 2000h' -- \
    squall check fleet.yaml --set 'availability.life={mean: 2000h, p99: 2h}'
expect 2 @too-large 'correlation: .*100%' -- squall check fleet.yaml --set availability.correlation=100%
# The longest outage of a splitting comes with the path of its trajectory, which can be replayed from nothing.
expect 0 -- squall run fleet.yaml --set availability.estimator=restart --seed 1..3 --out f-restart
cp "$log" split.log
for name in any-copy writes; do
    line=$(grep -m 1 -o "squall replay .* --service $name\$" split.log)
    hash=$(rows f-restart/results.sqlite "SELECT worst_hash FROM estimate WHERE service='$name' ORDER BY worst_h DESC")
    expect 0 ' DOWN' "$hash" '!@not-compared' -- sh -c "$line"
    snapshot "trajectory-$name" tail -n 6
    expect 4 @unknown-cause 0123456789abcdef -- sh -c "$line --expect-hash 0123456789abcdef"
done
expect 0 ' [0-9a-f]{16}, [0-9]+ ' -- \
    squall replay fleet.yaml --set availability.estimator=restart --seed 0x2a/3 --trace text
expect 2 "42/x" -- squall replay fleet.yaml --set availability.estimator=restart --seed 42/x
expect 2 ' 99999, .* 2 ' -- squall replay fleet.yaml --set availability.estimator=restart --seed 42/3/99999
expect 2 @unknown-service "'reads'" -- squall replay fleet.yaml --set availability.estimator=restart --seed 42/3 --service reads
expect 2 @unsupported-scenario -- squall replay tiny.yaml --seed 42/3
expect 2 @unsupported-estimator "18/1/9 .*'restart'" -- \
    squall replay fleet.yaml --set availability.estimator=crude --seed 18/1/9
expect_replay 0 .identical -- squall replay fleet.yaml --seed 3 --out f-is
shows 'writes: .* 0\.000[0-9]+'
finish
