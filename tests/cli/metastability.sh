#!/bin/bash
# Recovery tests and the overload experiments.
# shellcheck disable=SC2010,SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

# ---------------------------------------------------------------------------------------------- four arms
cat >storm.yaml <<'EOF'
squall: 1
name: storm
time: {warmup: 5s, limit: 60s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 10ms, serviceLaw: deterministic, queueLimit: 0}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network: {default: {latency: 0s}, clients: {latency: 200us, jitter: 100us}}
load:
  steady: {rate: 60/s, workload: {recordCount: 100}}
  spike: {rate: 300/s, startTime: 15s, duration: 4s, workload: {recordCount: 100}}
client: {deadline: none, timeout: 500ms, retry: {maxAttempts: 2, backoff: none}}
metastability: {probe: {kind: shed, to: 25%, for: 60s}, within: 20s}
expect: {violated: metastable, cells: [maxAttempts=2]}
sweep: {client.retry.maxAttempts: [1, 2]}
EOF
sed -e '/^expect:/d' -e '/^sweep:/d' storm.yaml >table.yaml
cat >>table.yaml <<'EOF'
expect: {verdicts: {metastable: rate=60/s maxAttempts=2, unstable: rate=120/s, stable: all}}
sweep: {load.steady.rate: [60/s, 120/s], client.retry.maxAttempts: [1, 2]}
EOF
sed 's/verdicts: {metastable: rate=60/verdicts: {metastable: rate=6/' table.yaml >table-wrong.yaml
expect 0 'maxAttempts=1 +stable +5 of 5 ' 'maxAttempts=1 +0.0% +0.0% to 43.4% +open, 44 more seeds' \
    'maxAttempts=2 +metastable +5 of 5 .* no recovery in 101s' 'maxAttempts=2 +100.0% +56.6% to 100.0% +rejected' 'never +metastable .* failed in 5' \
    'expected failure with maxAttempts=2: seen in 5 of 5' -- squall run storm.yaml --seed 1..5 -j1 --out storm1
storm_digest=$(digest_of "$log")
expect 0 "$storm_digest" -- squall run storm.yaml --seed 1..5 -j3 --out storm3
expect 1 'arm control +held +success rate 100.0%' 'arm probe +recovered' '^  verdict metastable' 'digest matches the stored digest' -- \
    squall replay storm.yaml --out storm1 --cell maxAttempts=2 --seed 4
for arm in trigger control doubled probe; do
    expect 0 "arm $arm: pass" 'digest matches the stored digest' -- \
        squall replay storm.yaml --out storm1 --cell maxAttempts=2 --seed 4 --arm $arm
done
expect 1 'never +metastable .* failed in 2' '^FAIL' -- squall run storm.yaml --seed 1..2 --set expect=pass --out storm-pass
expect 1 'never +unstable .* failed in 2' 'overloads the system even without the trigger' -- \
    squall run storm.yaml --seed 1..2 --set load.steady.rate=120/s --set client.retry.maxAttempts=2 --out storm-unstable
expect 0 'expected failure with maxAttempts=2: seen in 2 of 2' -- squall run storm.yaml --seed 1..2 --set load.steady.rate=120/s \
    --set client.retry.maxAttempts=2 --set 'expect={violated: [unstable]}' --out storm-meant
expect 0 'expected verdicts in 2 of 2 configurations' -- squall run storm.yaml --seed 1..2 --out storm-verdicts \
    --set 'expect={verdicts: {metastable: maxAttempts=2, stable: all}}'
expect 1 'always +verdict .* failed in 4' 'maxAttempts=1: expected verdict metastable or unstable: 0 of 2 runs' \
    'stable, and metastable or unstable was expected: goodput recovered' -- squall run storm.yaml --seed 1..2 \
    --out storm-wrong --set 'expect={verdicts: {metastable: maxAttempts=1, unstable: maxAttempts=1, stable: all}}'
expect 0 'expected verdicts in 4 of 4 configurations' '^    rate=60/s +stable 1 +metastable 1 *$' '^    rate=120/s +unstable 1 +unstable 1' -- \
    squall run table.yaml --seed 1 --out storm-table
expect 2 "no cell of the sweep has 'rate=6/s" -- squall check table-wrong.yaml
expect 2 "did you mean 'spike'" -- squall check storm.yaml --set 'metastability.trigger=spik'
expect 2 'has no arms' -- squall replay tiny.yaml --arm control
expect 2 "'sideways'" -- squall replay storm.yaml --arm sideways
expect 0 '^metastable ' '^permanent ' '^unstable ' '^verdict ' -- squall list checks

# ---------------------------------------------------------------------------------------------- experiments
scenario clock.yaml <<'END'
time: {warmup: 5s, limit: 40s, window: 500ms}
system:
  model: server
  nodes: 1
  options: {serviceTime: 3333333ns, serviceLaw: deterministic, queueLimit: 0}
  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}
network: {default: {latency: 0s, bandwidth: unlimited}, clients: {latency: 0s, bandwidth: unlimited}}
load:
  web: {rate: 200/s, arrivals: uniform, workload: {recordCount: 100, readProportion: 100%, updateProportion: 0%}}
client: {deadline: none, timeout: 1s, lateAnswers: ignore, retry: {maxAttempts: 2, backoff: none, retryOn: [timeout]}}
faults:
  - {name: freeze, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 2s}
metastability: {trigger: [freeze], probe: {kind: shed, to: 10%, for: 45s}, within: 20s, for: 3s}
seeds: 1..2
END
expect 2 'tiny.yaml. has no .metastability. block' -- squall map tiny.yaml
expect 2 "scenario sweeps 'client.retry.maxAttempts', which is not an axis of this command" -- squall map storm.yaml --trigger 1s..2s/2
expect 2 '--load: no range is known for this scenario' -- \
    squall map clock.yaml --set system.model=sqlite-single --set system.options={} --trigger 1s..2s/2
expect 2 "--load: '2s' has a different unit" -- squall map clock.yaml --load 1/s..2s
expect 2 "--load: '9/s' is greater than '1/s'" -- squall map clock.yaml --load 9/s..1/s
expect 2 '--trigger: cannot fit 9 distinct values' -- squall map clock.yaml --trigger faults.freeze.slowdown=1..3/9
expect 2 "unknown key 'frieze'|no fault" -- squall map clock.yaml --trigger faults.frieze.duration=1s..3s/2
expect 2 'the sweep has more than 10000 configurations' -- squall map clock.yaml --load 1/s..200/s/200 --trigger 1s..2s/100
expect 2 "'load.web.rate' is already the axis --load" -- squall map clock.yaml --trigger load.web.rate=1/s..3/s/3
expect 2 "'load.web.rate' is the axis --load; give it one value" -- squall map clock.yaml --set load.web.rate=9/s
expect 2 "--arms takes 'all' or 'stuck', not 'some'" -- squall map clock.yaml --arms some
sed 's/^name: .*/name: c2/; s/limit: 40s/limit: 60s/; s/{name: freeze, .*/{name: freeze, kind: LoadChaos, action: scale, factor: 250%, at: 20s, duration: 5s}/' \
    clock.yaml >factor.yaml
expect 0 'c2: smallest faults.freeze.factor that prevents recovery' 'from 110% to 250%, accurate to [0-9.]+%' 'seed 1 +[0-9]+\.[0-9]+%' -- \
    squall tip factor.yaml --trigger faults.freeze.factor=110%..250% --tolerance 10% --seed 1 --out tip-factor
expect 2 'a search needs a range' -- squall tip clock.yaml --trigger 1s
expect 2 'is too fine' -- squall tip clock.yaml --trigger 1s..2s --tolerance 1us
expect 2 "must have the same unit as the trigger" -- squall tip clock.yaml --trigger 1s..2s --tolerance 1/s
expect 2 'more than one scenario' -- squall tip clock.yaml tiny.yaml

expect 0 '^clock: 3 loads \(load.web.rate\) . 4 triggers \(faults.freeze.duration\), 2 seeds each' \
    '^ +140/s +\.\.\.\. +- +never +never +stable$' '^ +200/s +\.\.## +1.250s \[1.000, 1.500\] +1.222s +1.219s +vulnerable$' \
    '^  hidden capacity +simulated 140/s \.\. 200/s +theory 150/s  theory is within the range' \
    '^  advertised capacity +simulated above 260/s' '^  report +out/clock-map/report/index.html' -- \
    squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 -j2
map_digest=$(sed -n 's/.*results\.sqlite  digest \([0-9a-f]*\)$/\1/p' "$log")
line=$(sed -n 's/^  replay    //p' "$log" | sed 's/duration=[^ ]*/duration=2s/')
for arm in trigger control doubled probe; do
    expect 0 "arm $arm: pass" 'digest matches the stored digest' -- sh -c "$line --arm $arm"
done
expect 1 'verdict metastable' 'digest matches the stored digest' -- sh -c "$line"
holds 'map: its data' grep -q '^200,1.5,.*,1,NaN,NaN,2,0,2,0,2,0,0,1,' out/clock-map/report/data/map.csv
cp -r out/clock-map/report first-report
expect 0 'out/clock-map/report/index.html' -- squall report out/clock-map
holds 'map: the report is the same again' diff -r first-report out/clock-map/report
expect 0 '24 runs were reused' "digest $map_digest" -- \
    squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 -j1
expect 0 "digest $map_digest" -- squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 -j1 --out map1
expect 0 '^  [1-9][0-9]* runs were skipped' -- \
    squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 --points edge --out edge
holds 'map, its edge alone: the rows of the whole one' diff first-report/data/map-rows.csv edge/report/data/map-rows.csv
holds 'map, its edge alone: what was not run is marked' grep -q '^140,1,.*,2$' edge/report/data/map.csv
expect 0 "digest $map_digest" '!were skipped' -- squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 --out edge
expect 2 "--points takes 'all' or 'edge', not 'some'" -- squall map clock.yaml --points some
expect 3 'the time budget is exhausted' 'points have no result' -- \
    squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 --time-budget 0s --out map0
expect 0 '200/s +\.# ' 'has no probe arm' -- sh -c 'squall map clock.yaml --load 200/s --trigger 1s,2s --arms stuck --out maps &&
    squall replay clock.yaml --set metastability.probe=none --arm probe 2>&1 | grep "has no probe arm"'
(exec squall map clock.yaml --load 140/s..290/s/12 --trigger 0.5s..4s/12 --seeds 1..40 --out half) >half.log 2>&1 &
pid=$!
for _ in $(seq 60); do
    sleep 0.5
    [ "$(rows half/results.sqlite 'SELECT count(*) FROM run' 2>/dev/null || echo 0)" = 0 ] || break
done
kill -INT $pid
wait $pid
status=$?
holds 'map, Ctrl-C: status 130' [ $status -eq 130 ]
holds 'map, Ctrl-C: it says so' grep -q '^interrupted; rerun the same command to resume' half.log
before=$(rows half/results.sqlite 'SELECT count(*) FROM run')
holds 'map, Ctrl-C: results are kept' [ "$before" -gt 0 ]
holds 'map, Ctrl-C: it was in the middle' [ "$before" -lt 5760 ]
expect 0 'runs were reused' -- squall map clock.yaml --load 140/s..290/s/2 --trigger 0.5s..4s/2 --seeds 1 --out half

# The closed form of the shortest freeze that sticks, R = 1: T [1 + rho (1 - rho)^2 / (3 rho^2 - 3 rho + 1)].
expect 0 '^ +520/s +1 of 1' '^ +950/s +1 of 1' -- squall tip clock.yaml --set system.options.serviceTime=1ms \
    --load 520/s,660/s,950/s --trigger 0.9s..1.6s --tolerance 2ms --seeds 1 --out tips
closed='import csv, sys
rows = list(csv.DictReader(open(sys.argv[1])))
assert len(rows) == 3
for row in rows:
    rho = float(row["load"]) / 1000
    wanted = 1 + rho * (1 - rho) ** 2 / (3 * rho * rho - 3 * rho + 1)
    assert abs(float(row["size"]) - wanted) <= 0.005, (row, wanted)'
holds 'tip: the closed form' python3 -c "$closed" tips/report/data/tip.csv
expect 0 'seed 1 +1\.2[12]' 'seed 2 +1\.2[12]' '2 of 2 ' -- squall tip clock.yaml --trigger 0.9s..1.6s
tip_digest=$(sed -n 's/.*results\.sqlite  digest \([0-9a-f]*\)$/\1/p' "$log")
runs_before=$(rows out/clock-tip/results.sqlite 'SELECT count(*) FROM run')
expect 0 'runs were reused' "digest $tip_digest" -- squall tip clock.yaml --trigger 0.9s..1.6s -j1
holds 'tip: nothing is run again' [ "$(rows out/clock-tip/results.sqlite 'SELECT count(*) FROM run')" = "$runs_before" ]
holds 'tip: a search is short' [ "$runs_before" -le 22 ]
expect 3 'does not recover even from the smallest' -- squall tip clock.yaml --trigger 1.5s..2s --seeds 1 --out tip1
expect 3 'recovers even from the largest' -- squall tip clock.yaml --trigger 0.5s..1s --seeds 1 --out tip2
expect 3 'fails without the trigger' -- squall tip clock.yaml --trigger 0.5s..2s --set load.web.rate=320/s --seeds 1 --out tip3

# A gate asks for seeds until the share of stuck runs is known to be small, or large.
expect 0 'gate accepted: 0 of 49 runs did not recover' '151 runs were not needed: metastability.gate has decided' \
    'no recovery is 1% or less' 'probability is 10% or more' 'wrong decision is 1%' 'This test decides the verdict' -- \
    squall run clock.yaml --set metastability.gate={} --set load.web.rate=140/s --seed 1..200 --out gate1
gate_digest=$(sed -n 's/.*results\.sqlite  digest \([0-9a-f]*\) .*/\1/p' "$log")
expect 3 'gate open, 29 more seeds: 0 of 20 runs did not recover' '!not needed' -- \
    squall run clock.yaml --set metastability.gate={} --set load.web.rate=140/s --seed 1..20 --out gate2
expect 0 "digest $gate_digest" '20 of the runs were reused' -- \
    squall run clock.yaml --set metastability.gate={} --set load.web.rate=140/s --seed 1..200 --out gate2 -j1
{ cat clock.yaml; echo 'sweep: {metastability.gate.accept: [1%, 2%]}'; } | sed 's/^name: .*/name: gates/' >gates.yaml
expect 1 "each configuration's own metastability.gate" '!at most 1% against' -- \
    squall run gates.yaml --seeds 1..2 --out gates
expect 1 'gate rejected: 2 of 2 runs did not recover' '192 runs were not needed' -- \
    squall run clock.yaml --set metastability.gate={} --seed 1..200 --out gate3
expect 1 'gate rejected: 2 of 2 runs did not recover' ' 100.0% +67.6% to 100.0% ' -- \
    squall run clock.yaml --set metastability.gate={} --set metastability.probe=none --seed 1..200 --out gate4
expect 1 'gate open, 49 more seeds: 0 of 0' '12 of 12 runs are unstable' -- \
    squall run clock.yaml --set metastability.gate={} --set load.web.rate=320/s --seed 1..12 --out gate5
expect 0 'expected verdicts in 1 of 1 configuration' '!not needed' '!gate rejected' -- \
    squall run clock.yaml --set metastability.gate={} --set 'expect={verdicts: {metastable: all}}' --seed 1..12 --out gate6
expect 0 index.html -- squall report gate4
holds 'report: P(stuck) of runs without a probe' grep -q '1\.00  \[0\.68, 1\.00\]' gate4/report/index.html
holds 'arms: what was sent is drawn' grep -q "'data/arms-1-1-doubled.csv' using 1:3" gate4/report/plot/arms-1-1.gp
holds 'arms: and cut off at the upper end' grep -q 'using 1:(\$4 < \([0-9]*\) ? \$4 : \1) with lines' gate4/report/plot/arms-1-1.gp
expect 0 index.html -- squall report gate5
holds 'arms: a control that fails' grep -q 'failed without a trigger' gate5/report/plot/arms-1-1.gp
expect 1 'verdict|metastable|permanent' -- squall run clock.yaml --set metastability.probe=restart --seed 1 --out restart
expect 0 index.html -- squall report restart
holds 'arms: a restart is marked' grep -q 'set arrow from first 40, graph 0' restart/report/plot/arms-1-1.gp
expect 0 index.html -- squall report gate6
holds 'report: what is expected, on one line' grep -q 'expects: <code>verdicts: metastable: .all.' gate6/report/index.html
holds 'report: a failure as the exit status has it' grep -q 'FAIL <small>exit status 1<' gate4/report/index.html
holds 'report: and a pass' grep -Eq 'PASS(: expected failure reproduced)? <small>exit status 0<' gate6/report/index.html
expect 0 'one/index.html' -- squall report gate6 --single-file --out one
holds 'report: pictures are inside the one file' grep -q 'src="data:image/svg+xml;base64,' one/index.html
expect 1 '!img/' -- grep -o 'src="img/[^"]*' one/index.html
expect 2 'cannot embed PDF charts' -- squall report gate6 --single-file --format pdfcairo --out one
expect 0 'only if the scenario sets metastability.gate' '!not needed' -- \
    squall run clock.yaml --set load.web.rate=140/s --seed 1..2 --out gate7
expect 0 '2 triggers .*, 12 seeds each' '!not needed' -- \
    squall map clock.yaml --set metastability.gate={} --load 100/s,200/s --trigger 0.5s..2s/2 --seeds 1..12 --out gate8
expect 2 '0% < accept < reject < 100%' -- squall check clock.yaml --set metastability.gate.accept=20%

# A shipped scenario may expect something of cells that a search does not have.
expect 0 'seed 1 +1\.2[12]' -- squall tip "$root/scenarios/metastable/dd1-retries.yaml" --trigger 0.9s..1.6s --seeds 1 --out tip4

# A loop: beyond the capacity it goes, below half of it or a third of it it comes back.
loop=$root/scenarios/metastable/hysteresis.yaml
expect 0 '5 levels, 85/s to 310/s and back, 65s each  2 configurations × 1 seed' '^ +collapses at +310/s$' '^ +recovers at +135/s$' '^ +recovers at +85/s$' \
    'recovers at 135/s .*hidden capacity, 150/s\)' 'difference +0 levels' '^ +135 +135 +135 +1 +1 +0 +-$' -- \
    squall hysteresis "$loop" --load 85/s,100/s,135/s,200/s,310/s --seeds 1 --table
loop_digest=$(sed -n 's/.*results\.sqlite  digest \([0-9a-f]*\)$/\1/p' "$log")
loop_run=$(sed -n 's/^  replay    //p' "$log")
expect 0 'digest matches the stored digest' -- sh -c "$loop_run"
expect 0 '2 runs were reused' "digest $loop_digest" -- \
    squall hysteresis "$loop" --load 85/s,100/s,135/s,200/s,310/s --seeds 1 -j1
holds 'hysteresis: a picture for each cell' [ "$(ls out/hysteresis-hysteresis/report/img | grep -c hysteresis-)" -eq 2 ]
holds 'hysteresis: its data' grep -q '^310,0,0,' out/hysteresis-hysteresis/report/data/hysteresis-1-up.csv
cp -r out/hysteresis-hysteresis/report first-loop
expect 0 'index.html' -- squall report out/hysteresis-hysteresis
holds 'hysteresis: the report is the same again' diff -r first-loop out/hysteresis-hysteresis/report
expect 0 'warning: a dwell of 10s is too short' 'use --dwell 65s' -- \
    squall hysteresis "$loop" --load 100/s,310/s --seeds 1 --dwell 10s --out loop1
expect 0 'warning: the queue has no limit' 'recovers at +none' '1 of 1 runs did not recover' -- \
    squall hysteresis clock.yaml --load 100/s,310/s --seeds 1 --out loop2
expect 0 'theory +no prediction for this scenario' 'collapses at +none' '!recovers at' -- \
    squall hysteresis storm.yaml --set system.model=sqlite-single --set system.options={} --set system.nodes=1 \
    --load 5/s,10/s --seeds 1 --set client.retry.maxAttempts=1 --out loop3
expect 3 '1 run has an incomplete time series' -- \
    squall hysteresis clock.yaml --load 100/s,310/s --seeds 1 --dwell 20s --set time.eventLimit=1000 --out loop4
expect 2 'specify --load FROM' -- squall hysteresis tiny.yaml
expect 2 'rates, such as 50/s' -- squall hysteresis clock.yaml --load 50/s
expect 2 'rates, such as 50/s' -- squall hysteresis clock.yaml --load 5s..10s
expect 2 "the ramp must vary 'load.web.rate', not 'load.app.rate'" -- squall hysteresis clock.yaml --load load.app.rate=5/s..9/s
expect 2 '--dwell: duration .5. has no unit' -- squall hysteresis clock.yaml --dwell 5
expect 2 'is shorter than 1ms' -- squall hysteresis clock.yaml --dwell 5us
expect 2 'must be above 0% and at most 100%' -- squall hysteresis clock.yaml --ratio 101%
expect 2 'more than one scenario' -- squall hysteresis clock.yaml tiny.yaml

# Recovery takes [rho (2D - T) - T] / (1 - 2 rho), and a window or two.
expect 0 '^ +120/s +1 of 1 +3[3-5][.5]*s +33s +\+[012]\.' '^ +135/s +1 of 1 +7[5-7][.5]*s +75.5s +\+[012]\.' \
    '^ +160/s +0 of 1 +> 250s +never +as expected' 'largest difference from theory [0-2]\.?[0-9]*s, over 2 points' -- \
    squall recovery clock.yaml --load 120/s,135/s,160/s --trigger 10s --seeds 1 --set time.limit=135s
recovery_digest=$(sed -n 's/.*results\.sqlite  digest \([0-9a-f]*\)$/\1/p' "$log")
expect 0 '3 runs were reused' "digest $recovery_digest" -- \
    squall recovery clock.yaml --load 120/s,135/s,160/s --trigger 10s --seeds 1 --set time.limit=135s -j1
holds 'recovery: its data' grep -q '^120,3[345]' out/clock-recovery/report/data/recovery-median-1.csv
holds 'recovery: what is not back' grep -q '^160,250,' out/clock-recovery/report/data/recovery-censored-1.csv
expect 0 '^ +60/s +2s +1 of 1' '^ +60/s +4s +1 of 1' -- squall recovery clock.yaml --load 60/s --trigger 2s,4s --seeds 1 --out recovery2
expect 0 'unstable without a trigger' -- squall recovery clock.yaml --load 320/s --seeds 1 --out recovery3
expect 2 'has no .metastability. block' -- squall recovery tiny.yaml
expect 2 'at most 6 sizes' -- squall recovery clock.yaml --load 60/s --trigger 1s..7s/7
expect 2 "'load.web.rate' is already the axis --load" -- squall recovery clock.yaml --trigger load.web.rate=1/s

finish
