#!/bin/sh
# Runs the first seed of each scenario in scenarios/servers/, or of the named ones. A scenario's own expectation is the test:
# that seed fails in the failing configuration and passes in the control. A scenario whose server is missing is not run.
# A file without its own `seeds` runs seed 1.
#   servers.sh SQUALL [SCENARIO...]
set -u
cd "$(dirname "$0")/.." || exit 2
squall=$1
shift
[ $# -gt 0 ] || set -- scenarios/servers/*.yaml
out=$(mktemp -d)
trap 'rm -rf "$out"' EXIT
passed=0
failed=0
for scenario in "$@"; do
    seed=$(sed -n 's/^seeds: *[["]*\([0-9][0-9]*\).*/\1/p' "$scenario")
    started=$(date +%s)
    if "$squall" run "$scenario" --allow-processes --seed "${seed:-1}" --recheck 0% --quiet \
        --out "$out/$(basename "$scenario" .yaml)" >"$out/log" 2>&1; then
        passed=$((passed + 1))
        echo "ok $scenario ($(($(date +%s) - started)) s)"
    elif grep -q 'requires: .* is not installed' "$out/log"; then
        echo "not run: $scenario: $(grep -o '[^ ]* is not installed' "$out/log" | head -n 1)"
    else
        failed=$((failed + 1))
        echo "FAIL $scenario"
        cat "$out/log"
    fi
done
echo "$passed passed, $failed failed"
[ "$failed" -eq 0 ] && [ "$passed" -gt 0 ]
