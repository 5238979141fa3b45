#!/bin/bash
# Estimators for lifetimes that are not exponential, and the determinism of each estimator.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/shared/fleet.yaml" .
weibull='availability.life={mean: 99h, distribution: weibull, shape: 0.7}'
method="SELECT estimator||' '||method FROM v_estimate WHERE service='writes'"
expect 0 -- squall run fleet.yaml --seed 1..6 --out f-batch --set availability.estimator=crude --set "$weibull"
stored f-batch "$method AND interval_method GLOB 'batch*'" 'crude crude'
expect 0 -- squall run fleet.yaml --seed 1 --out f-auto --set availability.estimator=auto --set "$weibull"
snapshot auto-restart grep "'restart'"
stored f-auto "$method" 'auto restart'
expect_outcome 0 'is({runs: 10, nondeterministic: 0})' -- squall run fleet.yaml --quick --recheck 100% --out f-quick
for estimator in crude is restart; do
    expect 0 '\(1 [a-z]+\)$' '-j1 .*-j4 ' -- \
        squall doctor fleet.yaml --seed 3 --set availability.estimator=$estimator
done

# 3 replicas are down for 5.37 min, and the budget is 5.42 min. A short sample cannot tell on which side they are.
scenario close.yaml <<'END'
system: {model: raft, nodes: 3}
availability: {mttf: 90d, mttr: 4h, estimator: crude, objective: 99.99897%}
END
expect_outcome 3 '.downtime[0].seconds_per_year | .low < 325 and .high > 325' -- squall run close.yaml --seed 1..6
snapshot close-objective answer

finish
