#!/bin/bash
# The story of a threshold or a command check follows one request through real programs, and shrinking keeps the failure.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

compile -pthread -o order_desk "$root/tests/process/order_desk.c"
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 2s}
system:
  groups:
    - name: front
      model: process
      nodes: 1
      options: {protocol: http, port: 8080, command: [./order_desk, front], environment: {REPAIRED: "0"}, ready: {port: 8080}}
    - name: back
      model: process
      nodes: 1
      options: {protocol: none, command: [./order_desk, back], environment: {REPAIRED: "0"}, ready: {port: 8080}}
load:
  users: {target: front, rate: 20/s, duration: 1200ms, requests: [{method: POST, path: "/orders/{value}"}]}
seeds: 1..1
END
sed 's/^name: s/name: twice/' s.yaml >twice.yaml
cat >>s.yaml <<'END'
client: {timeout: 1s, deadline: none, retry: {maxAttempts: 1}}
faults:
  - {name: hiccup, kind: NodeChaos, action: pause, selector: {group: front}, at: 210ms, duration: 10ms}
  - {name: deploy, kind: NodeChaos, action: kill, selector: {group: back}, at: 820ms, duration: 100ms}
thresholds:
  failures: [count == 0]
  "failures{from:front,to:back}": [rate < 0.1%]
  "latency{from:front,to:back}": [avg < 100ms, p(99) < 100ms]
  "requests{from:front,to:back}": [rate < 1/s]
  "connections{from:front,to:back}": [count < 2]
  "amplification{from:front,to:back}": [value < 0.1]
  "in-flight{from:users,to:front}": [max < 2]
END
cat >>twice.yaml <<'END'
client: {timeout: 300ms, deadline: none, retry: {maxAttempts: 3}}
faults:
  - {name: stall, kind: NodeChaos, action: pause, selector: {group: back}, at: 500ms, duration: 390ms}
checks:
  - always: {name: stored-once, selector: {group: back}, command: 'test -s orders && test -z "$(sort orders | uniq -d)"'}
END
repair=(--set system.groups.front.options.environment.REPAIRED=1 --set system.groups.back.options.environment.REPAIRED=1)
crossed='[.claims[] | select(.kind == "threshold" and .status == 99)]'

# A replay computes the figures of hops as a campaign does. Three requests are in flight, and the story stays with one.
expect_outcome 99 "$crossed | length == 8" -- run
alone=$(jq -c "[.. | objects | select(has(\"claims\"))][0] | $crossed | map({name, observed}) | sort" "$json")
expect_replay 0 "(.crossed_thresholds | sort) == $alone" -- squall replay out/s --allow-processes --record s.trace
expect 0 'users > front-1 +POST /orders/15 -> 502' 'front-1 > back-1 +POST /orders/15 ' 'fault +deploy' '!hiccup' \
    -- squall trace out/s --allow-processes --to text
stored out/s "SELECT count(*) FROM story WHERE kind = 'message' AND text LIKE 'POST%' AND text NOT LIKE '%/15 %'" 0
expect 0 'users > front-1 +POST /orders/15 ' 'front-1 > back-1 +POST /orders/15 ' \
    -- squall trace out/s --allow-processes --to text --check 'failures{from:front,to:back}'

expect 0 -- squall shrink -q -j1 out/s --allow-processes -o small.yaml --max-runs 8
expect 0 'name: deploy' 'REPAIRED: "?0"?$' 'node: back-1$' -- cat small.yaml
expect_outcome 0 -- squall run small.yaml --allow-processes --recheck 0% "${repair[@]}"

# The story of a command check shows the retries, and not the last traffic.
expect_outcome 1 -- squall run twice.yaml --allow-processes --recheck 0%
stored out/twice "SELECT count(*) || ' ' || min(who) FROM story WHERE kind = 'message' AND text LIKE '%POST /orders/8 %'" '6 front-1'
stored out/twice "SELECT count(*) FROM story WHERE kind = 'message' AND start_ns > 1e9" 0
expect 0 -- squall shrink -q -j1 out/twice --allow-processes -o once.yaml --max-runs 4
expect 0 "name: stored-once" "target: front" -- cat once.yaml
expect_outcome 0 -- squall run once.yaml --allow-processes --recheck 0% "${repair[@]}"
expect 0 'counter process' -- squall replay out/twice --allow-processes --stop-before-failure
expect 0 '!counter process' -- squall replay out/twice --allow-processes --stop-before-failure --node back-1 --exec true

# A program that exits keeps its command check, and is never called ready while its health check fails.
sed -e 's/^name: twice/name: sick/; s/action: pause/action: kill/; /^load:/,+1d; /^client:/d; s/test -s orders && .*"/true/' \
    -e 's/\[.\/order_desk, back\].*}}/[sh, -c, "test -e seen \&\& rm up; test -e seen || touch up seen; sleep 99"], readyTimeout: 500ms,\n        healthcheck: {test: [CMD, test, -e, up], interval: 100ms}}/' \
    twice.yaml >sick.yaml
expect 1 'back-1 +boots \(boot 2\)$' -- squall replay sick.yaml --allow-processes --seed 1 --reruns 0
expect 0 'name: stored-once' -- squall shrink -q -j1 sick.yaml --allow-processes --seed 1 --max-runs 2
finish
