#!/bin/bash
# Availability curves of deployments: the default estimator, pinned pods, `import --curve` and --baseline.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

hours() { echo ".downtime[0].seconds_per_year.value / 3600 | between($1; $2)"; }
method() { echo "[.downtime[].method] | unique == [\"$1\"]"; }
change() { echo "claim(\"downtime of web\").topic == \"$1\""; }

# ------------------------------------------------------------------------------------------------- exact baselines
scenario tiers.yaml <<'END'
system: {groups: [{name: db, model: server, nodes: 1}, {name: app, model: server, nodes: 2}]}
availability:
  firstGroup: app
  mttf: 91d
  mttr: 1h
  services: [{name: web, needed: any}]
  nodeGroups: [{name: db, mttf: 91d, mttr: 1h}]
seeds: 1
END
expect_outcome 0 "$(hours 4 4.1)" '.downtime[0].replicas == 2' -- squall run tiers.yaml --out old
expect 2 @unknown-group -- squall check tiers.yaml --set availability.firstGroup=none --set availability.nodeGroups=null
tiers() { squall run tiers.yaml --baseline old --set "system.groups.app.nodes=$1" "${@:2}"; }
expect_outcome 99 "$(change worse)" -- tiers 1
snapshot regression sed -n 3p
expect_outcome 0 "$(change worse)" -- tiers 1 --set baseline.availability=0.1%
expect_outcome 0 "$(change same)" -- tiers 2
expect_outcome 0 "$(change better)" -- tiers 3
# Without a fourth replica, the downtime rises by 0.94 or 1.06 millionths.
for case in 0:same:99m 99:worse:103m; do
    IFS=: read -r code word repair <<<"$case"
    expect 0 -- squall run tiers.yaml --out old --restart --set system.groups.app.nodes=4 --set "availability.mttr=$repair"
    expect_outcome "$code" "$(change "$word")" -- tiers 3 --set "availability.mttr=$repair"
done

# ------------------------------------------------------------------------------------------------- the default estimator
${CC:-cc} -o http-server "$root/tests/cli/http/server.c" || exit 2
scenario web.yaml <<'END'
time: {warmup: 1s, limit: 4s}
system: {model: process, nodes: 2, options: {protocol: http, command: [./http-server], ready: {port: 80}}}
load: {pages: {rate: 2/s, arrivals: poisson, requests: [{path: /}]}}
client: {callers: 1, timeout: 400ms, deadline: 2s, retry: {maxAttempts: 3}}
availability: {mttf: 90d, mttr: 4h, services: [{name: web, needed: any}]}
seeds: 1
END
web() { squall run web.yaml -j1 --recheck 0% "$@"; }
expect_outcome 0 "$(method decompose)" -- web --allow-processes --out measured
expect_outcome 0 "$(method decompose)" -- squall gate measured
expect_outcome 99 "$(change worse)" -- web --allow-processes --baseline measured --set system.nodes=1 --out one
expect_outcome 0 "$(change better)" -- squall gate measured --baseline one
expect_outcome 0 "$(change same)" -- squall gate measured --baseline measured
expect 0 '!warning' -- squall check web.yaml
# Without the permission nothing runs, so even a failing `setup` goes unnoticed.
expect_outcome 0 "$(method exact)" -- web --out calculated --set 'system.options.setup=[/bin/false]' --seeds 1..3 --set seedsPerBoot=3
snapshot no-program answer
expect_outcome 0 "$(method exact)" -- squall gate calculated
# Such a calculation cannot show that the programs meet an objective.
expect_outcome 3 'claim("ignored-key: load").status == 3' -- web --set availability.objective=99.9%
# Neither can it for a built-in model.
expect_outcome 3 'claim("ignored-key: load").status == 3' -- web --set availability.objective=99.9% \
    --set 'system={model: raft, nodes: 3}' --set 'load={users: {rate: 10/s}}'
expect 0 -- squall replay web.yaml --seed 1
expect 2 @processes-not-allowed -- web --set availability.episodes.count=2
expect 2 @processes-not-allowed -- squall doctor web.yaml --set availability.estimator=exact
for setting in estimator=exact correlation=1% machines=3 services.web.failover=1s 'services=[{name: a}, {name: b}]'; do
    expect_outcome 0 '.downtime[0].method | test("exact|binomial")' -- web --allow-processes --set "availability.$setting"
done

# ------------------------------------------------------------------------------------------------- pinned pods
# pods KEYS: calculates the downtime of three pods with these further keys.
pods() {
    cat >pods.yml <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: box}], $1}
END
    squall run pods.yaml "${@:2}"
}
scenario pods.yaml <<'END'
system: {kubernetes: ./pods.yml}
availability: {mttf: 90d, mttr: 4h, services: [{name: web, needed: any}]}
seeds: 1
END
term() { echo "{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [$1]}]}"; }
affinity() { echo "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [$1]}}}"; }
for keys in 'nodeName: a' 'nodeSelector: {kubernetes.io/hostname: a}' "$(affinity "$(term a)")"; do
    expect_outcome 0 "$(hours 16.2 16.21)" -- pods "$keys"
done
snapshot pinned answer
expect_outcome 0 "$(hours 18.1 18.3)" -- pods 'nodeName: a' --set 'availability.zones={count: 3, mttf: 1y, mttr: 2h}'
for keys in 'nodeSelector: {disk: ssd}' "$(affinity "$(term a,b)")" "$(affinity "$(term a), $(term b)")"; do
    expect_outcome 0 "$(hours 0 0.01)" -- pods "$keys"
done
# A free pod is replaced after 350 s, which takes 23.5 minutes for its machine and 5.7 for its zone.
expect_outcome 0 "$(hours 0.48 0.49)" -- pods '' --set system.groups.web.nodes=1 --set 'availability.zones={count: 3, mttf: 1y, mttr: 2h}'

# The service needs one pod of web and two of db. A machine is down for 16.2 hours.
workload() { echo "{name: $1, model: process, nodes: 3, options: {pod: $1, protocol: http, command: [./http-server], readinessProbe: {port: 80, period: 1s}}}"; }
scenario shared.yaml <<END
time: {warmup: 1s, limit: 4s}
system: {groups: [$(workload web), $(workload db), $(workload logs)]}
load: {pages: {target: db, rate: 2/s, requests: [{path: /}]}}
client: {timeout: 400ms, deadline: 2s, retry: {maxAttempts: 3}}
availability:
  mttf: 90d
  mttr: 4h
  services: [{name: web, needed: any}]
  nodeGroups: [{name: logs, mttf: 90d, mttr: 4h, needed: 0}, {name: db, mttf: 90d, mttr: 4h}]
seeds: 1
END
pin() { echo "--set=system.groups.$1.options.controller={nodeName: $2}"; }
shared() { squall run shared.yaml -j1 --recheck 0% --restart "$@"; }
expect_outcome 0 "$(hours 0 0.1)" -- shared "$(pin logs a)"
expect_outcome 0 "$(hours 16.2 16.21)" -- shared "$(pin db a)"
expect_outcome 0 "$(hours 32.3 32.4)" -- shared "$(pin db a)" "$(pin web b)"
expect_outcome 0 "$(hours 16.2 16.21)" -- shared "$(pin db a)" "$(pin web a)"
expect_outcome 0 "$(hours 16.2 16.21)" -- shared "$(pin db a)" "$(pin logs a)"
snapshot shared-machine answer
# The load calls only db, so the episodes must stop all its pods with the machine of logs, or with that of web.
set -- --allow-processes --set 'availability.episodes={count: 2, settle: 4s, window: 8s}' "$(pin db a)" "$(pin logs a)"
expect_outcome 0 "$(hours 16.2 16.3)" -- shared "$@" "$(pin web a)" --set system.groups.web.nodes=1
expect_outcome 0 "$(hours 32.3 32.5)" -- shared "$@" --set system.groups.web.nodes=1 \
    --set 'load={front: {target: web, rate: 2/s, requests: [{path: /}]}, back: {target: db, rate: 2/s, requests: [{path: /}]}}'

# ------------------------------------------------------------------------------------------------- import
cp "$root/scenarios/compose/site/compose.yml" site.yml
squall import site.yml --curve web >site.yaml
expect 0 '!warning' -- squall check site.yaml --set availability.episodes.count=2
# The proxy and the queue are down for 16 hours each.
expect_outcome 0 '[.downtime[].replicas] == [1, 2, 3, 4, 5]' '.downtime[4].seconds_per_year.value / 3600 | between(32; 33)' -- \
    squall run site.yaml --set availability.episodes=null --set availability.services.web1.needed=any
snapshot steps answer
{ cat web.yaml; echo 'sweep: {system.nodes: [1, 2, 3, 4, 5]}'; } >five.yaml
expect 0 '^    5 [a-z]+  ' -- command squall run five.yaml -j1 --recheck 0% --allow-processes --out five \
    --set 'availability.episodes={count: 2, settle: 2s, window: 4s}'
# Only up to 5 machines, episodes reach the states that practically never occur.
stored five "SELECT count(*) FROM episode WHERE class='quorum-lost:1-0'
    AND run_id IN (SELECT run_id FROM episode WHERE class='machine-lost:5-4')" 2
expect 0 -- web --allow-processes --out six --set system.nodes=6 --set 'availability.episodes={count: 2, settle: 2s, window: 4s}'
stored six "SELECT count(*) FROM episode WHERE class='quorum-lost:1-0'" 0
expect 2 @invalid-import -- squall import site.yml --curve queue
expect 2 @unknown-group -- squall import site.yml --curve shop
expect 2 @conflicting-options -- squall import site.yml --curve web --part
expect 0 'nodes .*\{name\}=http://\{name\}.peers:2380' rollouts -- \
    squall import "$root/scenarios/kubernetes/etcd-replicas/manifests.yml" --curve etcd
cat >probed.yml <<'END'
services:
  app: {image: box, ports: ['80'], healthcheck: {test: 'curl http://localhost/healthz'}}
  db: {image: redis}
END
expect 0 '!healthz' 'inZones: true' -- squall import probed.yml --curve app # not squall's wording
cat >etcd.yml <<'END'
services:
  db1: {image: etcd, command: 'etcd --name db1 --initial-cluster=db1=http://db1:2380,db2=http://db2:2380', volumes: ['one:/data']}
  db2: {image: etcd, command: 'etcd --name db2 --initial-cluster=db1=http://db1:2380,db2=http://db2:2380', volumes: ['two:/data']}
volumes: {one: {}, two: {}}
END
squall import etcd.yml --curve db >etcd.yaml
expect 0 'cluster=.\{\{nodes ' '\{\{name\}\}' '!shared:' -- squall check etcd.yaml --normalise --set system.groups.db1.nodes=5
# redis FLAGS SENTINELS: imports a primary and two replicas with these flags.
redis() {
    local replica="{image: redis, command: --replicaof main 6379 $1}"
    echo "services: {main: {image: redis, command: --appendonly yes}, a: $replica, b: $replica,
        s: {image: redis, command: redis-sentinel /s.conf, scale: $2}}" >redis.yml
    squall import redis.yml --curve main
}
redis '' 3 >redis.yaml
expect_outcome 0 '[.downtime[].replicas] == [2, 3, 4, 5]' -- squall run redis.yaml --set availability.episodes=null
expect 2 @invalid-import -- redis '' 2
expect 2 @invalid-import -- redis '--replica-announce-ip a' 3
expect 2 @invalid-import -- redis '--cluster-enabled yes' 3

finish
