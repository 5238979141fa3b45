#!/bin/bash
# The first picture of a report, and that librsvg renders every kind of chart inside its frame.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

blue=$((0x0072B2)) grey=$((0x8C8C8C)) orange=$((0xD55E00))

# report STATUS NAME ARGUMENT...: runs seed 1, and writes the report to NAME/report. $plot selects one chart.
report()
{
    expect_outcome "$1" '.runs > 0' -- squall run "${@:3}" --seeds 1 -j1 --recheck 0% --out "$2"
    expect 0 -- squall report "$2" ${plot:+--plot "$plot"}
}

# swept STATUS NAME SWEEP [ARGUMENT...]
swept()
{
    { cat base.yaml && echo "sweep: $3"; } >"$2.yaml"
    report "$1" "$2" "$2.yaml" "${@:4}"
}

# The page above its first fold, without the images' data.
top()
{
    sed '/<details class="fold"/,$d; s/base64,[^"]*//' "$1/report/index.html"
}

# column NAME NUMBER METRIC: that column of the chart's data, on one line.
column()
{
    awk -F, -v column="$2" -v metric="$3" '$6 ~ metric { print $column }' "$1/report/data/answer.csv" | xargs
}

# bar_colors SVG: the colors of the bars that squall has drawn itself, on one line.
bar_colors()
{
    grep -oP 'height="13" fill="#\K\w+' "$1" | while read -r color; do echo $((16#$color)); done | xargs
}

cat >base.yaml <<'END'
squall: 2
name: base
time: {warmup: 0s, limit: 3s}
system: {model: server, nodes: 1, options: {servers: 64, uses: time, serviceLaw: deterministic, serviceTime: 10ms}}
load: {users: {rate: 20/s}}
client: {timeout: 2s, deadline: 2s}
thresholds: {latency: ["p(99) < 100ms"]}
END

# ------------------------------------------------------------------------------------------------------- curve
swept 99 curve '{system.options.serviceTime: [0.5s, 10ms, 200ms, 50ms]}'
finding=$(top curve | sed -n 's|.*class="finding">\(.*\)\.</p>|\1|p' | python3 -c 'import html; print(html.unescape(input()))')
# shellcheck disable=SC2016
holds 'the page begins with the headline' jq -e --arg start "$finding" '.outcomes[0].answer.headline | startswith($start)' "$json"
expect 0 '^serviceTime=10ms serviceTime=50ms serviceTime=200ms serviceTime=0.5s$' -- column curve 5 latency
expect 0 "^$blue $blue $orange $orange\$" -- column curve 4 latency
line=$(sed -n 's/^set arrow from first [0-9]*,\([0-9]*\).* dashtype .*/\1/p' curve/report/plot/answer.gp)
read -r _ below above _ < <(column curve 2 latency)
holds 'the threshold runs between 50 and 200 ms' [ "${below%.*}" -gt "$line" -a "$line" -gt "${above%.*}" ]
expect 0 'id="plot-answer"><div><img src="data:image/svg' '!id="plot-(timeline|gauges|latency)' -- top curve # not squall's wording
expect 1 -- grep -o 'src="[^d][^"]*' curve/report/index.html
holds 'first.svg is the curve' cmp curve/report/first.svg curve/report/img/answer.svg
expect 1 -- grep -F -- "$finding" curve/report/plot/answer.gp
expect 0 '<table' -- top curve # it has further columns
expect 0 "^$blue $blue $orange $orange\$" -- bar_colors curve/report/first-phone.svg

# A client that gives up after 20 ms cannot tell whether requests take 100 ms.
plot=answer swept 3 open '{client.timeout: [20ms, 500ms, 1s]}' --set system.options.serviceTime=50ms --set client.retry.maxAttempts=1
expect 0 "^$grey $blue $blue\$" -- column open 4 latency

# The threshold of this gauge counts microseconds, and its figures are in seconds.
plot=answer report 0 gauge continuous-query-redelivery
expect 0 'max > 10 s' -- grep '^set label' gauge/report/plot/answer.gp

# ----------------------------------------------------------------------------------------------- grid and bars
plot=answer swept 99 grid '{system.options.serviceTime: [10ms, 200ms], load.users.rate: [5/s, 10/s, 20/s]}'
# shellcheck disable=SC2016
holds 'the grid has 2 rows of 3 boxes, and the slow ones are orange' awk -F, '
    NR > 1 { rows += !y[$3]++; columns += !x[$1]++; bad += ($5 ~ /200ms/) != ($4 / 65536 > $4 % 256) }
    END { exit bad || rows != 2 || columns != 3 || NR != 7 }' grid/report/data/answer.csv
plot=answer swept 99 bars '{system.options.serviceTime: [10ms, 200ms]}'
line=$(sed -n 's/^set arrow from first \([0-9]*\).* dashtype .*/\1/p' bars/report/plot/answer.gp)
read -r short long < <(column bars 2 latency)
holds 'only the longer bar crosses the threshold' [ "${short%.*}" -lt "$line" -a "$line" -lt "${long%.*}" ]

# -------------------------------------------------------------------------------------------- expected failure
cat >control.yaml <<'END'
extends: tiny.yaml
faults: [{name: outage, kind: NodeChaos, action: wipe, at: 1s, duration: 100ms}]
sweep: {faults.outage.action: [wipe, kill]}
expect: {violated: [no-lost-acked-write, linearizable], cells: [action=wipe]}
END
report 0 control control.yaml
expect 0 'class="outcome bad"' '!PASS' 'class="finding">.*action=kill' 'sqlite [0-9]' 'replay .*action=wipe' '<table' -- top control
expect 0 '^finding story rows$' -- sh -c "sed '/class=.fold/,\$d' control/report/index.html |
    grep -oE '\"(finding|story|rows)\">' | tr -d '\">' | xargs"
# The last two bars are the success rates, because the kill fails some requests.
expect 0 "^$orange $orange $blue $blue $blue $blue\$" -- bar_colors control/report/first.svg
# The proof is the acknowledgement of a write and a read of its key.
proof=$(grep -oP '<text class="proof"[^>]*>.*?\K(update|read) key [0-9]+' control/report/first.svg | xargs)
holds "the proof is '$proof'" grep -Eqx 'update key ([0-9]+) read key \1' <<<"$proof"
expect 0 'class="hit"' -- cat control/report/first.svg
stored control "SELECT count(*) > 0 FROM story WHERE kind = 'detail'" 1
holds 'a key other than that of the proof is drawn' [ "$(grep -oP '(update|read) key \K[0-9]+' control/report/first.svg | sort -u | wc -l)" = 1 ]
holds 'no bars say 1 of 1' test ! -e control/report/img/answer.svg

report 0 skew write-skew --set time.limit=5s
expect 0 '^2$' -- grep -o -c 'class="cycle" d=' skew/report/first.svg
stored skew "SELECT group_concat(who) FROM (SELECT who FROM story WHERE kind = 'proof' ORDER BY who)" 1,2

# A pass with a known bug opens with the goodput of a run that had it, and calls only the other check passed.
cat >known.yaml <<'END'
extends: tiny.yaml
faults: [{name: outage, kind: NodeChaos, action: wipe, at: 1s, duration: 100ms}]
checks: [always: no-lost-acked-write, always: sqlite.integrity]
knownDefects: [{signature: "no-lost-acked-write*", reason: a wipe}]
END
report 0 known known.yaml
holds 'a timeline comes first' cmp known/report/first.svg known/report/img/timeline-1-1.svg
expect 0 '✗.* 1 .* 1 .*no-lost-acked-write' '✓.*sqlite.integrity' '!✓.*no-lost' '^set arrow from first' -- cat known/report/plot/timeline-1-1.gp

# ---------------------------------------------------------------------------------------------------- recovery
cat >storm.yaml <<'END'
squall: 2
name: storm
time: {limit: 30s}
system: {model: server, nodes: 1, options: {serviceTime: 20ms}}
load: {users: {rate: 35/s}}
client: {timeout: 500ms, retry: {maxAttempts: 3}}
faults: [{name: stall, kind: NodeChaos, action: pause, at: 10s, duration: 3s}]
sweep: {client.retry.maxAttempts: [1, 2, 3, 4, 5]}
seeds: 1..3
END
expect_outcome 1 '.runs == 15' -- squall run storm.yaml -j1 --recheck 0% --out storm
expect 0 -- squall report storm
holds 'the goodput of all configurations comes first' cmp storm/report/first.svg storm/report/img/cells.svg
# shellcheck disable=SC2016
holds 'only the first panel recovers' awk -F, '
    FNR > 1 && $1 > 25 { goodput[FILENAME ~ /-1.csv/] += $6 } END { exit !(goodput[1] > 100 && goodput[0] < 10) }' storm/report/data/cells-[1-5].csv
expect 0 '^10,13$' -- cat storm/report/data/cells-2-shade.csv
seed=$(top storm | grep -oP -- '--seed 0x0*\K\w+')
expect 0 "seed 0x$seed;" -- cat storm/report/plot/cells.gp # not squall's wording
expect 0 '^1$' -- sh -c 'ls storm/report/img/arms-* | wc -l'
expect 0 -- squall report storm --plot arms --out all-arms
expect 0 '^4$' -- sh -c 'ls all-arms/img/arms-* | wc -l'

# ----------------------------------------------------------------------------------------------------- warm-up
plot=timeline report 0 warm tiny.yaml --set time.warmup=1s --set 'checks=[]' --set 'accept=[untested-fault: stall]' \
    --set 'client={timeout: 100ms, retry: {maxAttempts: 1}}' \
    --set 'faults=[{name: stall, kind: NodeChaos, action: pause, at: 500ms, duration: 800ms}]'
failed=$(jq '.outcomes[0].cells[0] | .offered - .ok' "$json")
expect 0 "0x1: $failed " 'rectangle from graph 0, graph 0 to first 1,' -- cat warm/report/plot/timeline-1-1.gp

# --------------------------------------------------------------------------------------------------- estimates
report 0 erasure erasure-coding
cat >goal.yaml <<'END'
squall: 2
name: goal
system: {model: server, nodes: 3}
availability: {mttf: 30d, mttr: 2h, objective: 99.99%}
sweep: {system.nodes: [1, 3, 5]}
END
report 0 goal goal.yaml
# 0.01% of a year are 3,156 s.
expect 0 'from graph 0, first 3\.15[56][0-9]*e\+03 to graph 1' -- cat goal/report/plot/fleet-downtime.gp
line=$(grep -oP 'class="limit" d="M\K[0-9]+' goal/report/first-phone.svg)
read -r one three five < <(grep -oP '<rect x="\K[0-9]+" y="[0-9]+" width="[0-9]+' goal/report/first-phone.svg | awk -F'"' '{ print $1 + $5 }' | xargs)
holds 'on a phone, only the bar of 1 replica crosses the objective' [ "$one" -gt "$line" -a "$line" -gt "$three" -a "$three" -gt "$five" ]
cat >sizes.yaml <<'END'
squall: 2
name: sizes
time: {warmup: 1s, limit: 2s}
system: {model: quorum, nodes: 3, options: {replicas: 3, writeQuorum: 1, readQuorum: 1, timeout: 100ms}}
load: {users: {rate: 10/s}}
client: {timeout: 150ms, deadline: 1s, retry: {maxAttempts: 5, backoff: none}}
availability:
  {mttf: 90d, mttr: 4h, lostDisks: {mttf: 10y, mttr: 4h}, estimator: decompose, episodes: {settle: 2s, window: 4s, pilot: 0, count: 4}}
sweep: {system.nodes: [1, 2], system.options.replicas: [1, 2], system.options.writeQuorum: [1, 2]}
zip: {size: [system.nodes, system.options.replicas, system.options.writeQuorum]}
END
report 0 sizes sizes.yaml
cat >repairs.yaml <<'END'
squall: 2
name: repairs
system: {model: server, nodes: 3}
availability: {mttf: 60d, mttr: 4h, estimator: exact}
thresholds: {"downtime{service:majority}": ["value < 5m"]}
sweep: {availability.mttr: [1h, 4h, 24h]}
END
report 99 repairs repairs.yaml
expect 0 "^$blue $orange $orange\$" -- column repairs 4 downtime
sed 's/^sweep: {/&system.nodes: [1, 3, 5], /' repairs.yaml >both.yaml
report 99 both both.yaml
expect 0 -- squall report sizes both --out systems/report

# ------------------------------------------------------------------------------------------ the remaining kinds
cat >placed.yaml <<'END'
squall: 2
name: placed
system: {model: server, nodes: 3}
availability: {placement: {name: data, policy: random, chunks: 100, trials: 500}}
sweep: {availability.placement.nodes: [1000, 2000]}
END
report 0 placed placed.yaml
swept 0 nodes '{system.nodes: [1, 2]}' --set thresholds=null --set client.timeout=100ms \
    --set 'faults=[{name: stall, kind: NodeChaos, action: pause, selector: {node: n1}, at: 1s, duration: 1s}]'
plot=harvest report 0 harvest harvest-yield
plot=gray report 0 gray gray-failure
plot=places report 0 places last-writer-wins-clock-skew --set expect=pass
cat >stale.yaml <<'END'
squall: 2
name: stale
time: {warmup: 0s, limit: 2s}
system: {model: quorum, nodes: 3, options: {readQuorum: 1, writeQuorum: 1, writeDelay: exponential 20ms, observe: replicas}}
load: {mixed: {rate: 300/s, workload: {recordCount: 5, readProportion: 80%, updateProportion: 20%}}}
thresholds: {visibility: ["p(50) < 1s"]}
END
plot=visibility report 0 stale stale.yaml
cat >gossip.yaml <<'END'
squall: 2
name: gossip
time: {warmup: 0s, limit: 10s}
system: {model: crdt, nodes: 3}
load: {users: {rate: 10/s, duration: 2s, workload: {updateProportion: 100%}}}
checks: [always: convergence]
thresholds: {"gauge{name:nodes.agreed-after-us}": ["avg >= 1"]}
sweep: {system.nodes: [4, 6]}
END
report 0 gossip gossip.yaml
# shellcheck disable=SC2016
holds 'six nodes have one line, and four have their own' sh -c \
    'grep -q "of 6 nodes" "$1-2.gp" && ! grep -q "n2" "$1-2.gp" && grep -q "n2" "$1-1.gp"' - gossip/report/plot/gauges
expect 0 -- squall new api-tier
report 1 tiers api-tier.yaml
cp "$root/tests/cli/shared/clock.yaml" .
for experiment in 'map --load 140/s,200/s --trigger 1s,2s' 'tip --trigger 0.9s..1.6s' 'recovery --load 120/s,135/s --trigger 2s' \
    'hysteresis --load 85/s,200/s,310/s'; do
    # shellcheck disable=SC2086 # the command has options
    expect 0 -- squall $experiment clock.yaml --seeds 1 -j1 --out "${experiment%% *}"
done
# XML forbids this caption as plain text.
{ cat tiny.yaml && echo 'sweep: {load.steady.rate: [20/s, 40/s]}' && echo 'captions: {rate=20/s: "a[b[0]]>1"}'; } >brackets.yaml
report 0 brackets brackets.yaml --seeds 1
expect 0 'b\[0]]&gt;1' -- cat brackets/report/img/cells.svg

# The longest names and captions stay inside the pictures.
long=$(printf 'WWW%d ' {1..24})
{ cat control.yaml && echo "captions: {action=wipe: '$long', action=kill: '$long, too'}"; } >wordy.yaml
report 0 wordy wordy.yaml
if command -v rsvg-convert >/dev/null; then
    sed 's|</svg>|<text x="900" y="20" font-size="13">WWWWWWWWWW</text>&|' curve/report/first.svg >outside.image
    expect 1 outside.image -- "$root/tests/docs/overflow.py" outside.image
fi

# cli/loops renders the chart of a loop, which needs Redis.
kinds=$(squall report --list-plots | cut -d ' ' -f 1 | grep -vx 'loop\|fleet')
if has_programs; then
    cat >site.yaml <<'END'
squall: 2
name: site
system:
  groups:
    - name: site
      model: process
      nodes: 1
      options: {protocol: http, cpuPerRequest: 1ms, ready: {port: 80}, command: [busybox, sh, -c, "echo hi >index.html; exec busybox httpd -f -h ."]}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load: {pages: {target: site, rate: 1/s, requests: [{path: /, success: [2xx]}]}}
outages: {partition: [], restart: [site]}
END
    report 0 site site.yaml --allow-processes
    expect 0 'id="plot-outages"' 'busybox [0-9]' -- top site
else
    kinds=$(grep -vx 'outages\|cpu-per-request' <<<"$kinds")
fi
for kind in $kinds fleet-{downtime,linear,ratio,price,choice} systems; do
    holds "no example has the chart $kind" compgen -G "*/report/img/$kind*.svg"
done
expect 0 -- sh -c 'squall trace control.yaml --set faults.outage.action=wipe --seed 1 --to svg >story.svg'
# A kind has one file for each configuration or run, and the first stands for them.
mapfile -t pictures < <(find . -name '*.svg' | grep -Ev -- '-([2-9]|[0-9]{2})(-[0-9a-f]+)?\.svg')
renders "${pictures[@]}"

finish
