#!/bin/bash
# Experiments evaluate their points as `squall run` does.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root"/tests/cli/interference/{no-cpu-cost.yaml,helper.c} .
${CC:-cc} -o helper helper.c || exit 2

# A server that only waits passes without a CPU cost. One that computes as much as its CPU limit allows does not.
sed -i 's/, host: .*/}/' no-cpu-cost.yaml
expect 0 -- squall map no-cpu-cost.yaml --allow-processes --load 10/s --trigger 1s
sed 's|protocol: client.*]|protocol: http, port: 8080, command: [./helper, http, 0, 2], cpuQuota: 1ms|' no-cpu-cost.yaml >busy.yaml
expect_outcome 3 '.claims[.answer.claim].topic == "ignored-cpu"' -- squall run busy.yaml --allow-processes \
    --set system.options.cpuPerRequest=1us
replays_doubt ignored-cpu

# experiment COMMAND [OPTION...]
experiment()
{
    squall "$1" busy.yaml --allow-processes --jobs 1 --quiet --out "$1" "${@:2}"
}
figures="SELECT count(*) FROM experiment_value WHERE series IN ('median', 'up', 'down', 'area', 'censored')"
stable="SELECT count(*) FROM experiment_value WHERE series = 'region' AND note = 'stable'"
accept='accept=[ignored-cpu]'

set -- --load 10/s,20/s --trigger 500ms,1s
expect 3 ignored-cpu cpuPerRequest -- experiment map "$@"
stored map "$stable" 0
expect 0 -- squall report map
expect 0 cpuPerRequest -- cat map/report/index.html
holds 'the chart shows a doubted point' [ "$(cut -d, -f9 map/report/data/map.csv | grep -cx 1)" = 4 ]
expect 0 -- experiment map "$@" --set "$accept"
stored map "$stable" 2
expect 3 ignored-cpu -- experiment map --load 10/s --trigger 500ms..1s/3 --points edge
stored map "SELECT count(*) FROM experiment_value WHERE series = 'alike'" 0

expect 3 ignored-cpu -- experiment tip --trigger 500ms..1s
stored tip "$figures" 0
expect 3 ignored-cpu -- experiment recovery --load 10/s
stored recovery "$figures" 0
expect 0 -- experiment recovery --load 10/s --set "$accept"
stored recovery "$figures" 1
expect 3 ignored-cpu -- experiment hysteresis --load 5/s,10/s --dwell 4s
stored hysteresis "$figures" 0
expect 0 -- experiment hysteresis --load 5/s,10/s --dwell 4s --set "$accept"

# A system that never serves a request has no capacity.
set -- --load 10/s --set "$accept" --restart \
    --set 'system.options={protocol: http, port: 81, command: [./helper, http, 0, 0], ready: {port: 8080}}'
expect 3 untested-load -- experiment map "$@" --trigger 1s
expect 3 untested-load -- experiment recovery "$@"
stored recovery "$figures" 0

# The scenario's `expect` is about its own load, so it excuses no point.
expect 3 ignored-cpu -- experiment map --load 10/s --trigger 1s --set 'expect={verdicts: {metastable: all}}'

scenario lossy.yaml <<'END'
time: {warmup: 0s, limit: 8s}
system: {model: server, nodes: 2, options: {serviceTime: 10ms}}
load: {users: {rate: 20/s, arrivals: poisson}}
client: {timeout: 500ms}
faults: [{name: loss, kind: NetworkChaos, action: loss, mode: all, loss: 50%, at: 1s, duration: 1s}]
metastability: {trigger: loss, within: 4s, for: 1s, probe: none}
seeds: 1
END
# The nodes send each other no messages that could be lost.
expect 3 -- squall run lossy.yaml
expect 3 'fault loss' -- squall map lossy.yaml --load 20/s --trigger 1s,2s
# A trigger that is too short for any effect, and a load that always fails, are valid points.
sed 's/NetworkChaos/NetworkChaos, clients: true/' lossy.yaml >clients.yaml
expect 3 'fault loss' -- squall map clients.yaml --load 20/s --trigger 1ns,2ns
expect 0 -- squall map clients.yaml --load 20/s,2000/s --trigger 1ns,1s

finish
