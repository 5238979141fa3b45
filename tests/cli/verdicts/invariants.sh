#!/bin/bash
# SQL invariants and checker plugins.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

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
expect_outcome 1 '[.checks[] | [.name, .fail]] == [["sql", 0], ["few", 2], ["sound", 0]]' 'check("sql").observations == 40' \
    'claim("few").message | test("^n1 .* 1?[0-9.]+m?s: SELECT count\\(\\*\\) FROM kv .* [6-9], .* 5$")' -- squall run sql.yaml
expect 0 ': few' ': stopped' -- squall replay sql.yaml --seed 1 --stop-before-failure
digest=$(rows out/sql/results.sqlite 'SELECT trace_hash FROM run ORDER BY seed')
# A plug-in is found from another folder, as the results know where they were made.
mkdir -p elsewhere project
cp mine.so echo.yaml project
(
    cd project || exit
    squall run -q echo.yaml --seed 1..3 >/dev/null
)
cd elsewhere || exit 2
expect_replay 1 .identical -- squall replay ../project/out/echo
cd .. || exit 2
expect_replay 0 .identical -- squall replay sql.yaml --seed 1 --out nowhere --expect-hash "$digest" \
    --set 'checks=[{always: {invariant: sqlite.integrity}}]'
# asked STATUS STATEMENT PATTERN...
asked()
{
    expect "$1" "${@:3}" -- squall run sql.yaml --set "checks=[{always: {sql: \"$2\"}}]" --out asked
}
asked 2 'DELETE FROM kv' @invalid-sql 'error: .*SELECT'
asked 2 'SELECT key FORM kv WHERE 1' @invalid-sql 'near "kv": syntax error'
asked 2 'SELECT 1; SELECT 2' @invalid-sql
snapshot two-statements grep -m 1 error
asked 3 'SELECT * FROM kvs' ': kvs; .*: kv, '
expect 3 '\? always +sql ' 'n1 .* SQLite ' -- squall run echo.yaml --out asked-echo --set system.faultModel.mayLoseWrites=true \
    --set 'checks=[{always: {sql: SELECT 1}}]'
expect 2 'error: near "kv": syntax error' -- squall check sql.yaml \
    --set 'checks=[{always: {sql: SELECT key FORM kv}}]'

plugin -o late.so "$root/models/example/late.c"
# checked STATUS PLUGIN PATTERN...
checked()
{
    expect "$1" "${@:3}" -- squall run sql.yaml --set "checks=[{always: {plugin: $2}}]" --out checked
}
checked 0 './late.so, options: 250' '✓ always +late .*\([12][0-9]+ '
checked 0 './late.so, options: 250'
simulated 0 checked
checked 1 './late.so, options: 1' 'late: the response for key [0-9]+ took [0-9]+ ms'
checked 2 ./late.so @invalid-plugin 'late.so.: specify the maximum latency in milliseconds'
checked 2 ./mine.so @invalid-plugin 'mine.so.* squall_checker_v1'
checked 2 ./gone.so @invalid-plugin "gone.so'"
expect 2 "'./late.so'.* --no-plugins" -- squall check sql.yaml --no-plugins \
    --set 'checks=[{always: {plugin: ./late.so, options: 9}}]'
expect_replay 0 .identical -- squall replay sql.yaml --seed 1 --out nowhere --expect-hash "$digest" \
    --set 'checks=[{always: {plugin: ./late.so, options: 250}}]'
# With other bytes it judges anew.
plugin -O0 -o late.so "$root/models/example/late.c"
checked 0 './late.so, options: 250'
simulated 2 checked
sed 's/late->judge->compare.*/*(volatile int *)8 = 0;/' "$root/models/example/late.c" >dies.c
plugin -o dies.so dies.c
checked 1 './dies.so, options: 250' 'crash:dies: .* SIGSEGV: on_complete .* dies.so'

finish
