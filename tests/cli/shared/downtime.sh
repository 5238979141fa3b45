# shellcheck shell=bash disable=SC2154 # lib.sh sets the variables
# Setup of the topics that test downtime estimates.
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
