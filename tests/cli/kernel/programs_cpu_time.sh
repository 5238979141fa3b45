#!/bin/bash
# The real CPU time of programs: its measurement, and the verdicts that it puts in doubt.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -o helper "$root/tests/cli/interference/helper.c" || exit 2
cat >web.yaml <<'END'
squall: 2
name: web
time: {warmup: 1s, limit: 11s}
system: {model: process, nodes: 1, options: {protocol: http, port: 8080, command: [./helper, http, 0, 0], ready: {port: 8080}}}
load: {ops: {rate: 20/s, arrivals: uniform}}
client: {timeout: 500ms, deadline: none, retry: {maxAttempts: 1}}
seeds: 1
END
stall='faults=[{name: stall, kind: NodeChaos, action: pause, at: 4s, duration: 200ms}]'
restart='faults=[{name: deploy, kind: NodeChaos, action: restart, gracePeriod: 1s, at: 4s}]'
claim='claims("interference") | select(.topic == "ignored-cpu")'

# web OUT [OPTION...]: another threshold or `accept` reuses the stored runs.
web()
{
    squall run web.yaml --allow-processes --jobs 1 --recheck 0% --out "$@"
}
doubted()
{
    expect_outcome 3 "$claim | .status == 3" -- web "$@"
}
trusted()
{
    expect_outcome 0 "none($claim)" -- web "$@"
}
sql()
{
    sqlite3 "$1"/results.sqlite "$2"
}
# figure OUT NAME CONDITION
figure()
{
    holds "$1: $2 $3" [ "$(sql "$1" "SELECT total(value) $3 FROM computation WHERE figure = '$2' AND level = 0")" = 1 ]
}
# store OUT FIGURE=MS...: replaces the measurement. A queue of `delay_ns_max` lasts for `late_ns`, and ends at once.
store()
{
    local out=$1 rows="('cpu_ns', 1000)" pair
    stored=("${@:2}")
    for pair in "${@:2}"; do
        rows+=", ('${pair%=*}', ${pair#*=})"
    done
    sql "$out" "DELETE FROM computation;
        WITH f(name, ms) AS (VALUES $rows) INSERT INTO computation
        SELECT run_id, 'main', name, 8 * (name IN ('late_ns', 'jobs')), CAST(ms * 1e6 AS INTEGER) FROM run, f"
}

# ---------------------------------------------------------------------------------------------- the rule, on stored values
expect 0 -- web a --set "$stall" --set 'thresholds={outage: ["max < 1s"]}'
digest=$(digest_of "$log")
store a delay_ns_max=1 late_ns=1
expect 0 -- web a --set "$stall" --set 'thresholds={outage: ["max < 1s"]}'
holds 'the digest depends on the measurement' [ "${digest:-none}" = "$(digest_of "$log")" ]
# A threshold that allows lasting failures repeats the runs, so the values are stored again.
limits()
{
    web a --set "$stall" --set "thresholds={outage: [\"max < 9s\"], $2}" "${@:3}" >/dev/null
    store a "${stored[@]}"
    "$1" a --set "$stall" --set "thresholds={outage: [\"max < 9s\"], $2}" "${@:3}"
}
store a delay_ns_max=2000 late_ns=1000 # 10% of the requests time out
expect 3 -- squall gate a
limits doubted 'success: ["rate > 95%"]'
limits trusted 'success: ["rate > 85%"]'
limits doubted 'failures: ["count < 15"]'
limits trusted 'failures: ["count < 25"]'
limits doubted 'goodput: ["rate > 19/s"]'
limits trusted 'goodput: ["rate > 17/s"]'
limits doubted 'availability: ["rate > 95%"]'
limits trusted 'availability: ["rate > 70%"]'
limits doubted 'latency: ["p(95) < 1s"]'
limits trusted 'latency: ["p(80) < 100ms", "max < 3s"]'
expect_outcome 0 "$claim | is({status: 0, expected: true})" -- \
    limits web 'success: ["rate > 95%"]' --set 'accept=["ignored-cpu: main"]'
expect_outcome 99 "none($claim)" -- limits web 'success: ["rate < 5%"]'
store a delay_ns_max=400 late_ns=1000 # below the timeout
limits trusted 'success: ["rate == 100%"]'
limits doubted 'latency: ["max < 500ms"]'
store a job_ns_max=200 jobs=0.0000045 # 2% of the requests compute for long
limits doubted 'latency: ["p(99) < 150ms"]'
limits trusted 'latency: ["p(95) < 150ms"]'
store a start_ns_max=300 down_ns=300 # a restart refuses requests, whatever the timeout
limits doubted 'success: ["rate > 99%"]'
limits trusted 'success: ["rate > 95%"]'
store a lock_ns_max=99 # a longer delay under a lock can lose any number of requests
expect 0 -- limits web 'success: ["rate > 95%"]'
store a lock_ns_max=100
expect_outcome 3 'claim("ignored-locks: main").status == 3' -- limits web 'success: ["rate > 95%"]'
sql a 'DROP TABLE computation; PRAGMA user_version=2' # as in the results of earlier releases
expect 0 -- squall gate a

recovery=(b --set "$stall" --set 'metastability={within: 3s, for: 1s}')
trusted "${recovery[@]}"
store b peak_millionths=0.49
trusted "${recovery[@]}"
store b peak_millionths=0.5
doubted "${recovery[@]}"

eventually=(c --set "$stall" --set 'checks=[{eventually: {name: recovers, predicate: goodput >= 0.9 * baseline, within: 3s}}]')
trusted "${eventually[@]}"
store c peak_millionths=0.99 delay_ns_max=2000 late_ns=1000
trusted "${eventually[@]}"
store c delay_ns_max=2000 late_ns=4000
doubted "${eventually[@]}"
store c peak_millionths=1
doubted "${eventually[@]}"

# ---------------------------------------------------------------------------------------------- the measurement
# 60 million steps take at least 20 ms on any machine.
heavy=(--set 'system.options.command=[./helper, http, 0, 60]' --set time.limit=1s --set time.warmup=0s --set load.ops.rate=1/s)
trusted plain "${heavy[@]}" # without a timing verdict
figure plain cpu_ns '> 15e6'
figure plain work_ns "/ (SELECT value FROM computation WHERE figure = 'cpu_ns') BETWEEN 0.9 AND 1"
expect 0 -- squall merge merged plain
figure merged cpu_ns '> 15e6'
trusted charged "${heavy[@]}" --set system.options.cpuPerRequest=1s --set client.timeout=4s --set time.limit=3s \
    --set load.ops.rate=0.4/s
figure charged work_ns '< 5e6'
trusted slowed "${heavy[@]}" --set 'accept=[no-cpu-cost]' \
    --set 'faults=[{name: hog, kind: StressChaos, action: cpu, slowdown: 30x, mode: all, at: 0s, duration: 1s}]'
figure slowed work_ns "> 15 * (SELECT value FROM computation WHERE figure = 'cpu_ns')"

slow=(--set 'system.options.command=[./helper, http, 60, 0]')
trusted boot "${slow[@]}"
figure boot start_ns_max '= 0'
doubted restarted "${slow[@]}" --set "$restart" --set load.ops.rate=500/s --set time.limit=5s --set time.warmup=3s \
    --set system.options.cpuPerRequest=1us --set 'thresholds={outage: ["max < 10ms"]}' --seeds 2 --set seedsPerBoot=2
figure restarted start_ns_max '> 10e6'

# No request can wait for a group that neither a load nor another program calls.
group='model: process, nodes: 1, options: {protocol: http, port: 8080, command: [./helper, http, 0, 0]}'
set -- --set "system={groups: [{name: web, $group}, {name: main, $group}]}" --set time.limit=3s --set 'thresholds={latency: ["max < 100ms"]}'
for case in web:trusted main:doubted; do
    expect 0 -- web "to-${case%:*}" "$@" --set "load.ops.target=${case%:*}"
    store "to-${case%:*}" delay_ns_max=400 late_ns=1000
    "${case#*:}" "to-${case%:*}" "$@" --set "load.ops.target=${case%:*}"
done

# ---------------------------------------------------------------------------------------------- wasted work
# An HTTP client closes the connection at its timeout, so it sees no late response.
expect_outcome 1 '.cells[0].arms | .stable == 0 and .useless == null' -- web wasted --set "$stall" \
    --set 'system.options.command=[./helper, http, 0, -100]' --set 'metastability={within: 3s, for: 1s}'

finish
