#!/bin/bash
# `squall tip` and `squall recovery` agree with closed forms.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/shared/clock.yaml" .
# The closed form of the shortest freeze that sticks, R = 1: T [1 + rho (1 - rho)^2 / (3 rho^2 - 3 rho + 1)].
expect 0 '^ +520/s +1 [a-z]+ 1' '^ +950/s +1 [a-z]+ 1' -- squall tip clock.yaml --set system.options.serviceTime=1ms \
    --load 520/s,660/s,950/s --trigger 0.9s..1.6s --tolerance 2ms --seeds 1 --out tips
closed='import csv, sys
rows = list(csv.DictReader(open(sys.argv[1])))
assert len(rows) == 3
for row in rows:
    rho = float(row["load"]) / 1000
    wanted = 1 + rho * (1 - rho) ** 2 / (3 * rho * rho - 3 * rho + 1)
    assert abs(float(row["size"]) - wanted) <= 0.005, (row, wanted)'
holds 'tip: the closed form' python3 -c "$closed" tips/report/data/tip.csv
# A shipped scenario may expect something of cells that a search does not have.
expect 0 'seed 1 +1\.2[12]' -- squall tip "$root/scenarios/metastable/dd1-retries.yaml" --trigger 0.9s..1.6s --seeds 1 --out tip4

# Recovery takes [rho (2D - T) - T] / (1 - 2 rho), and a window or two.
expect 0 '^ +120/s +1 [a-z]+ 1 +3[3-5][.5]*s +33s +\+[012]\.' '^ +135/s +1 [a-z]+ 1 +7[5-7][.5]*s +75.5s +\+[012]\.' \
    '^ +160/s +0 [a-z]+ 1 +> 250s +never ' -- squall recovery clock.yaml --load 120/s,135/s,160/s --trigger 10s --seeds 1 --set time.limit=135s
snapshot recovery
expect 0 "$(digest_of "$log")" -- squall recovery clock.yaml --load 120/s,135/s,160/s --trigger 10s --seeds 1 --set time.limit=135s -j1
stored out/clock-recovery 'SELECT sum(runs) FROM shard' 3
holds 'recovery: its data' grep -q '^120,3[345]' out/clock-recovery/report/data/recovery-median-1.csv
holds 'recovery: what is not back' grep -q '^160,250,' out/clock-recovery/report/data/recovery-censored-1.csv

finish
