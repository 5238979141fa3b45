#!/bin/sh
# Runs example scenarios on durability, retry storms, a Compose deployment and availability, writes a
# report for each, and replays one seed.
set -eu
cd "$(dirname "$0")/.."
squall=$1
names=''

# demo FILE ARGUMENT...: runs a scenario and notes it for the reports.
demo()
{
    "$squall" run "$@"
    names="$names $(basename "${1%.*}")"
}

demo scenarios/start/leader-crash.yaml --seed 1..20
demo scenarios/storage/sync-off.yaml --seed 1..10
demo scenarios/metastable/retry-storm.yaml --seed 1
if "$squall" list models | grep -q '^process '; then
    demo scenarios/servers/redis-resync-loop.yaml --seed 1 --allow-processes
    mkdir -p out/compose-example
    cp -R scenarios/compose/. out/compose-example
    PATH=$(dirname "$(realpath "$squall")")/../servers/bin:$PATH out/compose-example/shop/build.sh
    demo out/compose-example/shop/shop.yml --allow-processes
fi
demo scenarios/metastable/retry-presets-small.yaml --seed 1
demo scenarios/availability/replicas.yaml --seed 1..10
for name in $names; do
    "$squall" report "$name"
done
echo
echo 'Replaying one failing seed:'
status=0
"$squall" replay scenarios/storage/sync-off.yaml --seed 2 || status=$?
[ "$status" -eq 1 ] || [ "$status" -eq 0 ]
echo
echo 'Open the reports:'
for name in $names; do
    echo "  out/$name/report/index.html"
done
