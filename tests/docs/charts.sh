#!/bin/bash
# Redraws the charts of README.md, from its own scenario and from the example how-many-replicas.
#   charts.sh SQUALL
set -eu
squall=$(realpath "$1")
root=$(cd "$(dirname "$0")/../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

awk '/^```/ { inside = $2 == "spike.yaml"; next } inside' "$root/README.md" >spike.yaml
"$squall" run spike.yaml --record-only
"$squall" report spike --plot arms
cp out/spike/report/img/arms-1-1.svg "$root/docs/img/metastable.svg"

"$squall" run -q "$root/scenarios/availability/how-many-replicas.yaml"
"$squall" report how-many-replicas --plot fleet
cp out/how-many-replicas/report/img/fleet-downtime.svg "$root/docs/img/replicas.svg"
