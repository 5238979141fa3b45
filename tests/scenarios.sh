#!/bin/sh
# Runs every shipped scenario with a few seeds; each one's own expectation is the test. Those of the tier `soak` take too
# long for that: tests/soak.sh runs them. Those of tests/released are what squall 0.1.0 shipped (commit 12339da) and never change:
# they still have to be read, to mean the same, and to come out the same.
#   scenarios.sh SQUALL
set -u
cd "$(dirname "$0")/.."
squall=$1
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
passed=0
failed=0
skipped=0
for scenario in scenarios/*/*.yaml tests/process/*.yaml tests/released/*.yaml; do
    [ ! -L "$scenario" ] || continue # the former name of another file
    ! grep -q '^labels:.*tier: soak' "$scenario" || continue
    case $scenario in scenarios/servers/*) continue ;; esac # tests/servers.sh runs them
    programs=''
    if grep -q '^ *model: process' "$scenario"; then
        programs=--allow-processes
        program=$(sed -n 's/^.*command: \[\([^],]*\).*/\1/p' "$scenario")
        case $program in
        ./*) program=$(sed -n '1s/.*env //p' "$(dirname "$scenario")/$program") ;;
        esac
        missing=''
        command -v "$program" >/dev/null || missing="$program is not installed"
        "$squall" list models | grep -q '^process ' || missing='this build has no model process'
        if [ -n "$missing" ]; then
            echo "$scenario: skipped: $missing"
            skipped=$((skipped + 1))
            continue
        fi
    fi
    case $scenario in
    scenarios/metastable/roblox-s*) seeds='' ;; # each seed elects somebody else
    scenarios/metastable/* | tests/released/hotos-retries.yaml) seeds=1 ;; # four arms each
    scenarios/availability/pbs-ssd.yaml | scenarios/availability/pbs-strict.yaml) seeds=1 ;;
    scenarios/availability/decomposition-validation.yaml | scenarios/consistency/write-skew.yaml) seeds=1..2 ;;
    # Percentiles of long tails need a million trials, and shares of split votes a thousand seeds: `make soak` has them.
    scenarios/availability/downtime-by-replica-count.yaml | scenarios/availability/pbs-disk.yaml | scenarios/availability/pbs-ymmr.yaml | scenarios/availability/pbs-wan.yaml | \
        scenarios/availability/election-timeouts.yaml) continue ;;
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
    tests/process/* | scenarios/merging/* | scenarios/defects/* | scenarios/storage/failed-fsync.yaml | scenarios/storage/every-crash*.yaml | tests/released/rack-and-power.yaml) seeds='' ;;
    *) seeds=1..10 ;;
    esac
    if "$squall" run "$scenario" ${programs:+"$programs"} ${seeds:+--seed "$seeds"} --quiet --out "$out/$(basename "$scenario" .yaml)" \
        >"$out/log" 2>&1; then
        if grep -q ': skipped: ' "$out/log"; then
            cat "$out/log"
            skipped=$((skipped + 1))
        else
            passed=$((passed + 1))
        fi
    else
        failed=$((failed + 1))
        echo "FAIL $scenario"
        cat "$out/log"
    fi
done
echo "$passed passed, $failed failed$([ "$skipped" -eq 0 ] || echo ", $skipped skipped")"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
