#!/bin/bash
# The loads that `squall import` writes for manifests, and what their test says about planned maintenance.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

# ------------------------------------------------------------------------------------------------- dropped requests
"$root/scenarios/compose/make-image.sh" images box busybox
# web SECONDS: the server exits at SIGTERM, which its preStop hook delays by that time.
web() {
    cat >web.yaml <<END
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: server
          image: box
          command: [sh, -c, 'trap exit TERM; echo hello >/tmp/index.html; httpd -f -p 8080 -h /tmp & wait']
          lifecycle: {preStop: {exec: {command: [sleep, '$1']}}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 8080}]}}
END
}
run() {
    squall run test.yaml --allow-processes -j1 --recheck 0% --seeds 1 --set outages.within=10s --set network.endpointDelay=1s \
        --set outages.nodeLoss=[] --set outages.minDuration=1s --set outages.maxDuration=1s "$@"
}
is_reported='any(.outage_notes[]; .topic == "pod-case")'

web 0
squall import web.yaml --image-path images >test.yaml
# The drain ends before the first request fails.
expect_outcome 0 '.outage_loads[0].failed == null' "$is_reported" -- run --set outages.case=drain-web
expect_outcome 0 "$is_reported" -- run --set outages.case=rollout-web
snapshot answer sed -n 3,4p
web 3
expect_outcome 0 "$is_reported | not" -- run --set outages.case=rollout-web

# ------------------------------------------------------------------------------------------------- Sentinel
# redis PORT: only this port has a Service. A script writes the configuration, so no setting shows replication.
redis() {
    cat >redis.yaml <<END
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: cache}
spec:
  replicas: 3
  selector: {matchLabels: {app: cache}}
  template:
    metadata: {labels: {app: cache}}
    spec:
      containers:
        - {name: server, image: redis, command: [redis-server, /data/redis.conf]}
        - {name: watcher, image: redis, command: [redis-sentinel, /data/sentinel.conf], ports: [{containerPort: 26379}]}
        - {name: metrics, image: exporter, ports: [{containerPort: 9121}]}
---
{apiVersion: v1, kind: Service, metadata: {name: cache}, spec: {selector: {app: cache}, ports: [{port: $1}]}}
END
    squall import redis.yaml 2>/dev/null | sed '/^ *#/d' >redis-test.yaml
}
redis 26379
holds 'Redis gets a load if a Service exposes its Sentinel' grep -q 'protocol: redis' redis-test.yaml
redis 9121
holds 'and otherwise none' test "$(grep -c 'protocol: redis' redis-test.yaml)" = 0

# ------------------------------------------------------------------------------------------------- the path of clients
# service NAME SELECTOR
service() { printf -- '---\n%s\n' "{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {selector: {$2}, ports: [{port: 6379}]}}"; }
# stateful NAME CONTAINER
stateful() {
    echo "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: $1}, spec: {replicas: 2, selector: {matchLabels: {app: $1}},
        template: {metadata: {labels: {app: $1}}, spec: {containers: [{name: main, $2}]}}}}"
    service "$1-all" "app: $1"
}
imported() { squall import "$@" | python3 -c 'import json, sys, yaml; print(json.dumps(yaml.safe_load(sys.stdin)))'; }
stateful db 'image: redis, args: [--appendonly, "yes", --requirepass, word]' >db.yaml
stateful front 'image: haproxy' >front.yaml
service db 'statefulset.kubernetes.io/pod-name: db-0' >first.yaml
service other 'statefulset.kubernetes.io/pod-name: db-1' >second.yaml
expect_json 0 '.load.db.service == "db"' '.checks != null' -- imported db.yaml first.yaml
expect_json 0 '.load == null' -- imported db.yaml first.yaml second.yaml
expect_json 0 '.load | keys == ["front"] and .front.service == null' '.checks != null' \
    '.system.groups.front.options.credentials.password == "word"' -- imported db.yaml front.yaml
stateful admin 'image: adminer' | sed 's/ports: .*/type: NodePort, ports: [{port: 8080}]}}/' >admin.yaml
expect_json 0 '.load | keys == ["web"]' -- imported web.yaml admin.yaml
printf 'apiVersion: v1\nkind: Secret\n---\napiVersion: a.example/v1\nkind: Database\n' >custom.yaml
expect 2 "'Database'" -- squall import custom.yaml

finish
