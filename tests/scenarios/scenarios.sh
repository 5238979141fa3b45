#!/bin/bash
# Runs shipped scenarios with a few seeds; each one's own expectation is the test. Its summary must be readable.
#   scenarios.sh SQUALL SCENARIO...
set -u
cd "$(dirname "$0")/../.."
# shellcheck source=tests/lib.sh
. tests/lib.sh
# shellcheck source=tests/outcome.sh
. tests/outcome.sh
squall=$1
shift
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
log=$out/log
json=$out/json
for scenario in "$@"; do
    programs=''
    if grep -q '^ *model: process' "$scenario"; then
        programs=--allow-processes
        program=$(sed -n 's/^.*command: \[\([^],]*\).*/\1/p' "$scenario")
        case $program in
        ./*) program=$(sed -n '1s/.*env //p' "$(dirname "$scenario")/$program") ;;
        esac
        missing=''
        command -v "$program" >/dev/null || missing="$program is not installed" # not squall's wording
        "$squall" list models | grep -q '^process ' || missing='the build omits the model process'
        if [ -n "$missing" ]; then
            skip "$scenario" "$missing"
            continue
        fi
    fi
    case $scenario in
    scenarios/metastable/roblox-s*) seeds='' ;; # each seed elects somebody else
    scenarios/metastable/*) seeds=1 ;; # four arms each
    scenarios/availability/pbs-ssd.yaml | scenarios/availability/pbs-strict.yaml) seeds=1 ;;
    scenarios/availability/decomposition-validation.yaml | scenarios/consistency/write-skew.yaml) seeds=1..2 ;;
    scenarios/availability/pbs-sweeps.yaml | scenarios/availability/election-after-crash.yaml) seeds='' ;;
    scenarios/availability/replicas.yaml) seeds=1..3 ;;
    # Fewer seeds do for the same thresholds.
    scenarios/availability/any-replica-downtime.yaml | scenarios/availability/racks.yaml) seeds=1..8 ;;
    scenarios/availability/weibull-lifetimes.yaml) seeds=1..5 ;;
    scenarios/availability/maintenance.yaml) seeds=1..100 ;;
    scenarios/availability/*) seeds='' ;;
    scenarios/defects/wal-reset.yaml | scenarios/defects/lazy-fsync.yaml) seeds=1..10 ;;
    scenarios/defects/false-acknowledgement.yaml | scenarios/defects/disk-error.yaml) seeds=1..30 ;;
    scenarios/replication/redis-loses-writes.yaml | scenarios/storage/redis-appendfsync.yaml) seeds=1..4 ;;
    scenarios/merging/mergeable-types-under-faults.yaml) seeds=1..4 ;; # of seven types
    tests/process/* | scenarios/merging/* | scenarios/defects/* | scenarios/storage/failed-fsync.yaml | scenarios/storage/every-crash*.yaml) seeds='' ;;
    *) seeds=1..10 ;;
    esac
    if ! "$squall" run "$scenario" ${programs:+"$programs"} ${seeds:+--seed "$seeds"} --out "$out/$(basename "$scenario" .yaml)" \
        --format json="$json" >"$log" 2>&1; then
        bad "$scenario"
    elif reason=$(skip_reason "$json"); then
        skip "$scenario" "$reason"
    elif ! reason=$(python3 tests/scenarios/readable.py "$log" "$json" 2>&1); then
        bad "$scenario: $reason"
    else
        good
    fi
done
finish
