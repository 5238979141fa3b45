#!/bin/bash
# Downtime per year: MTTF and MTTR, zones, causes, gains and the answer.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# shellcheck source=tests/cli/shared/downtime.sh
. "$root/tests/cli/shared/downtime.sh"

expect 0 'squall run zones.yaml' -- squall new zones
expect 0 '!warning' -- squall run zones.yaml --format json=exact.json
snapshot zones
holds 'the template agrees with an enumeration' python3 known.py exact.json '
    all(near(value(r), total(r)) and near(causes(r)["node-failures"], seconds(r["replicas"], 0)) for r in rows) and
    rows[0]["gain"] is None and near(rows[1]["gain"]["seconds_per_year"]["value"], total(rows[0]) - total(rows[1]))'
expect 0 -- squall report zones
holds 'the curve is the first chart' sh -c \
    'grep -Eo "id=.(downtime-bars|plot-[a-z-]*)" out/zones/report/index.html | head -n 1 | grep -q fleet-downtime'
expect 0 'with linespoints' -- cat out/zones/report/plot/fleet-downtime.gp

# The zones fit any number of nodes, and an even number is worse than one less.
sed 's/\[3, 5\]/[1, 2, 3, 4, 5]/' zones.yaml >all.yaml
expect 0 -- squall run all.yaml --out all --format json=all.json
snapshot gains grep -E 'majority +[0-9] [a-z]{2} [0-9] '
json all.json 'outcome.downtime[3].gain | .from_replicas == 3 and .seconds_per_year.value < -3600'
holds 'every count agrees with an enumeration' python3 known.py all.json 'len(rows) == 5 and all(near(value(r), total(r)) for r in rows)'
expect 0 -- squall report all
expect 0 'with lines' -- cat all/report/plot/fleet-downtime.gp

# The leader's node and zone each fail at their own rate, and each failure costs one failover.
expect 0 -- squall run zones.yaml --out failover --format json=failover.json \
    --set 'availability.services=[{name: ideal}, {name: writes, failover: 10s}]'
snapshot failover answer
holds 'failover costs its rate times its length' python3 known.py failover.json \
    'near(causes(rows[3])["failover"], (365.25 / 90 + 1) * 10, 0.01) and rows[3]["gain"]["from_cell"] == 0'
# A setting that is zipped with the count is named, and its effect is not a gain from replicas.
{ sed '/^sweep:/,/^[a-z]/{/^sweep:/d;/^ /d}' zones.yaml; echo 'sweep: {system.nodes: [3, 5], availability.mttr: [4h, 1h]}'
    echo 'zip: {both: [system.nodes, availability.mttr]}'; } >zipped.yaml
expect_outcome 0 '.answer.figures[1].position | test("^5 .* mttr=1h")' '.downtime[].gain == null' -- squall run zipped.yaml --out zipped
# With one node, correlated failures are exactly their percentage of the failures.
scenario one.yaml <<'END'
system: {model: server, nodes: 1}
availability: {mttf: 2 years, mttr: 1h, shocks: 25%}
seeds: 1
END
expect 0 '2[23] min \(75%\) +7.5 min \(25%\)' -- squall run one.yaml
snapshot one-replica answer
no_causes='.downtime[0] | .causes == [] and .cause_note != ""'
expect_outcome 0 "$no_causes" -- squall run one.yaml --out planned --set 'availability.maintenance={every: 1y, duration: 1h}'
expect_outcome 0 "$no_causes" -- squall run one.yaml --out pairwise --set system.nodes=3 \
    --set 'availability={mttf: 99h, mttr: 1h, correlation: 5%}'
expect 0 -- squall run zones.yaml --set availability.estimator=is --seed 1..2 --out sampled --format json=sampled.json
snapshot sampled
holds 'the interval of a sampled gain contains the exact gain' python3 known.py sampled.json \
    'rows[1]["gain"]["seconds_per_year"]["low"] < total(rows[0]) - total(rows[1]) < rows[1]["gain"]["seconds_per_year"]["high"]'

# Spellings.
scenario old.yaml <<'END'
system: {model: server, nodes: 3}
availability:
  life: {mean: 90d}
  repair: {mean: 4h}
  groups: {name: zone, count: 3, life: {mean: 8766h}, repair: {mean: 2h}}
seeds: 1
END
expect 0 ' 6.792 min +exact' '!warning' -- squall run old.yaml
expect 0 ' 6.792 min +exact' -- squall run old.yaml --out new --set 'availability.groups={name: zone, count: 3, mttf: 1 year, mttr: 2h}'
expect 0 ' 6.792 min +exact' @constant-lifetime "warning: 'life: 90d'.* 'mttf: 90d'" -- \
    squall run old.yaml --out constant --set availability.life=90d
expect 0 '!@constant-lifetime' -- squall check old.yaml --set 'availability.life={value: 90d}'
expect 0 ' 87.66 h +exact' -- squall run one.yaml --out each --set 'availability={each: [{mttf: 99h, mttr: 1h}]}'
expect 2 @conflicting-keys "'mttf'.*'life'" -- squall check old.yaml --set availability.mttf=1y
expect 2 @missing-key "'mttf'.*'mttr'" -- squall check zones.yaml --set availability.mttr=null
expect 2 @missing-key mttf -- squall check zones.yaml --set 'availability.zones={count: 3}'
expect 2 @conflicting-keys "'system.zones'" -- squall check zones.yaml --set 'system.zones=[{name: a}]'

finish
