#!/bin/bash
# Usage messages and bad options.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

expect 2 'squall COMMAND' '^  99 ' -- squall
snapshot commands
expect 0 'squall COMMAND' '  run ' '  doctor ' '!^.{81}' -- squall --help
expect 0 '^squall [0-9]+\.[0-9]+\.[0-9]+$' -- squall --version
expect 2 @unknown-command=run "'rum'" -- squall rum
snapshot unknown-command
for pair in init:new validate:check TEST:run minimize:shrink reproduce:replay mine.yaml:run; do
    expect 2 "@unknown-command=${pair#*:}" -- squall "${pair%:*}"
done
expect 0 ': squall shrink ' -- squall help shrink
expect 2 @unknown-command= "'frobnicate'" -- squall frobnicate
for command in run replay report map tip hysteresis recovery predict check list explain doctor; do
    expect 0 ": squall $command " '--help' -- squall $command --help
    expect 2 @invalid-usage "^squall $command: .*'--bogus'" -- squall $command --bogus
done
printf 'SQLite format 3\000' >db.sqlite
for command in run replay map tip hysteresis recovery check doctor; do
    expect 2 @missing-argument -- squall $command
    case $command in
    replay) absent=unreadable-file database=not-results ;;
    doctor) absent=unreadable-file database=wrong-file-kind ;;
    *) absent=unreadable-file database=not-text ;;
    esac
    expect 2 @$absent '^nowhere.yaml: error: ' -- squall $command nowhere.yaml
    expect 2 @$database db.sqlite -- squall $command db.sqlite
done
expect 2 @out-of-range "'0'.* 256" -- squall run tiny.yaml --jobs 0
expect 2 @invalid-value "'101'" -- squall run tiny.yaml --recheck 101
expect 2 @missing-unit "--time-budget: .*'5'" -- squall run tiny.yaml --time-budget 5
snapshot missing-unit
expect 2 @unknown-value "'some'" -- squall run tiny.yaml --keep-series some
expect 2 @invalid-seeds '^--seed: error: ' -- squall run tiny.yaml --seed 1..x
expect 2 @no-match "'tier=none'" -- squall run tiny.yaml --label tier=none

# SQUALL_DIAGNOSTICS
expect 2 -- env SQUALL_DIAGNOSTICS=errors.json squall run tiny.yaml --format jnit
json errors.json 'is({format: 1, status: 2})' '.diagnostics | length == 1' \
    '.diagnostics[0] | is({severity: "error", id: "unknown-format", suggestion: "junit", file: null})' \
    '.diagnostics[0].message | contains("jnit")'
expect 0 -- env SQUALL_DIAGNOSTICS=errors.json squall run -q -j2 tiny.yaml
json errors.json '. == {format: 1, status: 0, diagnostics: []}'
expect 5 no/such/errors.json -- env SQUALL_DIAGNOSTICS=no/such/errors.json squall --version
cp tiny.yaml kept.yaml
expect 2 kept.yaml -- env SQUALL_DIAGNOSTICS=kept.yaml squall --version
holds 'the diagnostics replace no scenario' cmp tiny.yaml kept.yaml

finish
