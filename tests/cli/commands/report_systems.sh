#!/bin/bash
# `squall report` with several results: one chart of their downtime curves.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# The words of a chart, without its tick labels, which depend on gnuplot's version.
labels()
{
    sed -n 's/<[^>]*>//g; /</d; s/^[[:space:]]*//; /^[^ ]*: \|[a-z] [a-z].* [a-z]/p' | grep -vi gnuplot | sort -u
}

# curve NAME NEEDED MTTR
curve()
{
    cat >"$1.yaml" <<END
squall: 2
name: $1
system: {model: server, nodes: 1}
availability:
  mttf: 99h
  mttr: $3
  services: [{name: writes, needed: $2, failover: 10s}]
  estimator: exact
sweep: {system.nodes: [5, 1, 3]}
seeds: 1
END
    expect 0 -- squall run "$1.yaml"
}

curve quorum-downtime majority 1h
curve copies-downtime any 1h
curve slow-downtime majority 2h
expect 0 '^out/systems/index.html$' -- squall report quorum-downtime copies-downtime

# A link to results, such as out/latest, is no further system.
expect 0 -- squall report out/latest out/quorum-downtime out/slow-downtime --out linked
holds 'each system has one curve' [ "$(cut -d, -f1 linked/data/systems.csv | sed 1d | sort -u | xargs)" = '1 2' ]

# Nodes are down for 1% of the time. A majority of 3 is missing for 0.0298% of a year, and all 3 for 0.0001%.
expect 0 '^1,3,1\.03[0-9]+e\+04,.*,9\.4041[0-9]+e\+03,quorum$' '^2,3,.*,3\.15576[0-9]+e\+01,copies$' -- \
    cat out/systems/data/systems.csv
expect 0 '^replicas 1 3 5 1 3 5$' -- sh -c 'cut -d, -f2 out/systems/data/systems.csv | xargs'
expect 0 '>quorum: 20 minutes .* 5 ' '\(MTTF 99h, MTTR 1h\)' -- cat out/systems/img/systems.svg
snapshot labels labels

# Assumptions that differ name their curves, and each gets its own ideal curve.
expect 0 -- squall report quorum-downtime slow-downtime --out mixed --single-file --title '<b> & "c"'
expect 0 'quorum: [^.]*\(MTTF 99h, MTTR 1h\)' 'slow: [^.]*MTTR 2h' 'src="data:image/svg' \
    '<h1>&lt;b&gt; &amp; ' -- cat mixed/index.html
expect 0 'majority \(quorum\)' 'majority \(slow\)' -- cat mixed/img/systems.svg

# An outage without an observed end is shown as a lower bound. Results of one scenario are named after their arguments.
cat >restart.yaml <<'END'
squall: 2
name: restart
time: {warmup: 1s, limit: 2s}
system: {model: sqlite-single, nodes: 1}
load: {steady: {rate: 20/s}}
client: {deadline: 300ms, timeout: 100ms}
availability: {mttf: 99h, mttr: 1h, estimator: decompose, episodes: {settle: 2s, window: 2s, pilot: 0, count: 4}}
seeds: 1
END
expect_outcome 0 '.downtime[0] | .seconds_per_year.high / 3600 < 100 and .advice == ""' -- squall run restart.yaml --out whole
expect_outcome 1 '(.downtime[0].seconds_per_year.high / 3600 | round) == 8766' -- \
    squall run restart.yaml --out cut --set availability.episodes.window=1ms
expect 0 -- squall report whole cut --out bounds
expect 0 '>whole: 88 hours .* 1 ' '>cut: .+ 88 hours' ' 300ms' -- \
    cat bounds/img/systems.svg
snapshot lower-bound labels
# A lower bound can exceed a threshold, but satisfies none.
bounded() { squall run restart.yaml --out cut --set availability.episodes.window=1ms --set "thresholds={'downtime{service:majority}': ['value $1']}"; }
expect 1 '✗ downtime' -- bounded '< 1h'
expect 1 '\? downtime' -- bounded '< 1000h'

# An assumption that changes with the replica count is stated for each count.
sed 's/^name:.*/name: tied/; s/^sweep:.*/sweep: {system.nodes: [1, 3], availability.mttr: [1h, 2h]}\nzip: {size: [system.nodes, availability.mttr]}/' \
    quorum-downtime.yaml >tied.yaml
expect 0 -- squall run tied.yaml
expect 0 -- squall report quorum-downtime tied --out tied-chart
expect 0 'tied mttr=1h: [^.]*MTTR 1h' 'tied mttr=2h: [^.]*MTTR 2h' -- cat tied-chart/index.html

expect 0 -- squall run tiny.yaml
expect 2 @unsupported-results "'tiny'" -- squall report quorum-downtime tiny --out none
holds 'a refused report writes nothing' test ! -e none
expect 2 @missing-results "'missing'" -- squall report quorum-downtime missing
expect 2 @conflicting-options --watch -- squall report quorum-downtime copies-downtime --watch
expect 5 @missing-tool /nonexistent -- env GNUPLOT=/nonexistent squall report quorum-downtime copies-downtime --out bare
holds 'the script is there without gnuplot' test -s bare/plot/systems.gp
finish
