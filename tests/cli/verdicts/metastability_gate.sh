#!/bin/bash
# The sequential test `metastability.gate`, and the report of a recovery test.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/cli/shared/clock.yaml" .
# A gate asks for seeds until the share of stuck runs is known to be small, or large.
gate()
{
    squall run clock.yaml --set 'metastability.gate={}' "$@"
}
expect_outcome 0 'is({runs: 49, spared: 151})' '.cells[0].arms | is({gate: "accepted", stuck: 0})' -- \
    gate --set load.web.rate=140/s --seed 1..200 --out gate1
snapshot gate-accepted
gate_digest=$(digest_of "$log")
expect_outcome 3 'is({runs: 20, spared: 0})' '.cells[0].arms | is({gate_needed: 29, stuck: 0})' -- \
    gate --set load.web.rate=140/s --seed 1..20 --out gate2
expect 0 "$gate_digest" -- gate --set load.web.rate=140/s --seed 1..200 --out gate2 -j1
simulated 29 gate2
{ cat clock.yaml; echo 'sweep: {metastability.gate.accept: [1%, 2%]}'; } | sed 's/^name: .*/name: gates/' >gates.yaml
# The summary cannot state one limit for both configurations.
expect 1 -- squall run gates.yaml --seeds 1..2 --out gates
# The order of equal failures depends on the engine number.
snapshot several-gates sh -c "grep 'metastability\.gate' | LC_ALL=C sort"
rejected='.cells[0].arms.gate == "rejected" and claims("expectation").status == 1'
expect_outcome 1 "$rejected" '.spared == 192' -- gate --seed 1..200 --out gate3
expect_outcome 1 "$rejected" '.cells[0].stuck | .value == 1 and (.low | between(0.6755; 0.6765))' -- \
    gate --set metastability.probe=none --seed 1..200 --out gate4
expect_outcome 1 '.cells[0].arms | is({gate_needed: 49, unstable: 3})' 'claims("expectation") | is({topic: "gate", status: 1})' -- \
    gate --set load.web.rate=320/s --seed 1..3 --out gate5
expect_outcome 0 'is({runs: 10, spared: 0})' 'claims("expectation") | is({topic: "verdict", status: 0})' -- \
    gate --set 'expect={verdicts: {metastable: all}}' --seed 1..10 --out gate6
expect 0 index.html -- squall report gate4
holds 'report: P(stuck) of runs without a probe' grep -q '1\.00  \[0\.68, 1\.00\]' gate4/report/index.html
holds 'arms: what was sent is drawn' grep -q "'data/arms-1-1-doubled.csv' using 1:3" gate4/report/plot/arms-1-1.gp
holds 'arms: and so are the attempts' grep -q 'using 1:4 with lines' gate4/report/plot/arms-1-1.gp
expect 0 index.html -- squall report gate5
expect 0 -- grep -Eo "title '[^']*'|label [0-9]* ?'[^']*'" gate5/report/plot/arms-1-1.gp
snapshot failed-control
expect 1 'verdict|metastable|permanent' -- squall run clock.yaml --set metastability.probe=restart --seed 1 --out restart
expect 0 index.html -- squall report restart
holds 'arms: a restart is marked' grep -q 'set arrow from first 40, graph 0' restart/report/plot/arms-1-1.gp
expect 0 index.html -- squall report gate6
holds 'report: what is expected, on one line' grep -q '<code>verdicts: metastable: .all.' gate6/report/index.html
holds 'report: a failure as the exit status has it' grep -q 'FAIL <small>[a-z ]* 1<' gate4/report/index.html
expect 0 'class="outcome bad"' '<small>[a-z ]+ 0<' -- cat gate6/report/index.html
expect 0 'one/index.html' -- squall report gate6 --single-file --out one
holds 'report: pictures are inside the one file' grep -q 'src="data:image/svg+xml;base64,' one/index.html
expect 1 -- grep -o '="img/[^"]*' one/index.html
expect 2 @conflicting-options PDF -- squall report gate6 --single-file --format pdfcairo --out one
expect_outcome 0 '.spared == 0' '.cells[0].arms.gate_needed == 47' -- squall run clock.yaml --set load.web.rate=140/s --seed 1..2 --out gate7
snapshot no-gate grep 'metastability\.gate'
# A map runs all seeds, although the gate would reject after 8.
expect 0 -- squall map clock.yaml --set metastability.gate={} --load 200/s --trigger 2s --seeds 1..10 --out gate8
stored gate8 'SELECT count(*) FROM run' 10
expect 2 @inconsistent-values '0% < accept < reject < 100%' -- squall check clock.yaml --set metastability.gate.accept=20%

finish
