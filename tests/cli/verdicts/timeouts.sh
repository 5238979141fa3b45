#!/bin/bash
# Requests that timed out, in thresholds on latency and on success.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 1s, limit: 21s}
system: {model: server, nodes: 1, options: {serviceTime: 1ms}}
load: {ops: {rate: 20/s, arrivals: uniform}}
client: {timeout: 500ms, deadline: none, retry: {maxAttempts: 1}}
faults: [{name: hang, kind: NodeChaos, action: pause, at: 5s, duration: 4s}]
seeds: 1
END
# limits STATUS THRESHOLDS [OPTION...]: the status is that of the campaign, and of its worst threshold.
limits()
{
    expect_outcome "$1" "[claims(\"threshold\").status] | max == $1" -- run --set "thresholds={$2}" "${@:3}"
}

# 17% of the requests time out.
limits 0 'latency: ["p(80) < 100ms", "p(90) > 400ms", "min < 100ms"]'
limits 99 'latency: ["p(90) < 400ms"]'
# A latency that the timeouts hide is a lower bound, so its figure has a qualifier.
expect_outcome 99 '[claims("threshold").observed | test("^[0-9]")] == [true, false]' -- \
    run --set 'thresholds={latency: ["p(80) < 1us", "p(90) < 400ms"]}'
for condition in 'p(90) < 1s' 'p(90) > 1s' 'avg < 1s' 'max < 1s'; do
    limits 3 "latency: [\"$condition\"]"
done
shows client.timeout
expect_outcome 3 'claims("threshold").gap == "client-timeout"' -- squall gate out/s
limits 0 'latency: ["max < 5s"]' --set client.timeout=6s
limits 0 'latency: ["max < 100ms"]' --set time.warmup=10s --set 'accept=[untested-fault]'
# The wait includes all attempts.
limits 99 'latency: ["p(95) < 1s"]' --set 'client.retry={maxAttempts: 3}'
# The end of the run hides no hanging request.
limits 99 'latency: ["p(95) < 1s"]' --set client.timeout=1m --set time.limit=8s
expect_json 0 '.crossed_thresholds | length == 1' -- squall replay s.yaml --seed 1 --format json \
    --set 'thresholds={latency: ["p(90) < 400ms", "p(80) < 400ms"]}'

# The default timeout does not prove a failure if it is below the allowed latency. The user's own does.
for threshold in 'success: ["rate == 100%"]' 'failures: ["count < 1"]' 'goodput: ["rate > 19/s"]' 'availability: ["rate > 99%"]'; do
    limits 3 "$threshold, latency: [\"p(99) < 5s\"]"
    limits 99 "$threshold, latency: [\"med < 500ms\"]"
    limits 99 "$threshold, latency: [\"p(99) < 5s\"]" --set client.timeout=400ms
done
expect 99 -- squall gate out/s
{ cat s.yaml && echo 'sweep: {client.timeout: [100ms, 500ms, 5s]}'; } >swept.yaml
expect_outcome 99 '[.cells[].status] == [99, 99, 0]' '.answer.meeting == [2]' -- squall run swept.yaml --out swept \
    --set 'thresholds={success: ["rate == 100%"], latency: ["p(99) < 5s"]}'
limits 99 'goodput: ["rate > 21/s"], latency: ["p(99) < 5s"]'
limits 99 '"failures{status:timeout}": ["count < 1"], latency: ["p(99) < 5s"]'

# Each region has its own timeouts.
regions=(--set 'regions={near: {at: [50, 8]}, far: {at: [51, 8]}}'
    --set 'load={a: {rate: 20/s, region: near, client: {timeout: 6s}}, b: {rate: 20/s, region: far}}')
limits 0 '"latency{region:near}": ["max < 5s"]' "${regions[@]}"
limits 3 '"latency{region:far}": ["max < 5s"]' "${regions[@]}"

# A hop has no latency for the requests that its caller abandoned.
if has_programs; then
    ${CC:-cc} -o helper "$root/tests/cli/interference/helper.c" || exit 2
    web=(--set 'system={model: process, nodes: 1, options: {protocol: http, port: 8080, command: [./helper, http, 0, 0]}}')
    limits 3 '"latency{from:ops,to:main}": ["p(99) < 5s"]' "${web[@]}"
    limits 0 '"latency{from:ops,to:main}": ["med < 5s"]' "${web[@]}"
fi

finish
