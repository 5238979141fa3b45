#!/bin/bash
# Reuse of stored runs.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# ---------------------------------------------------------------------------------------------- number of the engine
# Stands in for squall: the digest of a case is its seed, or what `changed` says.
mkdir -p engine/tests/golden engine/sim/core
cp "$root/tests/golden/golden.sh" "$root"/tests/golden/program* engine/tests/golden
cp "$root/tests/lib.sh" engine/tests
printf '#define ENGINE_NUMBER 1\n' >engine/sim/core/engine.h
printf '# cases\na.yaml 1 4s 000000000000000a\nb.yaml 2 4s 000000000000000b\n' >engine/tests/golden/digests.txt
cat >engine/fake <<'END'
#!/bin/sh
case $2 in a.yaml) echo "  digest ${changed:-000000000000000a}, 1 events" ;; *) echo "  digest 000000000000000b, 1 events" ;; esac
END
chmod +x engine/fake
golden="engine/tests/golden/golden.sh"
fake=$work/engine/fake
expect 1 'use `make golden`' -- $golden check "$fake"
expect 0 'no digest has changed, the engine keeps number 1' -- $golden record "$fake"
expect 0 '6 passed, 0 failed' -- $golden check "$fake"
expect 0 'the engine has number 2' -- env changed=00000000000000aa $golden record "$fake"
expect 0 '6 passed, 0 failed' -- env changed=00000000000000aa $golden check "$fake"
printf 'c.yaml 3 4s 000000000000000b\n' >>engine/tests/golden/digests.txt
expect 1 'number of the engine' -- env changed=00000000000000aa $golden check "$fake"
expect 0 'the engine keeps number 2' -- env changed=00000000000000aa $golden record "$fake"
expect 0 '8 passed, 0 failed' -- env changed=00000000000000aa $golden check "$fake"
sed -i 's/NUMBER 2/NUMBER 3/' engine/sim/core/engine.h
expect 1 'number of the engine' -- env changed=00000000000000aa $golden check "$fake"
sed -i "s/^# engine 2 \\(.*\\)/&\n# engine 3 \\1/" engine/tests/golden/digests.txt
expect 1 'digests of its own' -- env changed=00000000000000aa $golden check "$fake"

# ---------------------------------------------------------------------------------------------- known by what decides it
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
expect 0 '2 configurations × 10 seeds' '!were reused' -- squall run known.yaml
# What only describes or judges repeats nothing, and is shown as it is now.
printf 'description: other\nthresholds: {latency: "p(99) < 250ms"}\n' >>known.yaml
expect 0 '20 of the runs were reused' -- squall run known.yaml
sed -i 's/250ms/240ms/; s/60/60\/s, 80/' known.yaml
expect 0 '3 configurations × 10 seeds' '20 of the runs were reused' '✓ latency' -- squall run known.yaml
digest=$(digest_of "$log")
expect 0 "digest $digest" -- squall run known.yaml --out anew
expect 0 '^3$' -- sql 'SELECT count(*) FROM v_cell'
expect 0 'digest matches the stored digest' -- squall replay known.yaml --cell rate=60/s --seed 3
expect 0 'index.html' -- squall report known
expect 0 'in 3 configurations: 30 runs' -- cat out/known/report/index.html
# A limit on what was not stored needs other runs; once they are there, no limit needs others.
sed -i 's/^thresholds.*/thresholds: {"mcr{window:300ms}": "min > 0%"}/' known.yaml
expect 0 '!were reused' -- squall run known.yaml --seed 1..2
sed -i 's/> 0%/> 1%/' known.yaml
expect 0 '6 of the runs were reused' -- squall run known.yaml --seed 1..2
sed -i '/^thresholds/d' known.yaml
expect 0 '30 of the runs were reused' -- squall run known.yaml
# A fault, an option or the engine's number decides runs.
expect 0 '!were reused' -- squall run known.yaml --seed 1..2 --set system.options.synchronous=off
sql 'UPDATE cell_identity SET engine=engine+1' >/dev/null
expect 0 '!were reused' -- squall run known.yaml
# Another build repeats some of the runs; one other digest, and all are made anew.
cp "$squall_path" rebuilt
printf 'x' >>rebuilt
expect 0 '30 of the runs were reused' '!another build' -- ./rebuilt run known.yaml
expect 0 'digest matches the stored digest' -- squall replay known.yaml --seed 3
expect 3 '30 runs were not done' -- squall run known.yaml --time-budget 1ms
expect 0 '30 of the runs were reused' -- ./rebuilt run known.yaml
sql 'UPDATE run SET trace_hash="00000000deadbeef"' >/dev/null
expect 0 'has the digest 00000000deadbeef' '!NONDETERMINISM' -- squall replay known.yaml --seed 3
expect 4 'NONDETERMINISM' -- ./rebuilt replay known.yaml --seed 3
expect 0 "the results of 'known' are from another build" 'had the digest 00000000deadbeef' '!were reused' -- squall run known.yaml
expect 0 '30 of the runs were reused' '!another build' -- squall run known.yaml
# Results from before there were identities, as commit 12339da has written them. Runs were judged in another way then, and
# stay by themselves; what a fleet of machines comes to was not.
rm -r out/known
aged()
{
    sql 'DROP TABLE cell_identity' >/dev/null
    sql 'DROP TABLE shard_plan' >/dev/null
    sql 'UPDATE build SET version="0.1.0 (build 413c60ba888b7280)"' >/dev/null
}
fleet='availability={life: {mean: 99h}, repair: {mean: 1h}, estimator: crude}'
squall run known.yaml --seed 1..5 >"$log" 2>&1
aged
expect 0 'digest matches the stored digest' -- squall replay known.yaml --seed 3
expect 0 'report/index.html' -- squall report known
expect 0 '!were reused' -- squall run known.yaml
expect 0 '^6$' -- sql 'SELECT count(*) FROM v_cell'
rm -r out/known
squall run known.yaml --seed 1..5 --set "$fleet" --set 'checks=[]' >"$log" 2>&1
aged
expect 0 '5 of the runs were reused' -- squall run known.yaml --set "$fleet" --set 'checks=[]'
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
expect 0 '!were reused' -- squall run built.yaml
expect 0 '30 of the runs were reused' -- squall run built.yaml
build 'value / 2'
expect 1 'the code under test has changed' -- squall replay built.yaml
expect 1 '!were reused' '✗ always +linearizable' -- squall run built.yaml
expect 1 'digest matches the stored digest' -- squall replay built.yaml
build value
expect 0 '30 of the runs were reused' -- squall run built.yaml

finish
