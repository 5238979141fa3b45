#!/bin/bash
# Reuse of stored runs.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

scenario known.yaml <<'END'
time: {warmup: 0s, limit: 2s, window: 100ms}
system: {model: sqlite-single, nodes: 1}
load:
  steady: {rate: 50/s, workload: {recordCount: 20}}
client: {count: 4, deadline: 1s, timeout: 500ms}
checks:
  - always: {consistency: linearizable}
sweep: {load.steady.rate: [40/s, 60/s]}
seeds: 1..10
END
# sql STATEMENT: on the results of known.yaml; prints the first value.
sql()
{
    python3 -c 'import sqlite3, sys
db = sqlite3.connect("out/known/results.sqlite")
print(*[row[0] for row in db.execute(sys.argv[1])][:1])
db.commit()' "$1"
}
# runs COUNT SCENARIO [OPTION...]: the campaign passes, and simulates only COUNT runs.
runs()
{
    expect 0 '!@changed-build' -- "${squall:-squall}" run "$2.yaml" "${@:3}"
    simulated "$1" "out/$2"
}
runs 20 known
# What only describes or judges repeats nothing, and is shown as it is now.
printf 'description: other\nthresholds: {latency: "p(99) < 250ms"}\n' >>known.yaml
runs 0 known
snapshot reused grep -e --restart
sed -i 's/250ms/240ms/; s/60/60\/s, 80/' known.yaml
runs 10 known
shows '✓ latency'
digest=$(digest_of "$log")
expect 0 "${digest:-none}" -- squall run known.yaml --out anew
expect 0 '^3$' -- sql 'SELECT count(*) FROM v_cell'
expect 0 '"identical":true' -- squall replay --format json known.yaml --cell rate=60/s --seed 3
expect 0 'index.html' -- squall report known
expect 0 ' 3 [a-z]+: 30 ' -- cat out/known/report/index.html
# A limit on what was not stored needs other runs; once they are there, no limit needs others.
sed -i 's/^thresholds.*/thresholds: {"mcr{window:300ms}": "min > 0%"}/' known.yaml
runs 6 known --seed 1..2
sed -i 's/> 0%/> 1%/' known.yaml
runs 0 known --seed 1..2
sed -i '/^thresholds/d' known.yaml
runs 0 known
# A fault, an option or the engine's number decides runs.
runs 6 known --seed 1..2 --set system.options.synchronous=off
sql 'UPDATE cell_identity SET engine=engine+1' >/dev/null
runs 30 known
# Another build repeats some of the runs; one other digest, and all are made anew.
cp "$squall_path" rebuilt
printf 'x' >>rebuilt
squall=./rebuilt runs 0 known
expect 0 '"identical":true' -- squall replay --format json known.yaml --seed 3
expect_outcome 3 '.missing == 30' -- squall run known.yaml --time-budget 1ms
squall=./rebuilt runs 0 known
sql 'UPDATE run SET trace_hash="00000000deadbeef"' >/dev/null
expect_outcome 0 'is({identical: false, nondeterministic: false})' '.stored.digest == "00000000deadbeef"' -- \
    squall replay known.yaml --seed 3
expect 4 @unknown-cause -- ./rebuilt replay known.yaml --seed 3
expect 0 @changed-build "'known'.* 00000000deadbeef" -- squall run known.yaml
simulated 30 out/known
runs 0 known
# Runs without identities, as commit 12339da has written them, stay by themselves.
rm -r out/known
squall run known.yaml --seed 1..5 >"$log" 2>&1
sql 'DROP TABLE cell_identity' >/dev/null
sql 'DROP TABLE shard_plan' >/dev/null
sql 'UPDATE build SET version="0.1.0 (build 413c60ba888b7280)"' >/dev/null
sql 'PRAGMA user_version=1' >/dev/null
expect 0 '"identical":true' -- squall replay --format json known.yaml --seed 3
expect 0 'report/index.html' -- squall report known
runs 30 known
expect 0 '^6$' -- sql 'SELECT count(*) FROM v_cell'
# A rebuilt plug-in, or a library that it brings with it, is other code.
sed 's/known/built/; s/sqlite-single/.\/built.so/' known.yaml >built.yaml
sed 's/= operation.value;/= kept(operation.value);/; s/^#define KEYS.*/&\nuint64_t kept(uint64_t value);/' \
    "$root/models/example/echo.c" >built.c
build()
{
    echo "unsigned long kept(unsigned long value) { return $1; }" >kept.c
    plugin -o libkept.so kept.c
    plugin -o built.so built.c -L. -lkept -Wl,-rpath,"$work"
}
build value
runs 30 built
runs 0 built
build 'value / 2'
expect_outcome 1 'any(.differences[]; .kind == "code")' -- squall replay built.yaml
expect 1 '✗ always +linearizable' -- squall run built.yaml
simulated 30 out/built
expect 1 '"identical":true' -- squall replay --format json built.yaml
build value
runs 0 built

finish
