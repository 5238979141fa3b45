#!/bin/bash
# `squall shrink`, `pinpoint`, `diff`, `trace` and `replay --bisect`.
# shellcheck disable=SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

squall run -q tiny.yaml >"$log"
squall run -q echo.yaml >"$log"
line=$(squall run echo.yaml | sed -n 's/^ *\(squall replay .*\)/\1/p' | head -n 1)

# ---------------------------------------------------------------------------------------------- shrink
expect 1 'no-lost-acked-write' -- squall run -q lossy.yaml --out lossy
expect 0 'so far: faults 1, nodes 1, operations 1, time [0-9]+ms$' '^squall replay small.yaml --seed [0-9]+$' -- \
    squall shrink lossy -j2 -o small.yaml
line=$(sed -n 's/^\(squall replay .*\)/\1/p' "$log")
expect 1 'FAIL +no-lost-acked-write' -- $line
expect 1 'power loss, named .blackout. .* 1 time[,.]' '!sqlite.integrity' '!warning' -- squall run small.yaml --out small
expect 1 'seed 0x0' -- squall replay small.yaml
expect 0 -- squall shrink -q lossy -j1 -o smaller.yaml
expect 0 -- cmp small.yaml smaller.yaml
expect 0 'stopped before the search was complete' ', still violates no-lost-acked-write' -- \
    squall shrink -q lossy --check no-lost-acked-write --max-runs 8
expect 2 'seed 0x1 does not fail any check, so there is nothing to shrink' -- squall shrink tiny.yaml --seed 1
expect 2 'does not fail sqlite.integrity, so there is nothing' -- squall shrink lossy --check sqlite.integrity
expect 2 "'lossy.yaml' has several seeds and no results; pass --seed SEED" -- squall shrink lossy.yaml
expect 0 '^squall: no --seed given, so using seed 0x[0-9a-f]+$' 'still violates no-lost-acked-write' -- \
    squall shrink -q lossy.yaml --out lossy --max-runs 1
expect 2 'contains no matching run that failed' -- squall shrink lossy --seed 999

# ---------------------------------------------------------------------------------------------- pinpoint
# The power fails at 6s, whatever chance does: what it leaves of the disk is drawn then.
expect 0 'violates no-lost-acked-write at' '^  6s .* <- the failure was decided here' ' 100%    8[0-9] \.\. 100%' \
    'fault    blackout: power-loss of n1 begins' -- squall pinpoint lossy.yaml --seed 2 -n 20 -j2
cp "$log" pinpoint2
expect 0 -- squall pinpoint lossy.yaml --seed 2 -n 20 -j1
cp "$log" pinpoint1
expect 0 -- cmp pinpoint1 pinpoint2
# Of a failure that is likely from the start the last power loss decides, and no rise by chance before it.
sed 's/at: 6s, duration: [0-9a-z]*/every: 2s, between: [2s, 7s], duration: 500ms/; s/^name: .*/name: likely/' lossy.yaml >likely.yaml
expect 0 'overlap; try --continuations 100' 'fault    blackout: power-loss of n1 begins' -- \
    squall pinpoint likely.yaml --seed 1 -j2
expect 0 'inevitable from the start' '!decided' -- squall pinpoint echo.yaml --seed 1 -n 5
expect 2 'seed 0x1 does not fail any check, so there is nothing to pinpoint' -- squall pinpoint tiny.yaml --seed 1

# ---------------------------------------------------------------------------------------------- diff
expect 1 'the runs diverge at event [0-9]+; the events before it:' '^tiny.yaml, seed 2:$' 'such as the bytes written' -- \
    squall diff tiny.yaml --seed 1 --seed 2
expect 0 'identical: [0-9]+ records' -- squall diff tiny.yaml tiny.yaml --seed 3
expect 0 -- squall replay tiny.yaml --seed 3 --record tiny.record
expect 0 'identical: [0-9]+ records' -- squall diff tiny.record tiny.yaml --seed 3
expect 0 -- squall replay tiny.yaml --seed 3 --set load.steady.workload.updateProportion=100% --record other.record
expect 1 'invoke +update key' 'invoke +read key' -- squall diff tiny.record other.record
event=$(sed -n 's/^the runs diverge at event \([0-9]*\);.*/\1/p' "$log")
expect 0 " $event  steady   invoke " -- squall replay tiny.yaml --seed 3 --trace text --until "$event"
expect 0 "! $event  steady   invoke " -- squall replay tiny.yaml --seed 3 --trace text --until $((event - 1))
# What another build has recorded is no run of this one: the words are those of the other side.
python3 -c 'import sys
data = bytearray(open("tiny.record", "rb").read())
data[-32 * 100 + 16] ^= 1
open("changed.record", "wb").write(data)'
expect 1 'the runs diverge at event' '^changed.record, seed 3:' ' node [0-9]+: [a-z]+ [0-9a-f]{16} ' -- squall diff tiny.record changed.record
expect 0 -- squall run -q tiny.yaml --out diff1
expect 0 'all runs that are in both results are identical' -- squall diff diff1 out/tiny
expect 0 -- squall run -q tiny.yaml --set load.steady.rate=51/s --out diff2
expect 1 'the runs diverge at event' -- squall diff diff1 diff2
expect 2 'two runs are needed' -- squall diff tiny.yaml --seed 1

# ---------------------------------------------------------------------------------------------- bisect
expect 0 'pass' -- squall replay tiny.yaml --seed 1 --bisect
expect 1 'FAIL +no-lost-acked-write' -- $line --bisect
sed 's/^system/sytem/' tiny.yaml >misspelt.yaml
expect 125 "unknown key 'sytem'" -- squall replay --bisect misspelt.yaml
expect 125 'cannot open the file' -- squall replay gone.yaml --bisect
expect 125 'unrecognized option' -- squall replay tiny.yaml --bisect --an-option-to-come
expect 125 -- squall replay tiny.yaml --bisect --set time.eventLimit=100

# ---------------------------------------------------------------------------------------------- what led to a failure
told='^ +1s +fault +kill: kill of n1'
expect 1 'events that led to the failure of no-lost-acked-write' '^ +time +node/client +event' '^ +[0-9.]+s +n1 > steady +update key [0-9]+ := [0-9]+ -> ok$' "$told" 'FAIL +no-lost-acked-write$' -- \
    squall replay echo.yaml --seed 1
expect 0 '!events that led' -- squall replay tiny.yaml
expect 0 "$told" '!digest' -- squall trace echo.yaml --seed 1
expect 0 '^sequenceDiagram' 'participant p0 as n1' -- squall trace echo.yaml --seed 1 --to mermaid
expect 0 '^<svg .*xmlns' 'prefers-color-scheme' '^</svg>' -- squall trace echo.yaml --seed 1 --to svg
expect 3 'no check fails with seed 0x3' -- squall trace tiny.yaml --seed 3
expect 3 'that check does not fail with seed 0x1' -- squall trace echo.yaml --seed 1 --check sqlite.integrity
expect 0 "$told" -- squall trace echo.yaml --seed 1 --check no-lost-acked-write
expect 0 '^squall: no --seed given, so using seed 0x[0-9a-f]+$' "$told" -- squall trace echo.yaml
expect 0 '^ +1\.[0-9]+s +steady > n1 +request: ' '!^ +0\.' -- squall trace tiny.yaml --window 1s..1.1s
expect 0 '^\(\?<host>' '^n1 \{.*"steady":' -- squall trace tiny.yaml --window 1s..1.1s --to shiviz
expect 0 '!.' -- squall trace tiny.yaml --seed 1 --to perfetto -o tiny.json
holds 'a trace for Perfetto is JSON' python3 -c 'import json; json.load(open("tiny.json"))["traceEvents"][0]'
expect 1 'no-lost-acked-write' -- squall run echo.yaml --out told
expect 0 "$told" -- squall trace told --seed 1
expect 1 'digest matches the stored digest' "$told" -- squall replay told
expect 1 '<summary>Events before the failure of no-lost-acked-write, seed 0x' '^```mermaid$' 'kill: kill of n1' -- squall gate told --format markdown
expect 0 "$told" -- squall trace echo.yaml -o told
expect 2 'an output file or a results directory' -- squall trace told -o .
squall report told >/dev/null
expect 0 '<svg class="story"' 'Events leading to the failure of no-lost-acked-write' 'kill: kill of n1' -- cat told/report/index.html
# No audit reads the operations of this run again, and its story has them all the same.
expect 1 '✗ always +read-your-writes' -- squall run quorum-sessions --set system.options.readQuorum=1 \
    --set 'checks=[{always: {consistency: read-your-writes}}]' --set expect=null --seed 3 --out sessions
holds 'a story has the operations that show the violation' \
    [ "$(rows sessions/results.sqlite "SELECT count(*)>0 FROM story WHERE kind='operation'")" = 1 ]
expect 2 "not 'gif'" -- squall trace tiny.yaml --to gif
expect 2 'two times, as in 30s..35s' -- squall trace tiny.yaml --window 3s
expect 2 'ends before it begins' -- squall trace tiny.yaml --window 3s..2s
expect 5 "cannot write '/nonexistent/x'" -- squall trace echo.yaml --seed 1 -o /nonexistent/x

finish
