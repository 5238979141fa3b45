#!/bin/bash
# Usage messages and bad options.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

expect 2 '^Usage: squall COMMAND' '^Exit status:' '^  99 +a metric violated its threshold' -- squall
expect 0 '^Usage: squall COMMAND' '  run ' '  doctor ' -- squall --help
expect 0 '^squall [0-9]+\.[0-9]+\.[0-9]+$' -- squall --version
expect 2 "unknown command 'rum'; did you mean 'run'\?" -- squall rum
expect 0 '^Start:$' '^Debug a failure:$' '^Overload and retry storms:$' '!^.{81}' -- squall --help
for pair in init:new validate:check TEST:run minimize:shrink reproduce:replay mine.yaml:run; do
    expect 2 "did you mean '${pair#*:}'" -- squall "${pair%:*}"
done
expect 0 '^Usage: squall shrink' -- squall help shrink
expect 2 "unknown command 'frobnicate'" '!did you mean' -- squall frobnicate
for command in run replay report map tip hysteresis recovery predict check list explain doctor; do
    expect 0 "^Usage: squall $command" '--help' -- squall $command --help
    expect 2 "squall $command: unrecognized option '--bogus'" -- squall $command --bogus
done
printf 'SQLite format 3\000' >db.sqlite
for command in run replay map tip hysteresis recovery check doctor; do
    expect 2 'no scenario given' -- squall $command
    expect 2 'nowhere.yaml: error: cannot open the file' '1 error' -- squall $command nowhere.yaml
    expect 2 "db.sqlite(: error: this is a database, not a text|': it is not a SQLite|' holds results)" -- squall $command db.sqlite
done
expect 2 "'0' is not in 1 \.\. 256" -- squall run tiny.yaml --jobs 0
expect 2 "'101' is not a percentage" -- squall run tiny.yaml --recheck 101
expect 2 '--time-budget: duration .5. has no unit' -- squall run tiny.yaml --time-budget 5
expect 2 "not 'some'" -- squall run tiny.yaml --keep-series some
expect 2 '--seed: error: .*not a list of seeds' -- squall run tiny.yaml --seed 1..x
expect 2 "no scenario has the label 'tier=none'" -- squall run tiny.yaml --label tier=none

finish
