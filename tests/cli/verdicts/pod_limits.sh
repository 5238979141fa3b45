#!/bin/bash
# Limits that the run itself does not show: the CPU quota against probes, memory outside pods, and zombies.
# shellcheck disable=SC2119
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -o helper "$root/tests/cli/interference/helper.c" || exit 2
"$root/scenarios/compose/make-image.sh" images box busybox "$PWD/helper" >/dev/null || exit 2

# app OPTIONS: writes s.yaml.
app()
{
    printf 'squall: 2\nname: s\ntime: {warmup: 0s, limit: 1500ms}\nseeds: 1\nchecks: [always: process.runs]\n' >s.yaml
    echo "system: {groups: [{name: app, model: process, nodes: 1, options: {image: ./images, forbiddenLog: {wrong: WRONG}, $1}}]}" >>s.yaml
}
# doubted WORD [OPTION...]
doubted()
{
    expect_outcome 3 ".claims[.answer.claim].topic == \"$1\"" -- run "${@:2}"
}
trusted()
{
    expect_outcome 0 'none(claims("interference"))' -- run "$@"
}

# ---------------------------------------------------------------------------------------------- CPU
# 60 million steps take from 20 ms to 10 s on any machine, and 100 times as long under the quota.
probe='port: 8080, period: 100ms, timeout: 100ms'
slow='protocol: none, command: [helper, http, 60, 0]'
app "$slow, pod: app, livenessProbe: {$probe}"
trusted
app "$slow, cpuQuota: 1ms, pod: app, livenessProbe: {$probe}"
doubted ignored-cpu --seeds 1..2 --set seedsPerBoot=2
for case in 1010000:3 990000:0; do # the stored figure decides
    sqlite3 out/s/results.sqlite "UPDATE computation SET value = ${case%:*} WHERE figure GLOB '*probe_millionths'"
    expect "${case#*:}" -- squall gate out/s
done
expect 0 -- run --set 'accept=["ignored-cpu: app"]'
app "$slow, cpuQuota: 1ms, pod: app, livenessProbe: {port: 8080}, startupProbe: {port: 8080, failures: 100}"
trusted
app "$slow, cpuQuota: 1ms, healthcheck: {test: [CMD, 'true'], interval: 500ms, retries: 1}"
doubted ignored-cpu
trusted --set system.groups.app.options.healthcheck.startPeriod=1h

# The quota is compared with all of the time.
app 'protocol: http, port: 8080, ready: {port: 8080}, command: [helper, http, 0, 60], cpuQuota: 1ms'
load=(--set 'load={ops: {rate: 1/s, arrivals: uniform}}')
trusted "${load[@]}"
holds 'a part of the time was not throttled' [ "$(sqlite3 out/s/results.sqlite \
    "SELECT total(value * (figure = 'work_ns')) > 80 * total(value * (figure = 'cpu_ns')) FROM computation")" = 1 ]
app "protocol: http, port: 8080, command: [helper, http, 0, 60], cpuQuota: 1ms, pod: app, readinessProbe: {$probe}"
doubted ignored-cpu "${load[@]}"

# ---------------------------------------------------------------------------------------------- memory
app "protocol: none, command: [sh, -c, 'dd if=/dev/zero bs=36M count=1 | sleep 9999'], memoryLimit: 32MiB"
doubted exceeded-memory
doubted exceeded-memory --set system.groups.app.options.pod=app
trusted --set system.groups.app.options.memoryLimit=40MiB
# Only the arm without the restart lasts long enough.
app "protocol: http, port: 8080, ready: {port: 8080}, memoryLimit: 32MiB,
    command: [sh, -c, 'helper http 0 0 & sleep 9; dd if=/dev/zero bs=36M count=1 | sleep 9999']"
restart=(--set 'load={ops: {rate: 20/s}}' --set time.limit=11s --set 'accept=[no-cpu-cost]'
    --set 'faults=[{name: kill, kind: NodeChaos, action: kill, at: 4s, duration: 200ms}]')
expect 0 -- run "${restart[@]}"
doubted exceeded-memory "${restart[@]}" --set 'metastability={within: 3s, for: 1s}'

# ---------------------------------------------------------------------------------------------- zombies
orphans="protocol: none, pod: app, livenessProbe: {command: [sh, -c, 'for i in 1 2 3 4 5 6 7 8; do sleep 0.01 & done'], period: 10s}"
app "$orphans, command: [sleep, 9999], stopGracePeriod: 1s"
expect_outcome 0 'claims("interference") | .topic == "thread-limit"' -- run --set time.limit=15s
doubted thread-limit --set time.limit=200s
app "$orphans, command: [sh, -c, 'sleep 9999 & wait']"
trusted --set time.limit=15s

finish
