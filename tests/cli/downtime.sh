#!/bin/bash
# Downtime per year: MTTF and MTTR, zones, causes, gains and the answer.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# An independent calculation: it enumerates which nodes and zones are down.
cat >known.py <<'END'
import itertools, json, math, sys
outcome = json.load(open(sys.argv[1]))["outcomes"][0]
rows = outcome["downtime"]
def seconds(nodes, zone_down):
    chances = [4 / (90 * 24 + 4)] * nodes + [zone_down] * 3
    return 31557600 * sum(
        math.prod(p if d else 1 - p for p, d in zip(chances, down))
        for down in itertools.product([False, True], repeat=nodes + 3)
        if sum(not down[i] and not down[nodes + i % 3] for i in range(nodes)) <= nodes // 2)
def total(row):
    return seconds(row["replicas"], 2 / (8766 + 2))
def causes(row):
    return {cause["cause"]: cause["seconds_per_year"] for cause in row["causes"]}
def value(row):
    return row["seconds_per_year"]["value"]
def near(a, b, tolerance=1e-9):
    return math.isclose(a, b, rel_tol=tolerance)
assert rows
for row in rows:
    assert min(causes(row).values()) >= 0 and near(sum(causes(row).values()), value(row)), row
assert eval("(" + sys.argv[2] + ")"), rows
END
narrow()
{
    ! grep -v 'squall \|results.sqlite' "$1" | grep -E '^.{101}'
}

expect 0 'squall run zones.yaml' -- squall new zones
expect 0 'With 5 replicas, the downtime is 1.4 minutes per year. With 3 replicas, the downtime is 6.8 minutes per year. The largest cause' 'zone outages \(98%\)' \
    'nodes=3 majority +6.792 min +exact +99.99871% +0.06275$' 'nodes=3 majority +5.38 min \(79%\) +1.41 min \(21%\)$' \
    'going from 3 to 5 replicas \(service .majority.\): 5.3 minutes less downtime per year' '!warning' -- squall run zones.yaml --format json=exact.json
holds 'the template agrees with an enumeration' python3 known.py exact.json '
    all(near(value(r), total(r)) and near(causes(r)["node-failures"], seconds(r["replicas"], 0)) for r in rows) and
    rows[0]["gain"] is None and near(rows[1]["gain"]["seconds_per_year"]["value"], total(rows[0]) - total(rows[1]))'
expect 0 -- squall report zones
holds 'the downtime bars are the first chart' sh -c \
    'grep -Eo "id=.(downtime-bars|plot-[a-z-]*)" out/zones/report/index.html | head -n 1 | grep -q downtime-bars'
expect 0 'with points' '!with lines' -- cat out/zones/report/plot/fleet-downtime.gp

# The zones fit any number of nodes, and an even number is worse than one less.
sed 's/\[3, 5\]/[1, 2, 3, 4, 5]/' zones.yaml >all.yaml
expect 0 'going from 3 to 4 replicas \(service .majority.\): [0-9.]+ hours more downtime' '! -[0-9]' -- squall run all.yaml --out all --format json=all.json
holds 'every count agrees with an enumeration' python3 known.py all.json 'len(rows) == 5 and all(near(value(r), total(r)) for r in rows)'
expect 0 -- squall report all
expect 0 'with lines' -- cat all/report/plot/fleet-downtime.gp

# The leader's node and zone each fail at their own rate, and each failure costs one failover.
expect 0 'service writes' 'best case is' -- squall run zones.yaml --out failover --format json=failover.json \
    --set 'availability.services=[{name: ideal}, {name: writes, failover: 10s}]'
holds 'failover costs its rate times its length' python3 known.py failover.json \
    'near(causes(rows[3])["failover"], (365.25 / 90 + 1) * 10, 0.01) and rows[3]["gain"]["from_cell"] == 0'
# A setting that is zipped with the count is named, and its effect is not a gain from replicas.
{ sed '/^sweep:/,/^[a-z]/{/^sweep:/d;/^ /d}' zones.yaml; echo 'sweep: {system.nodes: [3, 5], availability.mttr: [4h, 1h]}'
    echo 'zip: {both: [system.nodes, availability.mttr]}'; } >zipped.yaml
expect 0 '5 replicas \(mttr=1h\)' '!GAIN FROM' -- squall run zipped.yaml --out zipped
# With one node, correlated failures are exactly their percentage of the failures.
scenario one.yaml <<'END'
system: {model: server, nodes: 1}
availability: {mttf: 2 years, mttr: 1h, shocks: 25%}
seeds: 1
END
expect 0 'With 1 replica, the downtime is 30 minutes per year' '22.50 min \(75%\) +7.50 min \(25%\)' -- squall run one.yaml
expect 0 'Causes are not computed' -- squall run one.yaml --out planned --set 'availability.maintenance={every: 1y, duration: 1h}'
expect 0 'Causes are not computed' -- squall run one.yaml --out pairwise --set system.nodes=3 \
    --set 'availability={mttf: 99h, mttr: 1h, correlation: 5%}'
expect 0 '95% CI: [0-9.]+ minutes less to [0-9.]+ minutes less' 'proportions of its exact model' -- \
    squall run zones.yaml --set availability.estimator=is --seed 1..2 --out sampled --format json=sampled.json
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
expect 0 ' 6.792 min +exact' "warning: 'life: 90d' is a constant lifetime.* 'mttf: 90d'" -- \
    squall run old.yaml --out constant --set availability.life=90d
expect 0 '!constant lifetime' -- squall check old.yaml --set 'availability.life={value: 90d}'
expect 0 ' 87.66 h +exact' -- squall run one.yaml --out each --set 'availability={each: [{mttf: 99h, mttr: 1h}]}'
expect 2 "'mttf' and 'life' set the same value" -- squall check old.yaml --set availability.mttf=1y
expect 2 "'mttf' needs a repair time: add 'mttr'" -- squall check zones.yaml --set availability.mttr=null
expect 2 "the time to failure is missing" -- squall check zones.yaml --set 'availability.zones={count: 3}'
expect 2 "remove 'system.zones'" -- squall check zones.yaml --set 'system.zones=[{name: a}]'

# Real code. Selectors see the same zones as the estimate: zone b has n2 and n5.
set -- zones.yaml --set availability.estimator=decompose --set 'load={steady: {rate: 10/s}}'
expect 0 'kill of n2,n5 ' -- squall replay "$@" --set system.nodes=5 --trace text --until 2s \
    --set 'faults=[{name: outage, kind: NodeChaos, action: kill, mode: all, selector: {zone: b}, at: 1s, duration: 1s}]'
expect 0 'rejoining nodes' 'preVote: true' 'downtime/year +events/year' '! -[0-9]' -- squall run "$@" --out real --format json=real.json
env -u COLUMNS squall run "$@" --out real >real.log
holds 'the summary fits 100 columns' narrow real.log
holds 'real code adds to the ideal quorum, and its cells have that availability' python3 known.py real.json '
    all(total(r) < value(r) < total(r) + 180 and near(causes(r)["node-failures"], seconds(r["replicas"], 0), 0.01) and
        near(outcome["cells"][r["cell"]]["availability"]["value"], 1 - value(r) / 31557600) for r in rows)'
expect 0 -- squall report real
expect 0 '99\.99[89]' 'preVote' '!(above|lower bound) 5%' -- cat real/report/index.html

finish
