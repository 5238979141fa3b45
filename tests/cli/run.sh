#!/bin/bash
# `squall run`, output formats and baselines.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# ---------------------------------------------------------------------------------------------- run
expect 0 'tiny  sqlite-single \(sqlite [0-9.]+\)  1 configuration × 4 seeds' '✓ always +linearizable \.+ passed in 4 of 4 ' \
    'results  out/tiny/results.sqlite  digest [0-9a-f]{16} ' '^PASS \(exit 0\)$' -- squall run tiny.yaml
cp out/tiny/results.sqlite before.sqlite
expect 0 '4 of the runs were reused' '✓ always +linearizable \.+ passed in 4 of 4 ' '^PASS' -- squall run tiny
holds 'a second call runs nothing' [ "$(rows out/tiny/results.sqlite 'SELECT sum(runs) FROM shard')" = 4 ]
expect 0 '4 of 4' '!were reused' -- squall run tiny --restart
expect 0 '6 of 6' '4 of the runs were reused' -- squall run tiny --seed 1..6
expect 0 '3 of 3' -- squall run tiny --seed 3@10 --out o1
expect 0 '3 of 3' -- squall run tiny --seed 0x2a,7,9 --out o2
expect 0 '1 of 1' -- squall run tiny -s 18446744073709551615 --out o3
expect 0 '10 of 10' -- squall run tiny --quick --seed 1..500 --out o4
expect 0 '^tiny: PASS \(exit 0\)$' '!CHECKS' '!results' -- squall run tiny -q --out o4 --seed 1
expect 0 'ok   always' '!✓' -- env LC_ALL=C squall run tiny --out o4
sed 's/name: tiny/name: second/' tiny.yaml >second.yaml
expect 0 '2 of 2 scenarios passed: PASS \(exit 0\)' -- squall run tiny.yaml second.yaml -q
# expect.library: only another version of the same library skips a scenario.
expect 0 '^second: skipped: .*sqlite \.\.2 or sqlite 9.*sqlite 3' '1 of 2 scenarios passed, 1 skipped' -- \
    sh -c "echo 'expect: {library: [sqlite ..2, sqlite 9]}' | cat second.yaml - >old.yaml && squall run tiny.yaml old.yaml -q"
expect 0 '"runs":0,' '"answer":\{"text":"skipped: ' -- squall run old.yaml --format json
expect 0 '^second: PASS' '!skipped' -- squall run old.yaml -q --set expect=pass
expect 0 '^second: PASS' '!skipped|warning' -- squall run old.yaml -q --set 'expect.library=[sqlite ..2, sqlite 3.7..]'
expect 1 'warning: .*sqlte 3' '!skipped' -- squall run old.yaml -q --set 'expect={violated: linearizable, library: sqlte 3}'
expect 2 'not a range' -- squall run old.yaml --set 'expect.library=sqlite 4..3'
expect 1 '1 of 2 scenarios passed: FAIL \(exit 1\)' '!keeps' -- squall run echo.yaml tiny.yaml -q
expect 1 "'shared' keeps the outcome of the last scenario only" -- squall run echo.yaml tiny.yaml -q --out shared
expect 2 'tiny: PASS' 'WRONG INPUT \(exit 2\)' -- squall run bad.yaml tiny.yaml -q
expect 3 '4 runs were not done \(time budget\)' '\? always +linearizable \.+ not evaluated in any run' '^UNKNOWN \(exit 3\)' -- \
    squall run tiny.yaml --time-budget 0s --out o5
expect 0 '^PASS' -- squall run tiny.yaml --time-budget 1h --out o5
expect 2 "cannot create directory|cannot open" '!PASS' -- sh -c 'squall run tiny.yaml --out tiny.yaml; [ $? -eq 5 ] && exit 2'

# jobs: the same results
squall run tiny.yaml --seed 1..60 --jobs 1 --out j1 >j1.log
squall run tiny.yaml --seed 1..60 --jobs 2 --out j2 >j2.log
squall run tiny.yaml --seed 1..30 --jobs 3 --out j3 >/dev/null
squall run tiny.yaml --seed 1..60 --jobs 4 --recheck 100 --out j3 >j3.log
holds 'jobs give the same digest' [ "$(digest_of j1.log)" = "$(digest_of j2.log)" ]
holds 'so does a campaign in two parts' [ "$(digest_of j1.log)" = "$(digest_of j3.log)" ]
holds 'which is a digest' [ -n "$(digest_of j1.log)" ]

# a failing run, and the command that repeats it
expect 1 '✗ always +no-lost-acked-write \.+ failed in 4 of 4 runs' '4 of [0-9]+ runs did not pass' '^FAIL \(exit 1\)$' -- squall run echo.yaml
line=$(sed -n 's/^ *\(squall replay .*\)/\1/p' "$log" | head -n 1)
expect 1 'echo seed 0x0000.*: fail, no-lost-acked-write' 'digest matches the stored digest' -- sh -c "$line"
expect 1 'digest matches the stored digest' -- sh -c "$line"
squall run echo.yaml --out 'a folder' --set 'system.options.think=20us' --set "description=it's" >"$log" 2>&1
line=$(sed -n 's/^ *\(squall replay .*\)/\1/p' "$log" | head -n 1)
expect 1 'digest matches the stored digest' -- sh -c "$line"
expect 1 '!stored' -- squall replay echo.yaml --seed 1 --set system.options.think=30us
expect 1 '1 of the runs|runs? (was|were) not done \(fail-fast\)' -- \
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
expect 3 'time budget' -- \
    squall run broken.yaml --set system.options.how=block --set time.cpuLimit=60s --seed 2 --time-budget 500ms --out late
holds 'a run that the time budget stops is not stored' [ "$(rows late/results.sqlite 'SELECT count(*) FROM run')" = 0 ]

# expectations, probes, limits, thresholds
{ cat echo.yaml; echo 'expect: {violated: [no-lost-acked-write]}'; } | sed 's/name: echo/name: expected/' >expected.yaml
expect 0 'expected failure: seen in 4 of 4 runs' '^PASS' -- squall run expected.yaml
sed 's/\[no-lost-acked-write\]/[linearizable]/; s/name: expected/name: another/' expected.yaml >another.yaml
echo '  - always: {consistency: linearizable}' >>another.yaml
sed -i 's/^expect:.*//; s/^seeds: .*//' another.yaml
echo 'expect: {violated: [linearizable]}' >>another.yaml
expect 1 'that the scenario does not expect' '^FAIL' -- squall run another.yaml
{ cat tiny.yaml; echo 'expect: {violated: [linearizable]}'; } | sed 's/name: tiny/name: missed/' >missed.yaml
expect 1 'expected failure: seen in 0 of 4 runs' '^FAIL' -- squall run missed.yaml
expect 3 ' runs +failed +unknown ' ' all runs +4 +0 +4 ' 'event-limit' '^UNKNOWN \(exit 3\)' -- squall run tiny.yaml --set time.eventLimit=200 --out ev
expect 3 'event-limit' -- squall replay tiny.yaml --set time.eventLimit=200
sed 's/name: tiny/name: probe/; s/^checks:/checks:\n  - sometimes: {probe: raft.leader-changed}/' tiny.yaml >probe.yaml
expect 3 '\? sometimes  raft.leader-changed \.+ never hit' '^UNKNOWN' -- squall run probe.yaml
expect 3 'never hit' '^probe: UNKNOWN' '!linearizable' -- squall run probe.yaml -q
expect 99 '✓ latency +p\(99\) < 250ms' '✗ latency +p\(50\) < 1us .*rate=60/s' '✓ goodput' 'CROSSED \(exit 99\)' -- \
    squall run thresholds.yaml
holds 'thresholds are stored' [ "$(rows out/thresholds/results.sqlite 'SELECT count(*) FROM threshold WHERE ok=0')" = 2 ]
expect 3 '\? violations .* needs [0-9]+ runs' -- squall run thresholds.yaml --out th \
    --set 'thresholds.latency=["p(99) < 250ms"]' --set 'thresholds.failures=["rate < 0.1% @ 95%"]'
expect 99 '✗ availability\{than:rate=60/s\} rate > 50% .* rate=40/s minus rate=60/s$' '✓ .* rate > -50%' -- \
    squall run thresholds.yaml --out th4 \
    --set 'thresholds={"availability{cell:rate=40/s,than:rate=60/s}": ["rate > 50%", "rate > -50%"]}'
expect 2 'latency cannot be compared between configurations' -- squall run thresholds.yaml --out th5 \
    --set 'thresholds={"latency{cell:rate=40/s,than:rate=60/s}": ["avg < 1s"]}'
expect 0 '2 configurations × 4 seeds' 'rate=60/s +4 +0 +[0-9.]+%' -- squall run thresholds.yaml --out th2 --set 'thresholds={}'
sed 's/^sweep: .*/sweep: {client.retry.pushback: [ignore, exact]}/' thresholds.yaml >same.yaml
expect 0 'no difference: pushback=ignore and pushback=exact gave identical runs' -- squall run same.yaml --set 'thresholds={}' --out th6
expect 0 '!no difference' -- squall run thresholds.yaml --out th2 --set 'thresholds={}'
expect 0 '1 configuration × 4 seeds' -- squall run thresholds.yaml --out th3 --set 'thresholds={}' --set load.steady.rate=60/s

# what was not answered is a failure; `squall: 1` calls by that name the seeds that violate a check
scenario dead.yaml <<'END'
time: {warmup: 1s, limit: 8s}
system: {model: sqlite-single, nodes: 1}
load: {web: {rate: 50/s}}
faults: [{name: down, kind: NodeChaos, action: kill, mode: all, at: 3s, duration: forever}]
thresholds: {failures: ["rate < 1%"]}
seeds: 1..2
END
expect 0 '✓ violations +rate < 1% ' 'Failed requests in all runs: [0-9]+ of [0-9]+ \(by error: [0-9]+ connection-refused' -- squall run dead.yaml
sed 's/squall: 1/squall: 2/; s/name: dead/name: dead2/' dead.yaml >dead2.yaml
expect 99 '✗ failures +rate < 1% .* 7[0-9]' -- squall run dead2.yaml
expect 0 '✓ failures\{status:EIO\} rate < 1%' -- squall run dead2.yaml --out io --set 'thresholds={"failures{status:EIO}": ["rate < 1%"]}'
expect 99 -- squall run dead2.yaml --out refused --set 'thresholds={"failures{status:connection-refused}": ["rate < 1%"]}'
expect 2 "unknown error status 'timout'; did you mean 'timeout'" -- \
    squall run dead2.yaml --set 'thresholds={"failures{status:timout}": ["rate < 1%"]}'
expect 2 "'rate <= 100%' cannot fail" -- squall check dead2.yaml --set 'thresholds.failures=["rate <= 100%"]'
expect 0 "warning: .*'p\(99\) > 0ms' cannot fail" -- squall check dead.yaml --set 'thresholds.latency=["p(99) > 0ms"]'

expect 2 "this scenario has no gauge 'raft.comit-us'; did you mean 'raft.commit-us'" -- \
    squall check dead2.yaml --set system.model=raft --set 'thresholds={"gauge{name:raft.comit-us}": ["max < 9"]}'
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
expect 0 ' 100\.0000%  +1\.00 ' '!Failed requests' -- squall run slow.yaml
expect 3 '\? success .* 100% +most requests were in flight when their runs ended: raise time.limit' -- \
    squall run slow.yaml --out short --set time.limit=3s
expect 3 ' all runs +1 +0 +- +- ' '^ +([0-9]+) of \1 requests were in flight when their runs ended .*: raise time.limit$' -- \
    squall run slow.yaml --out shorter --set time.limit=1s

# a seed in which nothing put a check to the test is no failure, a cell in which none did is one
scenario seldom.yaml <<'END'
time: {limit: 8s}
system: {model: sqlite-single, nodes: 1}
load: {writes: {rate: 20/s}}
faults: [{name: off, kind: NodeChaos, action: power-loss, every: {mean: 3s}, between: [5s, 7s], duration: 100ms}]
checks: [{always: {invariant: sqlite.integrity}}]
seeds: 1..8
END
expect 0 '✓ always +sqlite.integrity \.+ passed in 8 of 8 ' ' all runs +8 +0 +[0-9.]+%' -- squall run seldom.yaml
expect 3 '\? always +sqlite.integrity \.+ compared nothing in 8 runs' '^UNKNOWN' -- squall run seldom.yaml --out none --set 'faults=[]'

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
expect 3 "\? fault +log \.+ no file matched 'log\*' \(line [0-9]+ of the scenario file\)\$" '!fault +slow' '^UNKNOWN' -- squall run idle.yaml
expect 3 "^::warning file=idle.yaml,line=[0-9]+,.*::fault: log: no file matched 'log\*'" '!slow' -- \
    squall run -q idle.yaml --format github
# while a campaign writes, a gate judges one state of the file: each check has as many runs as the cell
squall run -q tiny.yaml --seed 1..1000000 --recheck 0 --time-budget 3s --out growing >stood.log 2>&1 &
while kill -0 $! 2>/dev/null; do
    squall gate growing --format json 2>/dev/null
done >gates.json
sed -n 's/.*"name":"linearizable",.*"passed in \([0-9]*\) runs*,.*/\1/p' gates.json | sort >judged.txt
sed -n 's/^{"scenario":.*"runs":\([0-9]*\),.*/\1/p' gates.json | grep -vx 0 | sort >there.txt
holds 'gates of a campaign that goes on have runs' [ -s there.txt ]
holds 'a gate judges one state of the file' cmp judged.txt there.txt
formats 2 tiny.yaml echo.yaml bad.yaml probe.yaml
holds 'a document holds all scenarios' [ "$(grep -c '<testsuite ' f.xml)" = 4 ]
formats 1 echo.yaml tiny.yaml --fail-fast
holds 'one that was not begun is no pass' grep -q '^<testcase classname="tiny".*<skipped ' f.xml
expect 0 '^\{"format":1,"status":0,' '!tiny: PASS' -- squall run -q tiny.yaml --format json
expect 0 '^tiny: PASS' '!format' -- squall run -q tiny.yaml --format json=f.json
expect 2 "unknown format 'jnit'; did you mean 'junit'\?" -- squall run tiny.yaml --format jnit
expect 2 'tap and json would both be printed' -- squall run tiny.yaml --format tap --format json=-
expect 5 "cannot write 'no/such/a.xml': No such file" '!PASS' -- squall run tiny.yaml --format junit=no/such/a.xml
expect 5 "cannot write '/dev/full': No space left" -- squall run -q tiny.yaml --format junit=/dev/full
expect 1 '^::error file=echo.yaml,line=[0-9]+,title=echo%3A FAIL::check: no-lost-acked-write: .*%0Asquall replay echo.yaml' -- \
    env GITHUB_ACTIONS=true GITHUB_WORKSPACE="$work" GITHUB_STEP_SUMMARY="$work/summary.md" squall run -q echo.yaml
expect 1 '^::error file=missed.yaml,line=12,.*::expectation: linearizable: seen in 0 of 4 runs' -- \
    squall run -q missed.yaml --format github
holds 'the summary of a job' grep -q '^### echo: FAIL' summary.md

# ---------------------------------------------------------------------------------------------- better or worse than before
squall run -q tiny.yaml --seed 1..20 --out before >"$log"
squall run -q tiny.yaml --seed 1..20 --out faster --set system.options.synchronous=normal >"$log"
expect 0 '20 runs compared, 20 of them identical' '✓ no regression' 'PASS .exit 0' '! worse +' -- squall compare before before
expect 99 'COMPARED WITH BASELINE faster' '✗ worse +latency p\(50\) .* before: \+[0-9.]+% \(95% CI .* p = [0-9.e-]+$' 'CROSSED .exit 99' \
    'probability of reporting any change is at most 5%' -- squall compare faster before
expect 0 '✓ better +latency p\(50\)' 'no regression' -- squall gate faster --baseline before
expect 0 'worse +latency.*allowed by `baseline`' 'PASS' -- \
    squall run tiny.yaml --seed 1..20 --out slower --baseline faster --set 'baseline={latency: any}'
expect 0 'Allowed rise in latency, relative to the baseline' -- squall explain baseline.latency
formats 99 tiny.yaml --seed 1..20 --out before --baseline faster
expect 99 -- squall gate -q before --baseline faster --format json=gate.json
holds 'gate compares as run does' cmp f.json gate.json
# what only one of them has is named, and no pass
expect 3 '20 runs compared, 20 of them identical' '4 seeds are only in this campaign and 0 only in the baseline' 'UNKNOWN' -- \
    squall run tiny.yaml --seed 1..24 --out more --baseline before
expect 3 '0 seeds are only in this campaign and 4 only in the baseline' -- squall compare more before
expect 0 '20 runs compared, 20 of them identical' 'no regression' -- squall compare before more --seed 1..20
expect 0 '10 runs compared, 10 of them identical' -- squall run tiny.yaml --seed 1..10 --out fewer --baseline more
expect 3 '0 runs compared.*no seed in common' -- squall run tiny.yaml --seed 31..40 --out others --baseline before
expect 3 "'load.steady.rate' differs from the baseline" -- \
    squall run tiny.yaml --seed 1..20 --out busier --baseline before --set load.steady.rate=60/s
expect 3 "the baseline is from another scenario, 'echo'" -- squall compare out/echo before
sed 's/40.s, 60.s/40\/s, 30\/s/' thresholds.yaml >cells.yaml
expect 3 "4 runs compared, 4 of them identical.*only the baseline has 'rate=60/s'; rate=30/s: the baseline has no such configuration" -- \
    squall run cells.yaml --out cells --baseline thresholds --set 'thresholds={}'
expect 3 'the baseline has no results for this scenario' -- \
    squall run broken.yaml --seed 1 --set system.options.how=not --out new --baseline out
expect 2 "the baseline 'nowhere' has no results" 'first run, omit --baseline' '!PASS' -- squall run tiny.yaml --out nothing --baseline nowhere
holds 'nothing is run without its baseline' [ ! -e nothing ]
cp before/results.sqlite later.sqlite
python3 -c 'import sqlite3; sqlite3.connect("later.sqlite").execute("PRAGMA user_version=99")'
expect 2 'later.sqlite' -- squall compare later.sqlite before
expect 2 'OLD and NEW' -- squall compare before
# the results of the old code are read before those of the new code take their place
plugin -o swapped.so "$root/tests/plugins/broken.c"
sed 's/broken.so/swapped.so/; s/how: segfault, key: 3/key: 3/; s/: 400/: 80/' broken.yaml >swapped.yaml
expect 0 '^PASS' -- squall run swapped.yaml --seed 1..40 --out swapped
sed 's/CHOICE, "not"/CHOICE, "always"/' "$root/tests/plugins/broken.c" >swapped.c
plugin -o swapped.so swapped.c
expect 1 'worse .* runs, 0 before: .*p = ' 'new failure: squall replay swapped.yaml' -- \
    squall run swapped.yaml --seed 1..40 --out swapped --baseline swapped --restart

finish
