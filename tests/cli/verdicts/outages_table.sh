#!/bin/bash
# The table of an outage test and its check. tests/unit/test_load_outage.c covers the rules for one load.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >shop.yaml <<'END'
squall: 2
name: shop
time: {warmup: 0s}
system:
  groups:
    - name: front
      model: proxy
      nodes: 1
      options: {target: api}
      client: {target: api, timeout: 100ms, route: round-robin, retry: {maxAttempts: 2, elsewhere: true}}
    - {name: api, model: server, nodes: 2}
    - {name: db, model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: full}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: front, rate: 5/s, workload: {readProportion: 100%, updateProportion: 0%}}
  rows: {target: db, rate: 3/s, workload: {recordCount: 1000, readProportion: 50%, updateProportion: 50%}}
outages: {minDuration: 10s, maxDuration: 10s, within: 5s}
checks: [always: no-lost-acked-write]
seeds: 1
END
shop() { squall run shop.yaml -j1 --recheck 0% "$@"; }
row() { echo ".outages[] | select(.service == \"$1\") | $2"; }
note() { echo ".outage_notes[] | select(.topic == \"$1\") | .text | test(\"$2\")"; }

# --------------------------------------------------------------------------------------------- the whole table
table=(
    '[.outages[].service] == ["front", "api", "db"]'
    "$(row front 'is({role: "single-point-of-failure", kill: "down", partition: "down", recovery: "in-time", data: "not-tested"})')"
    "$(row api 'is({role: "redundant", nodes: 2, kill: "none", partition: "none", recovery_s: 0})')"
    "$(row db 'is({role: "single-point-of-failure", data: "kept", lost_in: ""})')"
    "$(note single-point-of-failure 'front.*pages.*db.*rows')"
    '.outage_loads[] | select(.case == "kill-db" and .load == "rows") | is({success_before: 1, failed: 1, error: "connection-refused"})'
    '.outage_loads[] | select(.case == "partition-db" and .load == "rows") | .error == "timeout"'
    '.outage_loads[] | select(.case == "kill-db" and .load == "pages") | is({impact: "none", failed: 0})'
    'claim("requests-recover").result == "PASS"'
)
expect_outcome 0 "${table[@]}" -- shop --out whole --format markdown=table.md
holds 'Markdown has a row for each service' test "$(grep -cE '^\| (front|api|db) \| [12] \|' table.md)" -eq 3
expect_outcome 0 "${table[@]}" -- squall gate whole
shows 'outage='
expect 0 '^    front .*100%' '^    db .*100%' '!outage=' -- env COLUMNS=100 squall gate whole
holds 'the summary fits a screen' awk 'length > 100 && !/results.sqlite/ || NR > 30 { exit 1 }' "$log"
if command -v gnuplot >/dev/null; then
    expect 0 -- squall report whole --plot outages
    holds 'the report has the chart' test -s whole/report/img/outages.svg -a "$(grep -c 'id="outages"' whole/report/index.html)" -eq 1
fi

# ------------------------------------------------------------------------------- controls that flip its entries
api=(--set outages.kill=api --set outages.partition=api --set 'outages.powerLoss=[]' --set outages.freshPowerLoss=false)
front=system.groups.front.client
expect_outcome 0 "$(row api 'is({role: "single-point-of-failure", kill: "down"})')" -- shop "${api[@]}" --set system.groups.api.nodes=1
expect_outcome 0 "$(row api 'is({role: "degraded", kill: "partial"})')" -- shop "${api[@]}" --set "$front.retry={maxAttempts: 1}"
expect_outcome 0 "$(row api 'is({role: "redundant", partition: "slower"})')" -- shop "${api[@]}" --set $front.timeout=600ms
expect_outcome 0 "$(row api 'is({role: "redundant", kill: "failover"})')" \
    '.outage_loads[] | select(.case == "kill-api" and .load == "pages") | .failover_s | between(0.5; 5)' \
    -- shop "${api[@]}" --set "$front.retry={maxAttempts: 1}" --set "$front.outlierDetection={enabled: true, maxEjectionPercent: 50%}"

db=(--set outages.kill=db --set 'outages.partition=[]' --set outages.powerLoss=db --set outages.freshPowerLoss=false)
expect_outcome 1 "$(row db 'is({data: "lost", lost_in: "power-loss", partition: "not-tested"})')" \
    -- shop "${db[@]}" --set system.groups.db.options.synchronous=off
expect_outcome 0 "$(row db '.data == "kept"')" -- shop "${db[@]}" --set 'checks=[]'
expect_outcome 1 "$(row db '.data == "lost"')" -- shop "${db[@]}" --set 'checks=[]' --set system.groups.db.options.synchronous=off

# Another axis of the sweep repeats the services.
echo 'sweep: {system.groups.api.nodes: [1, 2]}' >>shop.yaml
expect_outcome 0 '[.outages[].role] == ["single-point-of-failure", "redundant"]' -- shop "${api[@]}"

# ----------------------------------------------------------------------------------------------------- the check
# After a restart, `site` lacks its page for DELAY seconds.
cat >site.yaml <<'END'
squall: 2
name: site
time: {warmup: 0s}
system:
  groups:
    - name: site
      model: process
      nodes: 1
      options:
        protocol: http
        ready: {port: 80}
        environment: {DELAY: "3"}
        command:
          - busybox
          - sh
          - -c
          - >-
            if [ -e index.html ]; then busybox rm index.html; (busybox sleep $DELAY; echo hi >index.html) & else echo hi >index.html; fi;
            exec busybox httpd -f -h .
    - {name: other, model: server, nodes: 1}
    - {name: idle, model: process, nodes: 2, options: {protocol: none, command: [busybox, sleep, "1000"]}}
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: site, rate: 2/s, arrivals: uniform}
  healthy: {target: other, rate: 50/s}
outages: {kill: site, partition: [], powerLoss: [], freshPowerLoss: false, minDuration: 5s, maxDuration: 5s, within: 5s}
seeds: 1
END
site() { squall run site.yaml --allow-processes -j1 --recheck 0% "$@"; }
delay=system.groups.site.options.environment.DELAY
expect_outcome 0 "$(row site '.recovery == "in-time" and (.recovery_s | between(3; 4))')" -- site
expect_outcome 1 "$(row site '.recovery == "late" and (.recovery_s | between(8; 9))')" -- site --set $delay=8
expect_outcome 1 "$(row site '.recovery == "never"')" 'signatures == ["requests-recover pages"]' \
    '.outage_loads[] | select(.load == "healthy") | .recovery == "in-time"' -- site --set $delay=1000
expect_outcome 0 "$(row site '.recovery == "never"')" \
    -- site --set $delay=1000 --set 'knownDefects=[{signature: requests-recover pages, reason: it is planted}]'
expect_outcome 3 'claim("requests-recover").result == "UNKNOWN"' "$(row site '.recovery == "failed-before"')" \
    -- site --set 'load.pages.requests=[{path: /absent}]'

# Replicas that no request reaches show no redundancy, and a fault that no client notices is an answer.
expect_outcome 0 "$(row idle 'is({role: "not-needed", kill: "none", partition: "none"})')" \
    -- site --set outages.kill=idle --set outages.partition=idle
finish
