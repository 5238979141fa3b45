#!/bin/bash
# `squall hysteresis`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/shared/clock.yaml" .
{ cat clock.yaml; echo 'sweep: {client.retry.maxAttempts: [1, 2]}'; } >swept.yaml
# A loop: beyond the capacity it goes, below half of it or a third of it it comes back.
loop=$root/scenarios/metastable/hysteresis.yaml
expect 0 '^ +135 +135 +135 +1 +1 +0 +-$' '^ +collapses [a-z]+ +310/s$' '^ +recovers [a-z]+ +135/s$' '^ +recovers [a-z]+ +85/s$' -- \
    squall hysteresis "$loop" --load 85/s,100/s,135/s,200/s,310/s --seeds 1 --table
snapshot hysteresis
loop_digest=$(digest_of "$log")
expect_replay 0 .identical -- typed "$(grep -om 1 'squall replay .*' "$log")"
expect 0 "$loop_digest" -- squall hysteresis "$loop" --load 85/s,100/s,135/s,200/s,310/s --seeds 1 -j1
stored out/hysteresis-hysteresis 'SELECT sum(runs) FROM shard' 2
holds 'hysteresis: a picture for each cell' [ "$(find out/hysteresis-hysteresis/report/img -name 'hysteresis-*' | wc -l)" -eq 2 ]
holds 'hysteresis: its data' grep -q '^310,0,0,' out/hysteresis-hysteresis/report/data/hysteresis-1-up.csv
cp -r out/hysteresis-hysteresis/report first-loop
expect 0 'index.html' -- squall report out/hysteresis-hysteresis
holds 'hysteresis: the report is the same again' diff -r first-loop out/hysteresis-hysteresis/report
expect 0 'warning: .* 10s ' '--dwell 65s' -- \
    squall hysteresis "$loop" --load 100/s,310/s --seeds 1 --dwell 10s --out loop1
expect 0 'warning: ' '^ +recovers [a-z]+ +none' -- squall hysteresis clock.yaml --load 100/s,310/s --seeds 1 --out loop2
snapshot hysteresis-without-recovery
expect 0 '^ +collapses [a-z]+ +none' '!^ +recovers [a-z]+ +none' -- \
    squall hysteresis swept.yaml --set system.model=sqlite-single --set system.options={} --set system.nodes=1 \
    --load 5/s,10/s --seeds 1 --set client.retry.maxAttempts=1 --out loop3
snapshot hysteresis-without-theory about '^ +(theory|collapses|recovers) '
expect 3 -- squall hysteresis clock.yaml --load 100/s,310/s --seeds 1 --dwell 20s --set time.eventLimit=1000 --out loop4
snapshot hysteresis-cut-short
expect 2 @unknown-capacity --load -- squall hysteresis tiny.yaml
expect 2 @invalid-axis -- squall hysteresis clock.yaml --load 50/s
expect 2 @invalid-axis -- squall hysteresis clock.yaml --load 5s..10s
expect 2 @invalid-axis "'load.web.rate'.*'load.app.rate'" -- squall hysteresis clock.yaml --load load.app.rate=5/s..9/s
expect 2 @missing-unit "--dwell: .*'5'" -- squall hysteresis clock.yaml --dwell 5
expect 2 @too-small 1ms -- squall hysteresis clock.yaml --dwell 5us
expect 2 @out-of-range '0% .* 100%' -- squall hysteresis clock.yaml --ratio 101%
expect 2 @too-many-arguments -- squall hysteresis clock.yaml tiny.yaml

finish
