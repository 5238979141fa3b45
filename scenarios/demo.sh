#!/bin/sh
# Runs example scenarios on durability, retry storms and availability, writes a report for each,
# and replays one seed.
set -eu
cd "$(dirname "$0")/.."
squall=$1
"$squall" run scenarios/start/leader-crash.yaml --seed 1..20
"$squall" run scenarios/storage/sync-off.yaml --seed 1..10
"$squall" run scenarios/metastable/libraft-commit-stall.yaml --seed 1..3
"$squall" run scenarios/servers/redis-resync-loop.yaml --seed 1 --allow-processes
"$squall" run scenarios/metastable/retry-presets-small.yaml --seed 1
"$squall" run scenarios/availability/replicas.yaml --seed 1..10
for name in leader-crash sync-off libraft-commit-stall redis-resync-loop retry-presets-small replicas; do
    "$squall" report "$name"
done
echo
echo 'Replaying one failing seed:'
status=0
"$squall" replay scenarios/storage/sync-off.yaml --seed 2 || status=$?
[ "$status" -eq 1 ] || [ "$status" -eq 0 ]
echo
echo 'Open the reports: out/redis-resync-loop/report/index.html, out/retry-presets-small/report/index.html and'
echo 'out/replicas/report/index.html.'
