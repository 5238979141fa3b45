#!/bin/sh
# Longer campaigns than `make check` has time for: a thousand seeds of the storm on the leader, every other scenario with
# all its seeds, how often servers collapse by chance, beside theory, and how often comparisons and decompositions are right.
# What is there already is not run again. The last line is `N passed, N failed`.
#   soak.sh SQUALL
set -u
cd "$(dirname "$0")/.."
squall=$1
passed=0
failed=0
count()
{
    if "$@"; then
        passed=$((passed + 1))
    else
        failed=$((failed + 1))
    fi
}
campaign()
{
    count "$squall" run "$@" --out "out/soak/$(basename "$1" .yaml)"
}
campaign scenarios/start/leader-crash.yaml --seed 1..1000
for scenario in scenarios/*/*.yaml; do
    [ ! -L "$scenario" ] || continue # the former name of another file
    case $scenario in
    scenarios/start/leader-crash.yaml) ;;
    # Arms that go on from a common past are what they are alone.
    scenarios/metastable/*) campaign "$scenario" --recheck 100 ;;
    scenarios/servers/*) campaign "$scenario" --allow-processes ;;
    *) campaign "$scenario" ;;
    esac
done
# One full-length run of every cell replays from its results file.
count python3 tests/replays.py "$squall" out/soak/*/results.sqlite
count python3 tests/theory/collapse.py "$squall"
# How often equal builds are called worse or better, and whether a rare defect is found.
count python3 tests/theory/baseline.py "$squall"
# How often a decomposition agrees with brute force, in campaigns of other seeds.
count python3 tests/theory/decomposition.py "$squall"
# How often the intervals of the estimators hold the exact answer, over 200 seeds each.
count "$(dirname "$squall")/bench" coverage
# Whether the judge of linearizability agrees with every order, on 100,000 small histories of each workload.
count "$(dirname "$squall")/bench" judged-linear
# The golden digests without optimization. CI checks them with Clang and with sanitizers.
count make --no-print-directory MODE=plain all
count tests/golden/golden.sh check build/plain/squall
# The Debian package in an empty root, and a clone: as root.
count tests/package.sh "$squall" whole
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ]
