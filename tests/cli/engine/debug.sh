#!/bin/bash
# `squall shrink`, `pinpoint`, `diff`, `trace` and `replay --bisect`.
# shellcheck disable=SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

squall run -q tiny.yaml >"$log"
squall run -q echo.yaml >"$log"
line=$(squall run echo.yaml | sed -n 's/^ *\(squall replay .*\)/\1/p' | head -n 1)

# ---------------------------------------------------------------------------------------------- pinpoint
expect 0 '! <- ' -- squall pinpoint echo.yaml --seed 1 -n 5
snapshot inevitable
expect 2 @no-failure ' 0x1 ' -- squall pinpoint tiny.yaml --seed 1

# ---------------------------------------------------------------------------------------------- diff
expect 1 '^tiny.yaml, seed 2:$' -- squall diff tiny.yaml --seed 1 --seed 2
snapshot diff-seeds about '^[^ ]|^  \('
expect 0 'identical: [0-9]+ records' -- squall diff tiny.yaml tiny.yaml --seed 3
expect 0 -- squall replay tiny.yaml --seed 3 --record tiny.record
expect 0 'identical: [0-9]+ records' -- squall diff tiny.record tiny.yaml --seed 3
expect 0 -- squall replay tiny.yaml --seed 3 --set load.steady.workload.updateProportion=100% --record other.record
expect 1 'invoke +update key' 'invoke +read key' -- squall diff tiny.record other.record
event=$(sed -n 's/^[a-z].* \([0-9][0-9]*\); .*:$/\1/p' "$log")
expect 0 " $event  steady   invoke " -- squall replay tiny.yaml --seed 3 --trace text --until "$event"
expect 0 "! $event  steady   invoke " -- squall replay tiny.yaml --seed 3 --trace text --until $((event - 1))
# What another build has recorded is no run of this one: the words are those of the other side.
python3 -c 'import sys
data = bytearray(open("tiny.record", "rb").read())
data[-32 * 100 + 16] ^= 1
open("changed.record", "wb").write(data)'
expect 1 '^changed.record, seed 3:' ' node [0-9]+: [a-z]+ [0-9a-f]{16} ' -- squall diff tiny.record changed.record
expect 0 -- squall run -q tiny.yaml --out diff1
expect 0 -- squall diff diff1 out/tiny
snapshot diff-same-results
expect 0 -- squall run -q tiny.yaml --set load.steady.rate=51/s --out diff2
expect 1 '^diff2.*, seed ' -- squall diff diff1 diff2
expect 2 @missing-argument -- squall diff tiny.yaml --seed 1

# ---------------------------------------------------------------------------------------------- bisect
expect 0 'pass' -- squall replay tiny.yaml --seed 1 --bisect
expect 1 'FAIL +no-lost-acked-write' -- $line --bisect
sed 's/^system/sytem/' tiny.yaml >misspelt.yaml
expect 125 "^misspelt.yaml:4:1: error: .*'sytem'" -- squall replay --bisect misspelt.yaml
expect 125 '^gone.yaml: error: ' -- squall replay gone.yaml --bisect
expect 125 --an-option-to-come -- squall replay tiny.yaml --bisect --an-option-to-come
expect 125 -- squall replay tiny.yaml --bisect --set time.eventLimit=100

# ---------------------------------------------------------------------------------------------- what led to a failure
told='^ +1s +fault +kill: kill [a-z]+ n1'
expect 1 ' node/client ' '^ +[0-9.]+s +n1 > steady +update key [0-9]+ := [0-9]+ -> ok$' "$told" 'FAIL +no-lost-acked-write$' -- \
    squall replay echo.yaml --seed 1
snapshot story
expect 0 '! node/client ' ' [0-9a-f]{16}, ' -- squall replay tiny.yaml
expect 0 "$told" '! [0-9a-f]{16}, ' -- squall trace echo.yaml --seed 1
expect 0 '^sequenceDiagram' 'participant p0 as n1' -- squall trace echo.yaml --seed 1 --to mermaid
expect 0 '^<svg .*xmlns' 'prefers-color-scheme' '^</svg>' -- squall trace echo.yaml --seed 1 --to svg
expect 3 ' 0x3' -- squall trace tiny.yaml --seed 3
expect 3 ' 0x1' -- squall trace echo.yaml --seed 1 --check sqlite.integrity
expect 0 "$told" -- squall trace echo.yaml --seed 1 --check no-lost-acked-write
expect 0 @default-seed ' 0x[0-9a-f]+$' "$told" -- squall trace echo.yaml
expect 0 '^ +1\.[0-9]+s +steady > n1 +request: ' -- squall trace tiny.yaml --window 1s..1.1s
holds 'a window has no earlier events' test "$(grep -c '^ *0\.' "$log")" = 0
expect 0 '^\(\?<host>' '^n1 \{.*"steady":' -- squall trace tiny.yaml --window 1s..1.1s --to shiviz
expect 0 -- squall trace tiny.yaml --seed 1 --to perfetto -o tiny.json
holds 'a trace for a file is not printed' test "$(wc -c <"$log")" = 0
json tiny.json '.traceEvents | length > 0'
expect 1 'no-lost-acked-write' -- squall run echo.yaml --out told
expect 0 "$told" -- squall trace told --seed 1
expect_replay 1 .identical -- squall replay told
shows "$told"
expect 1 '<summary>.* no-lost-acked-write, .* 0x' '^```mermaid$' 'kill: kill [a-z]+ n1' -- squall gate told --format markdown
expect 0 "$told" -- squall trace echo.yaml -o told
expect 2 @missing-results -- squall trace told -o .
squall report told >/dev/null
expect 0 '<svg class="story"' 'kill: kill [a-z]+ n1' -- cat told/report/index.html
# No audit reads the operations of this run again, and its story has them all the same.
expect 1 '✗ always +read-your-writes' -- squall run quorum-sessions --set system.options.readQuorum=1 \
    --set 'checks=[{always: {consistency: read-your-writes}}]' --set expect=null --seed 3 --out sessions
stored sessions "SELECT count(*)>0 FROM story WHERE kind='operation'"
expect 2 @unknown-format "'gif'" -- squall trace tiny.yaml --to gif
expect 2 @invalid-value --window -- squall trace tiny.yaml --window 3s
expect 2 @reversed-range -- squall trace tiny.yaml --window 3s..2s
expect 5 @unwritable-file "'/nonexistent/x'" -- squall trace echo.yaml --seed 1 -o /nonexistent/x

finish
