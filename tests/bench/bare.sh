#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Measures squall's overhead over the code under test. A run's calls to libraft and SQLite are
# recorded and replayed to the two libraries alone (tests/bench/bare/). The script prints the ratio
# of the whole run, with digest, flight recorder and all checks on, to that replay. Valgrind counts
# instructions, which do not depend on machine load. It counts a second run, to exclude program
# startup.
#
# Usage: bare.sh FOLDER    FOLDER has `bare` and `bare-squall`.
# Environment: ROUNDS (5), of which the lowest CPU time counts; SEED (1).
set -eu
cd "$(dirname "$0")/../.."
programs=$1
rounds=${ROUNDS:-5}
seed=${SEED:-1}
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT

# count TIMES PROGRAM ARGUMENT...: its instructions. Random addresses would change some of them.
count() {
    times=$1
    shift
    setarch -R valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=/dev/null "$@" "$times" 2>&1 >/dev/null |
        sed -n 's/.*I *refs: *//p' | tr -d ,
}

# instructions PROGRAM ARGUMENT...: of one more run. Two processors, two runs at a time.
instructions() {
    count 1 "$@" >"$out/one" &
    two=$(count 2 "$@")
    wait
    echo $((two - $(cat "$out/one")))
}

row() {
    awk -v name="$1" -v what="$2" -v unit="$3" -v squall="$4" -v alone="$5" 'BEGIN {
        printf "%-24s %-14s %12.1f %12.1f %s %9.2f\n", name, what, squall / 1e6, alone / 1e6, unit, squall / alone }'
}

printf '%-24s %-14s %12s %12s %12s\n' "seed $seed" '' squall alone factor
for scenario in scenarios/start/leader-crash.yaml scenarios/metastable/libraft-commit-stall.yaml; do
    name=$(basename "$scenario" .yaml)
    "$programs/bare-squall" "$scenario" "$seed" 1 "$out/tape" >/dev/null
    row "$name" instructions M "$(instructions "$programs/bare-squall" "$scenario" "$seed")" \
        "$(instructions "$programs/bare" "$out/tape")"
    whole=$("$programs/bare-squall" "$scenario" "$seed" "$rounds")
    alone=$("$programs/bare" "$out/tape" "$rounds")
    row '' 'processor time' ms "${whole%% *}" "${alone%% *}"
done
