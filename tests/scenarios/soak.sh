#!/bin/bash
# Runs a scenario with all its seeds, and replays one full-length run of every cell from the results file.
# The results stay in out/soak, and what is there already is not run again.
#   soak.sh SQUALL SCENARIO
set -u
cd "$(dirname "$0")/../.."
# shellcheck source=tests/lib.sh
. tests/lib.sh
# shellcheck source=tests/outcome.sh
. tests/outcome.sh
scenario=$2
out=out/soak/$(basename "${2%.*}")
mkdir -p out/soak
log=$out.log
# An example with containers builds its image beside itself, so it runs in a copy.
if [[ $2 = scenarios/compose/* || $2 = scenarios/kubernetes/* ]]; then
    mkdir -p "$out.project"
    cp -R scenarios/compose scenarios/kubernetes "$out.project"
    scenario=$out.project/${2#scenarios/}
    if ! "${scenario%/*}/build.sh" >"$log" 2>&1; then
        grep -o '[^ ]* is not installed$' "$log" >"$log.reason" # not squall's wording
        if [ -s "$log.reason" ]; then skip "$2" "$(cat "$log.reason")"; else bad "the image of $2"; fi
        finish
        exit
    fi
fi
case $2 in
scenarios/start/leader-crash.yaml) options='--seed 1..1000' ;;
# Arms that go on from a common past are what they are alone.
scenarios/metastable/*) options='--recheck 100' ;;
*) options=--allow-processes ;;
esac
if SQUALL_DIAGNOSTICS=$out.json "$1" run "$scenario" $options --out "$out" >"$log" 2>&1; then
    good
elif program=$(missing_program "$out.json"); then
    skip "$2" "$program is not installed"
else
    bad "$2"
fi
[ ! -e "$out/results.sqlite" ] || holds "$2 replays" tests/scenarios/replays.py "$1" "$out/results.sqlite"
finish
