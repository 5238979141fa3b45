#!/bin/bash
# `squall tip` and `squall recovery`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/shared/clock.yaml" .
sed 's/^name: .*/name: c2/; s/limit: 40s/limit: 60s/; s/{name: freeze, .*/{name: freeze, kind: LoadChaos, action: scale, factor: 250%, at: 20s, duration: 5s}/' \
    clock.yaml >factor.yaml
expect 0 '^c2: .*faults.freeze.factor' ' 110% .* 250%, .* [0-9.]+%' 'seed 1 +[0-9]+\.[0-9]+%' -- \
    squall tip factor.yaml --trigger faults.freeze.factor=110%..250% --tolerance 10% --seed 1 --out tip-factor
expect 2 @invalid-axis -- squall tip clock.yaml --trigger 1s
expect 2 @too-precise -- squall tip clock.yaml --trigger 1s..2s --tolerance 1us
expect 2 @inconsistent-values -- squall tip clock.yaml --trigger 1s..2s --tolerance 1/s
expect 2 @too-many-arguments -- squall tip clock.yaml tiny.yaml

expect 0 'seed 1 +1\.2[12]' 'seed 2 +1\.2[12]' '2 [a-z]+ 2 ' -- squall tip clock.yaml --trigger 0.9s..1.6s
tip_digest=$(digest_of "$log")
runs_before=$(rows out/clock-tip/results.sqlite 'SELECT count(*) FROM run')
expect 0 "$tip_digest" -- squall tip clock.yaml --trigger 0.9s..1.6s -j1
stored out/clock-tip 'SELECT sum(runs) FROM shard' "$runs_before"
holds 'tip: a search is short' [ "$runs_before" -le 22 ]
expect 3 -- squall tip clock.yaml --trigger 1.5s..2s --seeds 1 --out tip1
snapshot tip-below-range
stored tip1 'SELECT sum(stable) FROM v_metastability' 0
expect 3 -- squall tip clock.yaml --trigger 0.5s..1s --seeds 1 --out tip2
snapshot tip-above-range
stored tip2 'SELECT sum(stable) = sum(runs) FROM v_metastability'
expect 3 -- squall tip clock.yaml --trigger 0.5s..2s --set load.web.rate=320/s --seeds 1 --out tip3
snapshot tip-unstable
stored tip3 'SELECT sum(unstable) = sum(runs) FROM v_metastability'
(trap - INT; exec squall tip clock.yaml --trigger 0.9s..1.6s --tolerance 0.025% --set time.limit=600s --seeds 1 --out half) >half.log 2>&1 &
pid=$!
until [ "$(rows half/results.sqlite 'SELECT count(*) >= 2 FROM run' 2>/dev/null)" = 1 ] || ! kill -0 $pid; do
    sleep 0.1
done
kill -INT $pid
wait $pid
expect 0 'finished\. .* 1, .* [0-9.]+m?s, .* 1\.[0-9]+s\.' -- paste -sd ' ' half.log

# With 2 attempts, a server of 300/s cannot sustain a storm below 150/s. The upper end overloads it without any trigger.
expect 0 -- squall tip clock.yaml --search load --load 100/s..400/s --tolerance 20/s --seeds 1 --out tip-load
stored tip-load 'SELECT sum(unstable) > 0 FROM v_metastability'
# shellcheck disable=SC2016
holds 'tip: the highest load that recovers' awk -F, 'NR == 2 { found = $3 >= 140 && $4 <= 180 } END { exit !found }' \
    tip-load/report/data/tip.csv
expect 2 @conflicting-options -- squall tip clock.yaml --search load --trigger 1s..2s
expect 2 @unknown-value -- squall tip clock.yaml --search rate

expect 0 '^ +60/s +2s +1 [a-z]+ 1' '^ +60/s +4s +1 [a-z]+ 1' -- squall recovery clock.yaml --load 60/s --trigger 2s,4s --seeds 1 --out recovery2
expect 0 '^ +320/s .* unstable ' -- squall recovery clock.yaml --load 320/s --seeds 1 --out recovery3
expect 2 @missing-recovery-test -- squall recovery tiny.yaml
expect 2 ' 6 ' -- squall recovery clock.yaml --load 60/s --trigger 1s..7s/7
expect 2 @invalid-axis "'load.web.rate'.* --load" -- squall recovery clock.yaml --trigger load.web.rate=1/s

finish
