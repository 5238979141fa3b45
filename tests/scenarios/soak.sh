#!/bin/bash
# Runs a scenario with all its seeds, and replays one full-length run of every cell from the results file.
# The results stay in the item's store (tests/runner/stores.py), so a later call only evaluates them again.
# The summary of a template of `squall new` must fit on one screen.
#   soak.sh SQUALL SCENARIO [SEEDS]    SEEDS replaces the scenario's own
set -u
cd "$(dirname "$0")/../.."
# shellcheck source=tests/lib.sh
. tests/lib.sh
# shellcheck source=tests/outcome.sh
. tests/outcome.sh
store=${SQUALL_TEST_STORE:-}
if [ -z "$store" ]; then
    store=$(mktemp -d)
    trap 'rm -rf "$store"' EXIT
fi
out=$store/$(basename "${2%.*}")
log=$out.log
if ! prepare_example "$2" "$out.project"; then
    finish
    exit
fi
case $2 in
scenarios/start/leader-crash.yaml) options='--seed 1..1000' ;;
# Arms that go on from a common past are what they are alone.
scenarios/metastable/*) options='--recheck 100' ;;
*) options=--allow-processes ;;
esac
if SQUALL_DIAGNOSTICS=$out.json "$1" run "$scenario" $options ${3:+--seed "$3"} --out "$out" >"$log" 2>&1; then
    good
    check_template_summary "$1" "$2"
elif program=$(missing_program "$out.json"); then
    skip "$2" "$program is not installed"
else
    bad "$2"
fi
log=$out.replays.log
if [ -e "$out/results.sqlite" ] && [ ! -e "$store/passed" ]; then
    holds "$2 replays" tests/scenarios/replays.py "$1" "$out/results.sqlite"
fi
finish
