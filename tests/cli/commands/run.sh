#!/bin/bash
# `squall run`, output formats and baselines.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

broken_plugin
# Whether a request arrives before the node has booted depends on SQLite's version.
without_figures()
{
    grep -v connection-refused | no_numbers
}

# ---------------------------------------------------------------------------------------------- run
expect_outcome 0 'is({scenario: "tiny", runs: 4, result: "PASS"})' 'claim("linearizable").result == "PASS"' -- squall run tiny.yaml
shows '^tiny  .*sqlite-single .*sqlite [0-9.]+ ' 'out/tiny/results.sqlite .* [0-9a-f]{16} ' '^PASS \(exit 0\)$'
snapshot passed without_figures
cp "$json" first.json
expect 0 ' 4 .*--restart' -- squall run tiny --format json=second.json
simulated 0 out/tiny
holds 'a second call reports the same' cmp first.json second.json
expect 0 '!--restart' -- squall run tiny --restart
simulated 4 out/tiny
expect_outcome 0 '.runs == 6' -- squall run tiny --seed 1..6
simulated 2 out/tiny
expect 0 -- squall run tiny --seed 3@10 --out o1
simulated 3 o1
expect 0 -- squall run tiny --seed 0x2a,7,9 --out o2
simulated 3 o2
expect 0 -- squall run tiny -s 18446744073709551615 --out o3
simulated 1 o3
expect 0 -- squall run tiny --quick --seed 1..500 --out o4
simulated 10 o4
expect 0 '^tiny: PASS \(exit 0\)$' '!linearizable' '!results.sqlite' -- squall run tiny -q --out o4 --seed 1
expect 0 'ok   always' '!✓' -- env LC_ALL=C squall run tiny --out o4 --details
sed 's/name: tiny/name: second/' tiny.yaml >second.yaml
expect 0 '^2 [^0-9]+ 2 .*: PASS \(exit 0\)' -- squall run tiny.yaml second.yaml -q
# expect.library: only another version of the same library skips a scenario.
expect 0 '^second: skipped: .*sqlite \.\.2 or sqlite 9.*sqlite 3' '^1 [^0-9]+ 2 [^0-9]+ 1 ' -- \
    sh -c "echo 'expect: {library: [sqlite ..2, sqlite 9]}' | cat second.yaml - >old.yaml && squall run tiny.yaml old.yaml -q"
snapshot skipped no_numbers
expect_outcome 0 'is({runs: 0, skipped: true})' -- squall run old.yaml
expect 0 '^second: PASS' '!skipped' -- squall run old.yaml -q --set expect=pass
expect 0 '^second: PASS' '!skipped' '!@unknown-library' -- squall run old.yaml -q --set 'expect.library=[sqlite ..2, sqlite 3.7..]'
expect 1 @unknown-library 'sqlte 3' '!skipped' -- squall run old.yaml -q --set 'expect={violated: linearizable, library: sqlte 3}'
expect 2 @invalid-value '4\.\.3' -- squall run old.yaml --set 'expect.library=sqlite 4..3'
expect 1 '^1 [^0-9]+ 2 .*: FAIL \(exit 1\)' '!@shared-results' -- squall run echo.yaml tiny.yaml -q
expect 1 @shared-results "'shared'" -- squall run echo.yaml tiny.yaml -q --out shared
expect 2 'tiny: PASS' 'WRONG INPUT \(exit 2\)' -- squall run bad.yaml tiny.yaml -q
expect_outcome 3 'is({runs: 0, missing: 4})' 'claim("linearizable").open' -- \
    squall run tiny.yaml --time-budget 0s --out o5
snapshot no-time
expect 0 '^PASS' -- squall run tiny.yaml --time-budget 1h --out o5
expect 5 @system-error "'tiny.yaml" '!PASS' -- squall run tiny.yaml --out tiny.yaml

# jobs: the same results
squall run tiny.yaml --seed 1..60 --jobs 1 --out j1 >j1.log
squall run tiny.yaml --seed 1..60 --jobs 2 --out j2 >j2.log
squall run tiny.yaml --seed 1..30 --jobs 3 --out j3 >/dev/null
squall run tiny.yaml --seed 1..60 --jobs 4 --recheck 100 --out j3 >j3.log
holds 'jobs give the same digest' [ "$(digest_of j1.log)" = "$(digest_of j2.log)" ]
holds 'so does a campaign in two parts' [ "$(digest_of j1.log)" = "$(digest_of j3.log)" ]
holds 'which is a digest' [ -n "$(digest_of j1.log)" ]

# a failing run, and the command that repeats it
expect_outcome 1 'is({runs: 4, failing: 4})' 'claim("no-lost-acked-write").result == "FAIL"' -- squall run echo.yaml
snapshot failed
line=$(sed -n 's/^ *\(squall replay .*\)/\1/p' "$log" | head -n 1)
expect 1 '"reason":"no-lost-acked-write"' '"identical":true' '"stored":\{' -- sh -c "$line --format json"
squall run echo.yaml --out 'a folder' --set 'system.options.think=20us' --set "description=it's" >"$log" 2>&1
line=$(sed -n 's/^ *\(squall replay .*\)/\1/p' "$log" | head -n 1)
expect 1 '"identical":true' '"stored":\{' -- sh -c "$line --format json"
expect_outcome 1 '.identical != true and (.nondeterministic | not)' -- squall replay echo.yaml --seed 1 --set system.options.think=30us
expect_outcome 1 '.missing > 150' -- \
    squall run echo.yaml --seed 1..200 --jobs 1 --fail-fast --out ff
holds 'fail-fast stops soon' [ "$(rows ff/results.sqlite 'SELECT count(*) FROM run')" -lt 50 ]
expect 1 'echo: FAIL' '!tiny' -- squall run echo.yaml tiny.yaml -q --fail-fast --seed 1..30 --out ff2

# so many failing runs as --fail-fast says, and the same ones with any number of workers
for jobs in 1 4; do
    expect 1 '^broken: FAIL' -- squall run broken.yaml --set system.options.how=always --seed 1..200 --fail-fast=3 \
        --jobs $jobs -q --out "ff-$jobs"
    holds '--fail-fast=3 keeps three' [ "$(rows "ff-$jobs/results.sqlite" "SELECT count(*) FROM run WHERE verdict='fail'")" = 3 ]
    rows "ff-$jobs/results.sqlite" "SELECT group_concat(seed) FROM (SELECT seed FROM run ORDER BY seed)" >"ff-$jobs.seeds"
done
holds '--fail-fast keeps the same runs' cmp ff-1.seeds ff-4.seeds
expect_outcome 3 'is({runs: 0, missing: 1})' -- \
    squall run broken.yaml --set system.options.how=block --set time.cpuLimit=60s --seed 2 --time-budget 500ms --out late
holds 'a run that the time budget stops is not stored' [ "$(rows late/results.sqlite 'SELECT count(*) FROM run')" = 0 ]

# expectations, probes, limits, thresholds
{ cat echo.yaml; echo 'expect: {violated: [no-lost-acked-write]}'; } | sed 's/name: echo/name: expected/' >expected.yaml
expect_outcome 0 'claim("no-lost-acked-write") | .kind == "expectation" or .expected' '.failing == 4' -- squall run expected.yaml
sed 's/\[no-lost-acked-write\]/[linearizable]/; s/name: expected/name: another/' expected.yaml >another.yaml
echo '  - always: {consistency: linearizable}' >>another.yaml
sed -i 's/^expect:.*//; s/^seeds: .*//' another.yaml
echo 'expect: {violated: [linearizable]}' >>another.yaml
expect_outcome 1 'claim("no-lost-acked-write") | is({result: "FAIL", expected: false})' \
    'claims("expectation").result == "FAIL"' -- squall run another.yaml
{ cat tiny.yaml; echo 'expect: {violated: [linearizable]}'; } | sed 's/name: tiny/name: missed/' >missed.yaml
expect_outcome 1 '.failing == 0' 'claims("expectation") | is({name: "linearizable", result: "FAIL"})' -- squall run missed.yaml
expect_outcome 3 '.cells[0] | is({runs: 4, fail: 0, unknown: 4})' '.failures[].reason == "event-limit"' -- \
    squall run tiny.yaml --set time.eventLimit=200 --out ev
shows ' 4 +0 +4 ' event-limit
expect 3 'event-limit' -- squall replay tiny.yaml --set time.eventLimit=200
sed 's/name: tiny/name: probe/; s/^checks:/checks:\n  - sometimes: {probe: raft.leader-changed}/' tiny.yaml >probe.yaml
expect 3 '\? sometimes  raft.leader-changed ' '^UNKNOWN' -- squall run probe.yaml
expect 3 raft.leader-changed '^probe: UNKNOWN' '!linearizable' -- squall run probe.yaml -q
expect 99 '✓ latency +p\(99\) < 250ms' '✗ latency +p\(50\) < 1us .*rate=60/s' '✓ goodput' 'CROSSED \(exit 99\)' -- \
    squall run thresholds.yaml
holds 'thresholds are stored' [ "$(rows out/thresholds/results.sqlite 'SELECT count(*) FROM threshold WHERE ok=0')" = 2 ]
expect_outcome 3 'any(claims("threshold"); .open and .needed > 1000 and (.name | startswith("violations")))' -- \
    squall run thresholds.yaml --out th \
    --set 'thresholds.latency=["p(99) < 250ms"]' --set 'thresholds.violations=["rate < 0.1% @ 95%"]'
expect 99 '✗ availability\{than:rate=60/s\} rate > 50% .* rate=40/s .* rate=60/s$' '✓ .* rate > -50%' -- \
    squall run thresholds.yaml --out th4 \
    --set 'thresholds={"availability{cell:rate=40/s,than:rate=60/s}": ["rate > 50%", "rate > -50%"]}'
expect 2 @invalid-comparison latency -- squall run thresholds.yaml --out th5 \
    --set 'thresholds={"latency{cell:rate=40/s,than:rate=60/s}": ["avg < 1s"]}'
expect 0 'rate=40/s +4 +0 ' 'rate=60/s +4 +0 +[0-9.]+%' -- squall run thresholds.yaml --out th2 --set 'thresholds={}'
sed 's/^sweep: .*/sweep: {client.retry.pushback: [ignore, exact]}/' thresholds.yaml >same.yaml
expect 0 ': pushback=ignore .* pushback=exact ' -- squall run same.yaml --set 'thresholds={}' --out th6
snapshot identical-configurations grep ': pushback=ignore .* pushback=exact '
expect 0 '!: rate=40/s .* rate=60/s ' -- squall run thresholds.yaml --out th2 --set 'thresholds={}' # not squall's wording
expect_outcome 0 '[.cells[].runs] == [4]' -- \
    squall run thresholds.yaml --out th3 --set 'thresholds={}' --set load.steady.rate=60/s

# what was not answered is a failure, and a seed that fails a check is a violation
scenario dead.yaml <<'END'
time: {warmup: 1s, limit: 8s}
system: {model: sqlite-single, nodes: 1}
load: {web: {rate: 50/s}}
faults: [{name: down, kind: NodeChaos, action: kill, mode: all, at: 3s, duration: forever}]
thresholds: {failures: ["rate < 1%"]}
seeds: 1..2
END
expect 0 '✓ violations +rate < 1% ' '[0-9]+ connection-refused' -- squall run dead.yaml --set 'thresholds={violations: ["rate < 1%"]}'
expect 99 '✗ failures +rate < 1% .* 7[0-9]' -- squall run dead.yaml
expect 0 '✓ failures\{status:EIO\} rate < 1%' -- squall run dead.yaml --out io --set 'thresholds={"failures{status:EIO}": ["rate < 1%"]}'
expect 99 -- squall run dead.yaml --out refused --set 'thresholds={"failures{status:connection-refused}": ["rate < 1%"]}'
expect 2 @unknown-value=timeout "'timout'" -- \
    squall run dead.yaml --set 'thresholds={"failures{status:timout}": ["rate < 1%"]}'
expect 2 @cannot-fail "'rate <= 100%'" -- squall check dead.yaml --set 'thresholds.failures=["rate <= 100%"]'
expect 2 @cannot-fail "'p\(99\) > 0ms'" -- squall check dead.yaml --set 'thresholds.latency=["p(99) > 0ms"]'

expect 2 @unknown-observation=raft.commit-us -- \
    squall check dead.yaml --set system.model=raft --set 'thresholds={"gauge{name:raft.comit-us}": ["max < 9"]}'
expect 0 '✓ always +raft.vote-once ' '✓ always +raft.log-matching ' '✓ always +raft.stays-available ' '!linearizable' -- \
    squall run tiny.yaml --out all --set system='{model: raft, nodes: 3}' --set time.limit=6s --set 'checks=[{always: {invariant: raft.*}}]'

# what was under way when the run ended is no failure; where that is most of it, nothing is known
scenario slow.yaml <<'END'
time: {warmup: 0s, limit: 12s, window: 1s}
system:
  model: server
  nodes: 1
  options: {serviceTime: 2s, serviceLaw: deterministic, uses: time, servers: 10000}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
load: {app: {rate: 50/s, workload: {recordCount: 1, readProportion: 100%, updateProportion: 0%}}}
client: {deadline: none, timeout: 10s, retry: {preset: none}}
thresholds: {success: ["rate == 100%"], user-uptime: ["rate == 100%"], yield: ["rate == 100%"], availability: ["rate == 100%"]}
seeds: 1
END
expect_outcome 0 '.cells[0] | .ok > 0 and .ok == .offered and .attempts == .offered and .cut_off > 0' -- squall run slow.yaml
expect 3 '\? success .* 100% .*time.limit' -- \
    squall run slow.yaml --out short --set time.limit=3s
expect_outcome 3 '.cells[0] | is({runs: 1, fail: 0, offered: 0}) and .cut_off > 0 and .success.value == null' -- \
    squall run slow.yaml --out shorter --set time.limit=1s
snapshot all-in-flight

# a seed in which nothing put a check to the test is no failure, a cell in which none did is one
scenario seldom.yaml <<'END'
time: {limit: 8s}
system: {model: sqlite-single, nodes: 1}
load: {writes: {rate: 20/s}}
faults: [{name: off, kind: NodeChaos, action: power-loss, every: {mean: 3s}, between: [5s, 7s], duration: 100ms}]
checks: [{always: {invariant: sqlite.integrity}}]
seeds: 1..8
END
expect_outcome 0 'claim("sqlite.integrity").result == "PASS"' '.cells[0] | is({runs: 8, fail: 0})' -- squall run seldom.yaml
expect_outcome 3 'claim("sqlite.integrity").result == "UNKNOWN"' '.runs == 8' -- \
    squall run seldom.yaml --out none --set 'faults=[]'

# ---------------------------------------------------------------------------------------------- formats
# formats STATUS FILE...: the readers of other people find in every format what the JSON says, and that is the exit status.
formats()
{
    wanted=$1
    shift
    expect "$wanted" -- squall run -q "$@" --format json=f.json --format junit=f.xml --format tap=f.tap
    holds "formats of $*" "$root/tests/formats/formats.py" f.json f.xml f.tap
    holds "status of $*" grep -q "^{\"format\":1,\"status\":$wanted," f.json
}
formats 0 tiny.yaml
formats 0 expected.yaml
formats 1 echo.yaml
formats 3 probe.yaml
formats 99 thresholds.yaml
expect 99 -- squall gate -q thresholds --format json=gate.json
holds 'gate writes what run has written' cmp f.json gate.json
scenario idle.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system: {model: sqlite-single, nodes: 1}
load: {steady: {rate: 50/s}}
faults:
  - {name: slow, kind: IOChaos, action: latency, delay: 1ms, mode: all, at: 1s, duration: 1s}
  - {name: log, kind: IOChaos, action: latency, delay: 1ms, path: 'log*', mode: all, at: 1s, duration: 1s}
seeds: 1..2
END
formats 3 idle.yaml
expect 3 "\? fault +log \.+ .*'log\*'.* 8 " '!fault +slow' '^UNKNOWN' -- squall run idle.yaml # not squall's wording
expect 3 "^::warning file=idle.yaml,line=[0-9]+,.*::fault: log: .*'log\*'" '!slow' -- \
    squall run -q idle.yaml --format github
# while a campaign writes, a gate judges one state of the file: each check has as many runs as the cell
squall run -q tiny.yaml --seed 1..1000000 --recheck 0 --time-budget 1500ms -j1 --out growing >stood.log 2>&1 &
while kill -0 $! 2>/dev/null; do
    squall gate growing --format json 2>/dev/null
done >gates.json
jq -s . gates.json >states.json
json states.json '.[].outcomes[] | select(.runs > 0) | numbers_in(claim("linearizable").observed)[0] == .runs'
formats 2 tiny.yaml echo.yaml bad.yaml probe.yaml
holds 'a document holds all scenarios' [ "$(grep -c '<testsuite ' f.xml)" = 4 ]
formats 1 echo.yaml tiny.yaml --fail-fast
holds 'one that was not begun is no pass' grep -q '^<testcase classname="tiny".*<skipped ' f.xml
# An inherited check has no line of its own in the file that the reports name.
printf '%s\n' '# A variant' 'extends: echo.yaml' 'name: heir' >heir.yaml
expect_outcome 1 'claim("no-lost-acked-write").line == 2' -- squall run heir.yaml
expect 1 'no-lost-acked-write" file="heir.yaml" line="2"' -- squall gate out/heir --format junit
expect 0 '^\{"format":1,"status":0,' '!tiny: PASS' -- squall run -q tiny.yaml --format json
expect 0 '^tiny: PASS' '!"format"' -- squall run -q tiny.yaml --format json=f.json
expect 2 @unknown-format=junit -- squall run tiny.yaml --format jnit
expect 2 @conflicting-options 'tap .* json ' -- squall run tiny.yaml --format tap --format json=-
expect 5 @unwritable-file "'no/such/a.xml': No such file" '!PASS' -- squall run tiny.yaml --format junit=no/such/a.xml
expect 5 @unwritable-file "'/dev/full': No space left" -- squall run -q tiny.yaml --format junit=/dev/full
expect 1 '^::error file=echo.yaml,line=[0-9]+,title=echo%3A FAIL::check: no-lost-acked-write: .*%0Asquall replay echo.yaml' -- \
    env GITHUB_ACTIONS=true GITHUB_WORKSPACE="$work" GITHUB_STEP_SUMMARY="$work/summary.md" squall run -q echo.yaml
expect 1 '^::error file=missed.yaml,line=12,.*::expectation: linearizable: .* 0 .* 4 ' -- \
    squall run -q missed.yaml --format github
holds 'the summary of a job' grep -q '^### echo: FAIL' summary.md

# ---------------------------------------------------------------------------------------------- better or worse than before
squall run -q tiny.yaml --seed 1..20 --out before >"$log"
squall run -q tiny.yaml --seed 1..20 --out faster --set system.options.synchronous=normal >"$log"
# compared RUNS [IDENTICAL [NUMBER...]]: a pattern for the line that counts the compared runs.
compared()
{
    printf '^    [-?] %s' "$1"
    printf '\\b[^0-9]+%s' "${@:2}"
    printf '\\b'
}
expect 0 "$(compared 20 20)" 'PASS .exit 0' '! worse +' -- squall compare before before
snapshot equal-to-baseline grep -E -B1 -A1 "$(compared 20 20)"
expect 99 ' faster$' '✗ worse +latency p\(50\) .*: \+[0-9.]+% \(95% CI .* p = [0-9.e-]+$' 'CROSSED .exit 99' ' 5%' -- \
    squall compare faster before
expect 0 '✓ better +latency p\(50\)' '! worse +' -- squall gate faster --baseline before
# Three seeds show only so large a regression, and the summary names the number that smaller ones need.
expect 99 "$(compared 3 0)" '^ +[A-Z].* 7 [a-z]+\.$' '✗ worse +latency' '!p = ' -- squall compare faster before --seed 1..3
expect 0 'worse +latency.*`baseline`' 'PASS' -- \
    squall run tiny.yaml --seed 1..20 --out slower --baseline faster --set 'baseline={latency: any}'
expect 0 '^baseline.latency' -- squall explain baseline.latency
formats 99 tiny.yaml --seed 1..20 --out before --baseline faster
expect 99 -- squall gate -q before --baseline faster --format json=gate.json
holds 'gate compares as run does' cmp f.json gate.json
# what only one of them has is named, and no pass
expect 3 "$(compared 20 20 4 0)" 'UNKNOWN' -- \
    squall run tiny.yaml --seed 1..24 --out more --baseline before
expect 3 "$(compared 20 20 0 4)" -- squall compare more before
snapshot fewer-seeds grep -E "$(compared 20 20)"
expect 0 "$(compared 20 20)" -- squall compare before more --seed 1..20
expect 0 "$(compared 10 10)" -- squall run tiny.yaml --seed 1..10 --out fewer --baseline more
expect 3 "$(compared 0 0)" -- squall run tiny.yaml --seed 31..40 --out others --baseline before
expect 3 "\? .*'load.steady.rate'" -- \
    squall run tiny.yaml --seed 1..20 --out busier --baseline before --set load.steady.rate=60/s
expect 3 "\? .*'echo'" -- squall compare out/echo before
sed 's/40.s, 60.s/40\/s, 30\/s/' thresholds.yaml >cells.yaml
expect 3 "$(compared 4 4).*'rate=60/s'; rate=30/s: " -- \
    squall run cells.yaml --out cells --baseline thresholds --set 'thresholds={}'
expect_outcome 3 'claims("baseline") | is({topic: "runs", result: "UNKNOWN"})' -- \
    squall run broken.yaml --seed 1 --set system.options.how=not --out new --baseline out
snapshot no-baseline grep -E "$(compared 0 0)"
expect 2 @missing-baseline "'nowhere'.*--baseline" '!PASS' -- squall run tiny.yaml --out nothing --baseline nowhere
holds 'nothing is run without its baseline' [ ! -e nothing ]
cp before/results.sqlite later.sqlite
python3 -c 'import sqlite3; sqlite3.connect("later.sqlite").execute("PRAGMA user_version=99")'
expect 2 @newer-results 'later.sqlite' -- squall compare later.sqlite before
expect 2 @missing-argument -- squall compare before
# the results of the old code are read before those of the new code take their place
plugin -o swapped.so "$root/tests/plugins/broken.c"
sed 's/broken.so/swapped.so/; s/how: segfault, key: 3/key: 3/; s/: 400/: 80/' broken.yaml >swapped.yaml
expect 0 '^PASS' -- squall run swapped.yaml --seed 1..40 --out swapped
sed 's/CHOICE, "not"/CHOICE, "always"/' "$root/tests/plugins/broken.c" >swapped.c
plugin -o swapped.so swapped.c
expect 1 'worse .*, 0 .*p = ' ': squall replay swapped.yaml' -- \
    squall run swapped.yaml --seed 1..40 --out swapped --baseline swapped --restart

finish
