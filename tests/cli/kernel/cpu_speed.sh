#!/bin/bash
# The speed of the CPU with measured time: the reference benchmark, verdicts at half and double speed, and saturation.
# Most cases use a large fixed cost, which scales with the speed but does not depend on the host.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root"/tests/cli/interference/speed-dependent.yaml web.yaml
${CC:-cc} -o helper "$root/tests/cli/interference/helper.c" || exit 2

# web OUT [OPTION...]: a request takes 100 ms.
web()
{
    squall run web.yaml --allow-processes --jobs 1 --recheck 0% --out "$@"
}
sql()
{
    sqlite3 "$1"/results.sqlite "$2"
}
# stored OUT NAME COUNT: the runs that have a value at that speed.
stored()
{
    holds "$1: $2" [ "$(sql "$1" "SELECT count(DISTINCT run_id) FROM metric WHERE name GLOB 'speed.$2 *'")" = "$3" ]
}
found()
{
    echo "claims(\"interference\") | select(.topic == \"$1\")"
}
limit()
{
    echo "thresholds={latency: [\"med < $1\"]}"
}
close="$(found speed-dependent) | .status == 3"
firm="none($(found speed-dependent))"

# ---------------------------------------------------------------------------------------------- the benchmark
expect 0 '^cpuReference: [0-9.]+ms' -- squall doctor --cpu-reference
reference=$(sed -n 's/^cpuReference: \([^ ]*\).*/\1/p' "$log")
expect 2 @conflicting-options -- squall doctor --cpu-reference web.yaml
expect 2 @missing-prerequisite -- squall check web.yaml --set system.cpuTime=declared --set system.cpuReference=10ms

# Only measured time scales. A replay is exact although the benchmark has another result each time.
computing=(--set 'system.options.command=[./helper, http, 0, 2]' --set system.options.cpuPerRequest=0s --set 'thresholds={}')
expect_outcome 0 '.measured_cpu[0] | .group == "main" and .charged_s > 0 and .reference_ms_min > 0' \
    '[.tested[].topic] | index("measured-cpu") != null and index("cpu") == null' -- \
    web same "${computing[@]}" --set "system.cpuReference=$reference"
charged=$(jq '.outcomes[0].measured_cpu[0].charged_s' "$json")
expect_outcome 0 ".measured_cpu[0].charged_s / $charged | between(5; 80)" -- \
    web slow "${computing[@]}" --set "system.cpuReference=$(jq -n "${reference%ms} * 20 | round")ms" --recheck 100%
expect_outcome 0 '.measured_cpu[0].charged_s | between(0.39; 0.5)' -- web flat --set system.cpuReference=1ms --set 'thresholds={}'
stored flat 50 0

# ---------------------------------------------------------------------------------------------- thresholds
expect_outcome 0 "$firm" -- web a --set "$(limit 300ms)" --seeds 1..4 --recheck 100%
stored a 50 2
stored a 200 0
# Edited limits reuse these runs.
expect_outcome 3 "$close" -- web a --seeds 1..4
expect 3 -- squall gate a
expect_outcome 0 "$(found speed-dependent) | .expected" -- web a --seeds 1..4 --set 'accept=[speed-dependent]'
expect_outcome 3 "$close" 'claims("threshold") | .status == 3' -- web a --seeds 1..4 --set "$(limit 75ms)"
holds 'the runs were not reused' [ "$(sql a 'SELECT sum(runs) FROM shard')" = 4 ]
# A pass needs its variant.
sql a "DELETE FROM metric WHERE name GLOB 'speed.50 *'"
expect_outcome 3 "$close" -- web a --seeds 1..4 --set "$(limit 300ms)"

expect_outcome 3 "$close" 'claims("threshold") | .status == 3' -- web b --set "$(limit 75ms)"
expect_outcome 99 "$(found speed-dependent) | .expected" -- web b --set "$(limit 75ms)" --set 'accept=[speed-dependent]'
expect_outcome 99 "$firm" -- web c --set "$(limit 25ms)" --seeds 1..3
stored c 200 1
# Acceptance skips the variants, and its removal makes them.
expect_outcome 0 "$firm" -- web d --set 'accept=[speed-dependent]'
stored d 50 0
expect_outcome 0 "$firm" -- web d --set "$(limit 300ms)"
stored d 50 1

# ---------------------------------------------------------------------------------------------- recovery
# The server manages 10 requests per second.
storm()
{
    web "$1" --set 'thresholds={}' --set time.limit=30s --set "load.ops.rate=$2" \
        --set "client={timeout: 500ms, deadline: none, retry: {maxAttempts: $3}}" \
        --set 'faults=[{name: stop, kind: NodeChaos, action: pause, at: 5s, duration: 2s}]' "${@:4}"
}
recovery=(--set 'metastability={trigger: stop, within: 15s, probe: {kind: none}}')
saturated='.answer.text | test("CPU \\w+ the system")'
expect_outcome 0 "$firm" "$saturated | not" -- storm stable 3/s 1 "${recovery[@]}"
expect_outcome 3 "$close" -- storm near 7/s 1 "${recovery[@]}"
expect_outcome 3 "$close" 'none(.claims[] | select(.status == 1))' -- storm tipped 7/s 2 "${recovery[@]}"
expect 3 -- squall gate tipped
expect_outcome 1 "$firm" "$saturated" -- storm stuck 7/s 6 "${recovery[@]}"

check=(--set 'checks=[{eventually: {name: recovers, predicate: goodput >= 0.9 * baseline, within: 15s}}]')
expect_outcome 0 "$firm" -- storm check-stable 3/s 1 "${check[@]}"
expect_outcome 3 "$close" -- storm check-tipped 7/s 2 "${check[@]}"
expect 0 -- squall report check-tipped
expect 0 '<td class="open">[^/]*/td><td[^>]*>recovers<' -- cat check-tipped/report/index.html
expect_outcome 1 "$firm" "$saturated" -- storm check-stuck 7/s 6 "${check[@]}"
# A safety violation stays a failure.
expect_outcome 1 "$firm" -- web unsafe --set "$(limit 75ms)" --set 'checks=[{always: {name: sound, command: "false"}}]'

# ---------------------------------------------------------------------------------------------- saturation
# Fixed costs alone also give the resource and the chart. Requests that have timed out cost as much as others.
expect_outcome 1 "$saturated" -- storm declared 7/s 6 --set system.cpuTime=declared --set 'thresholds={success: ["rate > 90%"]}'
holds 'the CPU time per request is not 100 ms' [ "$(sql declared "SELECT count(*) > 20 AND avg(sum) BETWEEN 90e6 AND 115e6
    FROM gauge WHERE name = 'squall.cpu-per-request' AND node = 'main'")" = 1 ]
expect 1 -- squall gate declared
expect 0 -- squall report declared
holds 'the report lacks the chart' grep -rq --include=index.html cpu-per-request declared
expect_outcome 99 "$saturated | not" -- web idle --set system.cpuTime=declared --set system.options.cpuPerRequest=30ms --set "$(limit 25ms)"

# ---------------------------------------------------------------------------------------------- hosts
# hosts OUT REFERENCE MACHINE: SQL expressions that replace the stored benchmarks.
hosts()
{
    sql "$1" "UPDATE computation SET value = CASE figure WHEN 'reference_ns' THEN $2 WHEN 'machine' THEN $3 ELSE 0 END
        WHERE group_name = ''"
}
many=(--set 'thresholds={}' --seeds 1..12)
noisy=$(found noisy-host)
other=$(found other-machine)
expect 0 -- web now "${many[@]}"
cp -r now before
hosts now '10000000 + level * 5000000' 1
expect_outcome 0 "$noisy | .status == 0" "none($other)" -- squall gate now
hosts now '10000000 + run_id % 2 * 5000000' 'run_id % 2'
expect_outcome 0 "$other | .status == 0" "none($noisy)" -- squall gate now
hosts now 10000000 1
hosts before 11000000 1
expect_outcome 0 "none($noisy)" "none($other)" -- squall gate now --baseline before
hosts before 20000000 1
expect_outcome 0 "$other | .status == 0" -- squall gate now --baseline before
hosts before 10000000 2
expect_outcome 0 "$other | .status == 0" -- squall gate now --baseline before

finish
