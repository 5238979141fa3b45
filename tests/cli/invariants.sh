#!/bin/bash
# SQL invariants and checker plugins.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

scenario sql.yaml <<'END'
time: {warmup: 0s, limit: 2s, window: 100ms}
system: {model: sqlite-single, nodes: 1}
load:
  steady: {rate: 50/s, workload: {recordCount: 20}}
faults:
  - {name: crash, kind: NodeChaos, action: kill, at: 1s, duration: 100ms}
checks:
  - always: {sql: SELECT key FROM kv WHERE value < 0, every: 100ms, afterRestart: true}
  - always: {name: few, sql: SELECT count(*) FROM kv, atMost: 5, every: 100ms}
  - always: {name: sound, sql: PRAGMA integrity_check, equals: ok}
seeds: 1..2
END
expect 1 '✓ always +sql \.+ .*\(40 observations checked' '✗ always +few ' '✓ always +sound ' \
    'few: n1 at 1?[0-9.]+m?s: SELECT count\(\*\) FROM kv returned [6-9], expected at most 5' -- squall run sql.yaml
expect 0 'first violation: few' 'stopped' -- squall replay sql.yaml --seed 1 --stop-before-failure
digest=$(squall replay sql.yaml --seed 1 2>&1 | sed -n 's/^  digest \([0-9a-f]*\),.*/\1/p')
# A plug-in is found from another folder, as the results know where they were made.
mkdir -p elsewhere project
cp mine.so echo.yaml project
(
    cd project || exit
    squall run -q echo.yaml --seed 1..3 >/dev/null
)
cd elsewhere || exit 2
expect 1 'digest matches the stored digest' -- squall replay ../project/out/echo
cd .. || exit 2
expect 0 'digest matches the expected digest' -- squall replay sql.yaml --seed 1 --out nowhere --expect-hash "$digest" \
    --set 'checks=[{always: {invariant: sqlite.integrity}}]'
# asked STATUS PATTERN STATEMENT
asked()
{
    expect "$1" "$2" -- squall run sql.yaml --set "checks=[{always: {sql: \"$3\"}}]" --out asked
}
asked 2 'sql.yaml.*|--set.* error: the statement must be a SELECT' 'DELETE FROM kv'
asked 2 'near "kv": syntax error' 'SELECT key FORM kv WHERE 1'
asked 2 'only one statement is allowed' 'SELECT 1; SELECT 2'
asked 3 'failed: no such table: kvs; available: kv, ' 'SELECT * FROM kvs'
expect 3 'n1 cannot be queried: no SQLite database was found' -- squall run echo.yaml --out asked-echo \
    --set 'checks=[{always: {sql: SELECT 1}}]'
expect 2 'error: near "kv": syntax error' -- squall check sql.yaml \
    --set 'checks=[{always: {sql: SELECT key FORM kv}}]'

plugin -o late.so "$root/models/example/late.c"
# checked STATUS PATTERN PLUGIN
checked()
{
    expect "$1" "$2" -- squall run sql.yaml --set "checks=[{always: {plugin: $3}}]" --out checked
}
checked 0 '✓ always +late \.+ passed in 2 of 2 runs? \(1[0-9]+ observations checked' './late.so, options: 250'
checked 0 '2 of the runs were reused' './late.so, options: 250'
checked 1 'late: the response for key [0-9]+ took [0-9]+ ms' './late.so, options: 1'
checked 2 'late.so.: specify the maximum latency in milliseconds' './late.so'
checked 2 'mine.so. does not export squall_checker_v1' './mine.so'
checked 2 "cannot read plugin '.*gone.so'" './gone.so'
expect 2 "the plugin './late.so' was not loaded" -- squall check sql.yaml --no-plugins \
    --set 'checks=[{always: {plugin: ./late.so, options: 9}}]'
expect 0 'digest matches the expected digest' -- squall replay sql.yaml --seed 1 --out nowhere --expect-hash "$digest" \
    --set 'checks=[{always: {plugin: ./late.so, options: 250}}]'
# With other bytes it judges anew.
plugin -O0 -o late.so "$root/models/example/late.c"
checked 0 '!were reused' './late.so, options: 250'
sed 's/late->judge->compare.*/*(volatile int *)8 = 0;/' "$root/models/example/late.c" >dies.c
plugin -o dies.so dies.c
checked 1 'crash:dies: the checker died of SIGSEGV: on_complete in dies.so' './dies.so, options: 250'

finish
