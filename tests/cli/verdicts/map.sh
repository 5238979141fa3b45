#!/bin/bash
# `squall map`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/shared/clock.yaml" .
{ cat clock.yaml; echo 'sweep: {client.retry.maxAttempts: [1, 2]}'; } >swept.yaml
expect 2 @missing-recovery-test tiny.yaml -- squall map tiny.yaml
expect 2 @unsupported-scenario "'client.retry.maxAttempts'" -- squall map swept.yaml --trigger 1s..2s/2
expect 2 @invalid-axis '--load: ' -- \
    squall map clock.yaml --set system.model=sqlite-single --set system.options={} --trigger 1s..2s/2
expect 2 @unknown-unit "--load: '2s'" -- squall map clock.yaml --load 1/s..2s
expect 2 @reversed-range "--load: '9/s'.*'1/s'" -- squall map clock.yaml --load 9/s..1/s
expect 2 @inconsistent-values '--trigger: .* 9 ' -- squall map clock.yaml --trigger faults.freeze.slowdown=1..3/9
expect 2 frieze -- squall map clock.yaml --trigger faults.frieze.duration=1s..3s/2
expect 2 @too-many ' 10000 ' -- squall map clock.yaml --load 1/s..200/s/200 --trigger 1s..2s/100
expect 2 @invalid-axis "'load.web.rate'.* --load" -- squall map clock.yaml --trigger load.web.rate=1/s..3/s/3
expect 2 @conflicting-options "'load.web.rate'.* --load" -- squall map clock.yaml --set load.web.rate=9/s
expect 2 @unknown-value "--arms .*'all'.*'stuck'.*'some'" -- squall map clock.yaml --arms some
expect 0 '^ +140/s +\.\.\.\. +- +never +never +stable$' '^ +200/s +\.\.## +1.250s \[1.000, 1.500\] +1.222s +1.219s +vulnerable$' \
    ' 140/s \.\. 200/s .* 150/s ' 'out/clock-map/report/index.html' -- squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 -j2
snapshot map
map_digest=$(digest_of "$log")
line=$(grep -om 1 'squall replay .*' "$log" | sed 's/duration=[^ ]*/duration=2s/')
for arm in trigger control doubled probe; do
    expect_replay 0 .identical '.verdict == "pass"' -- typed "$line" --arm $arm
done
expect_replay 1 .identical '.reason == "metastable"' -- typed "$line"
holds 'map: its data' grep -q '^200,1.5,.*,1,NaN,NaN,2,0,2,0,2,0,0,1,' out/clock-map/report/data/map.csv
cp -r out/clock-map/report first-report
expect 0 'out/clock-map/report/index.html' -- squall report out/clock-map
holds 'map: the report is the same again' diff -r first-report out/clock-map/report
expect 0 "$map_digest" -- squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 -j1
stored out/clock-map 'SELECT sum(runs) FROM shard' 24
# The edge is completed with one worker below, so this also compares the numbers of workers.
expect 0 -- squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 --points edge -j1 --out edge
stored edge 'SELECT count(*) BETWEEN 1 AND 23 FROM run'
holds 'map, its edge alone: the rows of the whole one' diff first-report/data/map-rows.csv edge/report/data/map-rows.csv
holds 'map, its edge alone: what was not run is marked' grep -q '^140,1,.*,2$' edge/report/data/map.csv
expect 0 "$map_digest" -- squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 -j1 --out edge
expect 2 @unknown-value "--points .*'all'.*'edge'.*'some'" -- squall map clock.yaml --points some
expect 3 -- squall map clock.yaml --load 140/s..260/s/3 --trigger 0.5s..2s/4 --time-budget 0s --out map0
snapshot map-without-time
expect 0 '200/s +\.# ' -- squall map clock.yaml --load 200/s --trigger 1s,2s --seeds 1 --arms stuck --out maps
expect 2 @unsupported-scenario probe -- squall replay clock.yaml --set metastability.probe=none --arm probe
(trap - INT; exec squall map clock.yaml --load 140/s..290/s/12 --trigger 0.5s..4s/12 --seeds 1..40 --out half) >half.log 2>&1 &
pid=$!
for _ in $(seq 600); do
    sleep 0.1
    [ "$(rows half/results.sqlite 'SELECT count(*) FROM run' 2>/dev/null || echo 0)" = 0 ] || break
done
kill -INT $pid
wait $pid
status=$?
holds 'map, Ctrl-C: status 130' [ $status -eq 130 ]
expect 0 -- grep '^interrupted' half.log
snapshot map-interrupted
before=$(rows half/results.sqlite 'SELECT count(*) FROM run')
holds 'map, Ctrl-C: results are kept' [ "$before" -gt 0 ]
holds 'map, Ctrl-C: it was in the middle' [ "$before" -lt 5760 ]
expect 0 -- squall map clock.yaml --load 140/s..290/s/2 --trigger 0.5s..4s/2 --seeds 1 --out half
stored half "SELECT sum(runs) < $before + 4 FROM shard"

finish
