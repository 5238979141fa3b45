#!/bin/bash
# `squall replay`, `squall history` and `squall check-history`.
# shellcheck disable=SC2086
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

broken_plugin
squall run -q tiny.yaml >"$log"
squall run -q echo.yaml >"$log"
squall run -q thresholds.yaml >"$log"

# ---------------------------------------------------------------------------------------------- replay
squall replay tiny.yaml --seed 2 --out nowhere >"$log" 2>&1
digest=$(sed -n 's/^  digest \([0-9a-f]*\),.*/\1/p' "$log")
expect 0 'tiny .*0x0000000000000002: pass' '"identical":true' -- squall replay --format json tiny.yaml --seed 2
expect_outcome 0 "is({expected_digest: \"$digest\", digest: \"$digest\", stored: null})" -- \
    squall replay tiny --seed 0x2 --out nowhere --expect-hash "$digest"
snapshot expected-digest no_numbers
expect_outcome 4 'is({expected_digest: "0123456789abcdef", identical: false, nondeterministic: false})' -- \
    squall replay tiny.yaml --seed 2 --expect-hash 0123456789abcdef
snapshot other-digest no_numbers
expect 2 @invalid-value "--expect-hash.*'12'" -- squall replay tiny.yaml --expect-hash 12
# What is written goes before what ran. A scenario begins with its first seed.
cp -r out/tiny tiny
sed 's/^seeds:.*/seeds: 5..9/' tiny.yaml >late-seeds.yaml
expect 0 ' 0x0000000000000005: pass' -- squall replay late-seeds.yaml --out nowhere
expect 0 ' 0x0000000000000002: pass' -- squall replay tiny --seed 2 --set time.window=200ms --out nowhere
sqlite3 tiny/results.sqlite 'DROP TABLE outcome_cell; DROP TABLE claim; DROP TABLE outcome; PRAGMA user_version=2'
expect 0 '"identical":true' -- squall replay --format json tiny/results.sqlite --seed 2
rm -r tiny
# Thresholds of the cells that were not picked stay in what is stored.
squall run "$root/scenarios/talk/distant-datacenter-latency.yaml" --set labels.way=direct --seed 1 --out one-way >/dev/null 2>&1
expect 0 '"identical":true' -- squall replay --format json one-way
expect 0 '✓.* med < 8ms' '!@unknown-configuration' -- squall gate one-way
cp -r out/tiny changed
python3 -c 'import sqlite3
db = sqlite3.connect("changed/results.sqlite")
db.execute("UPDATE run SET trace_hash=?", ("00000000deadbeef",))
db.commit()'
expect_outcome 4 '.cause == "unknown"' '.stored.digest == "00000000deadbeef"' -- squall replay tiny.yaml --seed 2 --out changed
snapshot unknown-cause no_numbers
expect 0 'stopped$' ' 0\.9[0-9]+s ' -- squall replay tiny.yaml --until 1s
expect 0 'stopped' ', 100 ' -- squall replay tiny.yaml --until 100
at=$(squall replay tiny.yaml --trace text | awk '$4 == "attempt" { print $1; exit }')
expect 0 ' attempt ' '!timeout' -- squall replay tiny.yaml --trace text --until "${at}s"
expect 4 0123456789abcdef -- squall replay tiny.yaml --until 100 --expect-hash 0123456789abcdef
expect 0 'n1 +life +boot' 'steady +send' 'digest' -- squall replay tiny.yaml --until 500ms --trace text
expect 0 '^   1\.[0-9]+ ' '!^   0\.' -- squall replay tiny.yaml --trace text --from 1s
expect 0 '!n1 ' -- squall replay tiny.yaml --trace none
expect 2 @unknown-value "'xml'" -- squall replay tiny.yaml --trace xml
expect 0 ': no-lost-acked-write' 'n1 +(deliver|send|cpu)' 'stopped' -- \
    squall replay echo.yaml --seed 1 --stop-before-failure
shows ' complete '
snapshot before-failure
expect 0 ': no-lost-acked-write' 'stopped' -- \
    squall replay echo.yaml --seed 1 --stop-before-failure=no-lost-acked-write
expect 0 ': pass$' -- squall replay tiny.yaml --stop-before-failure
snapshot no-failure no_numbers
expect 0 ': pass$' -- squall replay tiny.yaml --stop-before-failure=linearizable
snapshot check-passes no_numbers
expect 0 ': pass$' "'linear'" -- squall replay tiny.yaml --stop-before-failure=linear
expect 0 -- squall replay tiny.yaml --gdb
snapshot nothing-to-debug
expect 5 @missing-tool 'apt-get install gdb' -- env PATH="$work/bin" squall replay echo.yaml --gdb
if gdb -q -batch -ex run --args true 2>&1 | grep -q 'exited normally'; then
    expect 0 '^n1 .* 1\.[0-9]*s, .*: send .*steady: response: ok' '^#[0-9]+ .* request ' -- \
        sh -c 'echo backtrace | squall replay echo.yaml --seed 1 --gdb'
    expect 0 '^n1 .* 5[0-9]*ns, ' 'backtrace  ' -- \
        squall replay echo.yaml --seed 1 --gdb --until 500ms </dev/null
    expect 0 'received signal SIGSEGV' '^#0 .* request ' -- squall replay broken.yaml --seed 2 --gdb </dev/null
    expect 0 '^n1 .*: log broken.never ' 'request' -- \
        squall replay broken.yaml --seed 2 --gdb --set system.options.how=always </dev/null
else
    skip 'replay --gdb' 'the host cannot run programs under gdb'
fi
# what code prints says when and where; in a campaign nobody reads it
plugin -o prints.so "$root/tests/plugins/prints.c"
plugin -o checked.so -O2 -D_FORTIFY_SOURCE=2 "$root/tests/plugins/prints.c"
sed 's/mine.so, nodes: 1/prints.so, nodes: 2/; s/no-lost-acked-write/model.always/' echo.yaml >prints.yaml
for set in '' '--set system.model=./checked.so'; do
    expect 0 '^   0.000000000  n1       printf of n1$' '^   0.001000000  n2       half a line$' '  n1       puts$' \
        '  n1       c$' '  n1       write$' '  n1       perror: No such file or directory$' '  n[12]       unended$' \
        '!  log$' -- squall replay prints.yaml $set
done
digest=$(sed -n 's/^  digest \([0-9a-f]*\),.*/\1/p' "$log")
expect 0 '  n2       puts$' '  n2       log$' '!  n1  ' -- \
    squall replay prints.yaml --log node=n2,n3 --expect-hash "$digest"
expect 0 ' [0-9]+  n1       log      puts$' '!^   0.001000000  n1 ' -- squall replay prints.yaml --trace text # not squall's wording
expect 2 @missing-prerequisite '--no-syscalls.*--log' -- squall replay prints.yaml --no-syscalls
cat >greets.c <<'END'
#include <unistd.h>
int main(void) { if (write(1, "hello (again)\n", 14) == 14) for (;;) pause(); }
END
cc -o greets greets.c
cat >greets.yaml <<'END'
squall: 2
name: greets
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options: {command: [./greets], protocol: none}
load: {all: {rate: 1/s}}
END
expect 0 'n1 +hello \(again\)$' 'n1 +write\(1, ' -- squall replay greets.yaml --set 'accept=[untested-load]' --allow-processes --log all
expect 0 'n1 +hello \(again\)$' '!\) = ' -- squall replay greets.yaml --set 'accept=[untested-load]' --allow-processes --log all --no-syscalls
expect 2 @invalid-value "--log.*'n1'" -- squall replay prints.yaml --log n1
expect 0 '!puts|printf|unended' -- squall run prints.yaml
expect 0 @default-configuration "'rate=40/s'" '!: pass' 'CROSSED latency' -- squall replay thresholds.yaml
expect 1 -- squall replay thresholds.yaml --bisect
expect 0 ': pass' -- squall replay thresholds.yaml --bisect --set 'thresholds={latency: ["p(50) < 400ms"]}'
expect 0 '"identical":true' -- squall replay --format json thresholds.yaml --cell rate=60/s
expect 4 'CROSSED latency' '!RECUR' -- squall replay thresholds.yaml --seed 1 --cell rate=40/s --expect-hash 0123456789abcdef
expect 2 @unknown-configuration "'rate=1/s'" 'rate=40/s' -- squall replay thresholds.yaml --cell rate=1/s

# ---------------------------------------------------------------------------------------------- histories
expect 0 '^\{:type :invoke, :f :(read|write), :value \[[0-9]+ ' ' --model register$' -- \
    squall history tiny --seed 2
expect 0 '^\{"type":"ok","f":"txn","value":\[\["r",[0-9]+,[0-9]+\]\],"process":' -- \
    squall history tiny.yaml --seed 0x2 --to json --model rw-register
expect 0 ':f :write, :value [0-9]+, ' '!:value \[' -- squall history out/tiny --seed 2 --key 4
expect 0 '^squall: [1-9][0-9]* ' '!:type' -- squall history tiny --seed 2 -o tiny.edn
expect 0 ':type :ok' -- squall history thresholds --seed 1
expect 0 '!@default-configuration' ':type :ok' -- squall history thresholds --seed 1 --cell rate=60/s
expect 0 ':type :ok' -- squall history echo --seed 1
expect 2 @no-match out/tiny/results.sqlite -- squall history tiny --seed 9
expect 2 @no-match -- squall history thresholds --seed 1 --cell rate=1/s
expect 2 @no-match "'x'" -- squall history tiny --seed 2 --key x
expect 2 @unsupported-workload ' queue ' -- squall history tiny --seed 2 --model queue
expect 0 @default-seed ' 0x[0-9a-f]+$' ':type :ok' -- squall history tiny
expect 2 --no-plugins -- squall history echo --seed 1 --no-plugins
expect 4 @different-digest 00000000deadbeef '!:type' -- squall history changed --seed 2
expect 5 @unwritable-file "'nowhere/x'" -- squall history tiny --seed 2 -o nowhere/x

# What goes out comes back to the same verdict, in every form.
for way in 'edn register' 'json register' 'edn rw-register' 'json rw-register'; do
    set -- $way
    squall history tiny --seed 2 --to "$1" --model "$2" >told-history 2>/dev/null
    expect 0 '"compared":[1-9]' -- squall check-history --format json told-history --model "$2"
    squall history echo --seed 1 --to "$1" --model "$2" >lost 2>/dev/null
    expect 1 '^FAIL \(exit 1\)' -- squall check-history lost --model "$2"
done

# Whatever a workload asks for, Jepsen's word for it is found, or it is said that there is none.
for type in queue:queue list-append:list-append rw-register:rw-register compare-and-set:cas-register bank:bank log:log \
    unique-ids:unique-ids; do
    sed "s/name: tiny/name: steps-${type%:*}/; s/recordCount: 20/type: ${type%:*}/" tiny.yaml >steps.yaml
    squall run steps.yaml >/dev/null
    expect 0 " --model ${type#*:}\$" -- squall history "steps-${type%:*}" --seed 1 -o steps.edn
    expect 0 '"compared":[1-9]' -- squall check-history --format json steps.edn --model "${type#*:}"
done
sed 's/name: tiny/name: scans/; s/recordCount: 20/recordCount: 20, scanProportion: 50%/' tiny.yaml >steps.yaml
squall run steps.yaml >/dev/null
expect 0 ' --model rw-register$' -- squall history scans --seed 1 -o steps.edn
# Another's bank: account 0 had everything at first.
cat >bank.edn <<'END'
{:process 0, :type :invoke, :f :transfer, :value {:from 0, :to 1, :amount 5}}
{:process 0, :type :ok, :f :transfer, :value {:from 0, :to 1, :amount 5}}
{:process 1, :type :invoke, :f :read}
{:process 1, :type :ok, :f :read, :value {0 95, 1 5}}
END
expect 0 'elements: 1 ' -- squall check-history bank.edn -m bank -c elements --initial '{0 100}'
expect 0 'linearizable: 1 ' -- squall check-history bank.edn -m bank --initial '{0 100}'
expect 1 'wrong-total' ' 100\b.* 90\b' -- \
    squall check-history bank.edn -m bank -c elements --initial '{0 90}'
snapshot wrong-total
expect 2 '\{ACCOUNT BALANCE' -- squall check-history bank.edn -m bank --initial 100

# Histories of others.
cat >cas.edn <<'END'
; a comment
({:type :invoke, :f :write, :value 0, :process 0}
 {:type :ok, :f :write, :value 0, :process 0} #_{:not "read"}
 #jepsen.history.Op{:type :invoke, :f :cas, :value [0 2], :process 0}
 {:type :info, :f :start, :process :nemesis}
 {:type :info, :f :cas, :process 0, :error :timeout}
 {:type :invoke, :f :read, :process 1}
 {:type :ok, :f :read, :value 2, :process 1})
END
expect 0 'cas-register, 3 [^0-9]*2 [^0-9]*0 [^0-9]*1 [^0-9]*1 ' 'linearizable: [1-9]' -- \
    squall check-history cas.edn --model cas-register
snapshot valid-history
sed 's/:value 2, :process 1/:value 3, :process 1/' cas.edn | iconv -t UTF-16 >other.edn
expect 1 'linearizable' '#5 \(client 1\): read -> 3' -- squall check-history other.edn -m cas-register
snapshot invalid-history
expect 1 '^\{"exit":1,.*"verdict":"violated".*"involved":\[' -- \
    squall check-history other.edn -m cas-register --format json
echo '{"process":0,"type":"invoke","f":"read"}' >unknown.json
expect 3 'linearizable: 0 ' '^UNKNOWN \(exit 3\)' -- squall check-history unknown.json -m register
echo '{"process":0,"type":"ok","f":"read","value":0}' >>unknown.json
expect 0 -- squall check-history unknown.json -m register --initial 0
expect 1 -- squall check-history unknown.json -m register --initial '"x"'
cat >skew.json <<'END'
[{"process":0,"type":"invoke","value":[["r","x",null],["append","y",1]]},
 {"process":1,"type":"invoke","value":[["r","y",null],["append","x",1]]},
 {"process":0,"type":"ok","value":[["r","x",[]],["append","y",1]]},
 {"process":1,"type":"ok","value":[["r","y",[]],["append","x",1]]},
 {"process":1,"type":"invoke","value":[["r","x",null],["r","y",null]]},
 {"process":1,"type":"ok","value":[["r","x",[1]],["r","y",[1]]]}]
END
expect 1 'strict-serializable' 'G2-item' -- squall check-history - -m list-append <skew.json
expect 0 'snapshot-isolation' -- squall check-history skew.json -m list-append -c snapshot-isolation
# Weaker promises: x was there before y, which client 1 has seen.
for step in '0 write x 1' '0 write y 1' '1 read y 1' '1 read x null'; do
    set -- $step
    printf '{"process":%s,"type":"invoke","f":"%s","value":["%s",%s]}\n' "$1" "$2" "$3" "$4"
    printf '{"process":%s,"type":"ok","f":"%s","value":["%s",%s]}\n' "$1" "$2" "$3" "$4"
done >causal.json
for promise in causal causal-convergence causal-memory pram sequential; do
    expect 1 "✗ $promise" '#6 .*#0 .* 1 .*"x"' -- \
        squall check-history causal.json -m register -c "$promise"
done
expect 3 'monotonic-writes: 0 ' -- squall check-history causal.json -m register -c monotonic-writes
expect 2 @conflicting-options 'elements.* register$' -- squall check-history causal.json -m register -c elements
cat >set.edn <<'END'
{:process 0, :type :invoke, :f :add, :value 5}
{:process 0, :type :ok, :f :add, :value 5}
{:process 1, :type :invoke, :f :read}
{:process 1, :type :ok, :f :read, :value []}
END
expect 1 '^  lost$' '#0 .* 5; #2 ' -- squall check-history set.edn -m set -c elements
snapshot lost-element
expect 0 'sequential: [1-9]' -- squall check-history set.edn -m set -c sequential
expect 3 'read-your-writes: 0 ' -- squall check-history set.edn -m set -c read-your-writes
sed 's/process 1/process 0/' set.edn >own.edn
expect 1 '#2 .*#0 .* 5' -- squall check-history own.edn -m set -c read-your-writes
# What no other judge knows is decided if it is linearizable.
sed 's/ 95, 1 5}/ 95, 1 4}/' bank.edn >lossy.edn
expect 0 'snapshot-isolation: 1 ' -- \
    squall check-history bank.edn -m bank -c snapshot-isolation --initial '{0 100}'
expect 3 '\? snapshot-isolation' -- \
    squall check-history lossy.edn -m bank -c snapshot-isolation --initial '{0 100}'
snapshot undecided-history
# unreadable FILE PATTERN...
unreadable()
{
    expect 2 "${@:2}" '^1 ' -- squall check-history "$1" --model cas-register
}
head -n 4 cas.edn | tr -d ')' >cut.edn
unreadable cut.edn @invalid-history '^cut.edn:5:1: error: '
snapshot unclosed-list
sed 's/\[0 2\]/[0 2/' cas.edn >bad.edn
unreadable bad.edn @invalid-history "^bad.edn:4:68: error: .*'}'.*']'"
sed 's/:f :cas/:f :swap/' cas.edn >bad.edn
unreadable bad.edn @invalid-history '^bad.edn:4:39: error: :swap .*cas-register.* read, write, cas'
unreadable none.edn @unreadable-file '^none.edn: error: '
unreadable out/tiny/results.sqlite @not-text
expect 2 @unknown-model=register -- squall check-history cas.edn -m regster
expect 2 @missing-argument --model -- squall check-history cas.edn

finish
