#!/bin/bash
# Services: names, cluster addresses, loads and the API server (tests/process/pod_network.py).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/pod_network.py" .
run() { squall run "$@" --allow-processes -j1 --recheck 0%; }
program='python3, -Su, ./pod_network.py'
web="
    - name: web
      model: process
      nodes: 2
      options:
        pod: web
        protocol: http
        port: 7000
        command: [$program, serve, '7000', '8']
        labels: {app: web}
        subdomain: peers
        stopGracePeriod: 4s
        readinessProbe: {port: 7001, period: 1s, failures: 1}
        probes: {removed: served when removed, first: served by web-0, second: served by web-1}"

# ---------------------------------------------------------------------------------------------- programs
ports='ports: [{name: line, port: 80, targetPort: 7000}, {port: 80, protocol: UDP, targetPorts: {web: 7000}}]'
cat >cluster.yaml <<END
squall: 2
name: cluster
time: {warmup: 0s, limit: 22s}
system:
  groups: $web
    - name: tester
      model: process
      nodes: 1
      options: {pod: tester, protocol: none, command: [$program, translation], probes: {passed: passed},
                labels: {app: tester}, hostname: me, subdomain: testers, dnsSearch: [extra.test], extraHosts: {legacy: 192.0.2.1}}
network: {endpointDelay: 1s}
services:
  - {name: web, selector: {app: web}, $ports}
  - {name: sticky, selector: {app: web}, sessionAffinity: 1h, $ports}
  - {name: empty, selector: {app: nothing}, $ports}
  - {name: peers, selector: {app: web}, headless: true, $ports}
  - {name: peers, namespace: other, selector: {app: web}, headless: true}
  - {name: everyone, selector: {app: web}, headless: true, publishNotReadyAddresses: true}
  - {name: testers, selector: {app: tester}, headless: true}
  - {name: alias, externalName: alias.other.svc.cluster.local}
  - {name: alias, namespace: other, externalName: Web.default.svc.cluster.local.}
faults: [{name: delete, kind: NodeChaos, action: delete, selector: {node: web-1}, at: 12s}]
checks: [sometimes: {probe: passed}]
seeds: 1
END
expect_outcome 0 'probe("passed") == 1' -- run cluster.yaml

# one COMMAND [OPTIONS [LINE...]]: a pod, and a Service without endpoints.
one()
{
    printf '%s\n' 'squall: 2' 'name: one' 'time: {warmup: 0s, limit: 2s}' 'seeds: 1' \
        "system: {model: process, nodes: 1, options: {pod: main, protocol: none, command: [bash, -c, '$1'], probes: {up: up}, ${2:-}}}" \
        'checks: [always: {invariant: process.runs}, sometimes: {probe: up}]' "services: [${service:-{name: db, headless: true\}}]" \
        "${@:3}" >one.yaml
}

# Only a name that the cluster lacks is reported, and without its search domains.
# shellcheck disable=SC2016 # the variable is the program's
one 'for name in db db-0.db db.default db.default.svc.cluster.local typo a.example; do getent ahosts $name; done; echo up; sleep 9'
expect_outcome 3 '[.claims[].name | select(startswith("refused-"))] | sort == ["refused-lookup: a.example", "refused-lookup: typo"]' -- run one.yaml
one 'getent hosts kubernetes.default.svc.cluster.local || echo up; sleep 9' 'dnsPolicy: Default'
expect_outcome 0 'probe("up") == 1' -- run one.yaml

# Outside a StatefulSet, a pod without `hostname` has no name. A pod without the target port is still an endpoint.
# shellcheck disable=SC2016 # a placeholder
service='{name: db, selector: {app: db}, headless: true, ports: [{port: 1, targetPorts: {}}]}' \
    one 'sleep 1.5; getent hosts db && ! getent hosts ${{pod}}.db && echo up; sleep 9' \
    'labels: {app: db}, subdomain: db, controller: {kind: Pod}' 'network: {endpointDelay: 1ms}'
expect_outcome 0 'probe("up") == 1' -- run one.yaml

# A program that crashes without the API server has not failed. It has if the scenario accepts that.
call='echo up; sleep 1; : </dev/tcp/kubernetes.default/443 || kill -SEGV $$'
one "$call"
expect_outcome 3 '.claims[.answer.claim].topic == "api-server"' 'signatures == []' -- run one.yaml
one "$call" '' 'accept: [api-server]'
expect_outcome 1 'any(signatures[]; contains("SIGSEGV") or contains("signal 11"))' -- run one.yaml

# ---------------------------------------------------------------------------------------------- probes
# probes STATUS PATH [ADDRESS [KEYS]]: the exit status of a run with this readiness probe.
probes()
{
    scenario probe.yaml <<END
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 1
  options: {pod: main, protocol: none, command: [$program, respond, '${3:-}'], readyTimeout: 4s,
            readinessProbe: {port: 80, path: '$2', period: 1s}, ${4:-}}
checks: [always: process.runs]
accept: [nothing-checked]
seeds: 1
END
    expect_outcome "$1" "any(.claims[]; .topic == \"pod-limit\") == ($1 == 3)" -- run probe.yaml
}
probes 0 '/a/b?to=../Up'
probes 1 '/a/b?to=Up'
probes 1 '/?to=http://10.0.0.1/down'
probes 3 '/?to=http://10.0.0.1:81/Up'
probes 0 /endless
probes 0 /Up '' 'livenessProbe: {port: 80, path: /broken, period: 100ms}, forbiddenLog: {killed: terminated}'
probes 0 /Up '' 'livenessProbe: {port: 80, path: /stalled, period: 100ms, timeout: 50ms}, forbiddenLog: {killed: terminated}'
probes 1 /Up ::

# ---------------------------------------------------------------------------------------------- loads
cat >load.yaml <<END
squall: 2
name: load
time: {warmup: 0s, limit: 14s}
system:
  groups: $web
network: {endpointDelay: 1s}
services: [{name: web, selector: {app: web}, ports: [{port: 80, targetPort: 7000}]}]
load: {shop: {rate: 10/s}}
client: {retry: {maxAttempts: 1}}
thresholds: {failures: [count < 1]}
seeds: 1
END
closes=(--set 'load.shop.requests=[{path: /, headers: {Connection: close}}]')
# Kept connections stay with the unready pod, also after it has ended another one. New ones avoid it.
expect_outcome 0 'probe("removed") == 1' -- run load.yaml --set 'load.shop.requests=[{path: /once}]' --set client.count=8
expect_outcome 0 'probe("removed") == 1' 'probe("second") == 1' -- run load.yaml
expect_outcome 0 'probe("removed") == 0' 'probe("first") == 1' -- run load.yaml "${closes[@]}"
expect_outcome 0 'probe("removed") == 1' -- run load.yaml "${closes[@]}" --set load.shop.service=none --set client.route=random

# A server that quits at once loses requests until its endpoint is gone. One that waits loses none.
deletes=(--set 'faults=[{name: delete, kind: NodeChaos, action: delete, selector: {node: web-0}, at: 1s}]' "${closes[@]}")
expect_outcome 0 'probe("first") == 1' -- run load.yaml "${deletes[@]}"
quits=(--set 'system.groups.web.options.environment={QUITS: now}')
expect_outcome 99 -- run load.yaml "${deletes[@]}" "${quits[@]}"
expect_outcome 99 'probe("client.no-endpoints") == 1' -- run load.yaml "${closes[@]}" --set system.groups.web.nodes=1
expect 0 'stale endpoint' -- squall replay load.yaml --allow-processes --seed 1 "${deletes[@]}" "${quits[@]}" \
    --set faults.delete.at=1050ms

# The Service also selects another workload. A Job that has completed is no endpoint, and any other pod is.
# shares OPTIONS
shares()
{
    sed "s/^network:/    - {name: other, model: process, nodes: 1, options: {pod: other, protocol: none, labels: {app: web}, $1}}\n&/" \
        load.yaml >shared.yaml
}
shares 'command: [echo], oneShot: setup, restartPolicy: Never'
expect_outcome 0 'probe("removed") == 0' -- run shared.yaml "${closes[@]}" --set client.route=random
shares "command: [sleep, '999']"
expect_outcome 99 -- run shared.yaml "${closes[@]}" --set time.limit=3s
shares "command: [busybox, httpd, -f, -p, '7000']"
expect_outcome 3 'any(claims("interference"); .topic == "unshared-network")' -- run shared.yaml "${closes[@]}" --set time.limit=3s

expect 0 '!warning' -- squall check load.yaml
expect 0 @unknown-service -- squall check load.yaml --set 'services.web.selector={statefulset.kubernetes.io/pod-name: web-1}'
expect 2 @invalid-target -- squall check load.yaml --set 'services.web.selector={app: typo}'
metrics='{name: metrics, selector: {app: web}, ports: [{port: 9}]}'
peers='{name: peers, selector: {app: web}, headless: true, ports: [{port: 7000}]}'
expect 2 @invalid-target -- squall check load.yaml --set 'services.web.ports=[{port: 9}]'
expect 0 '!warning' -- squall check load.yaml --set 'services.web.ports=[{port: 9}]' --set load.shop.service=none
sed "s/^services: .*/services: [$metrics, $peers]/" load.yaml >peers.yaml
expect 0 '!warning' -- squall check peers.yaml
expect 0 @ignored-key -- squall check load.yaml --set client.route=random
expect 2 @unknown-service -- squall check load.yaml --set load.shop.service=web.other
expect 2 @invalid-target -- squall check load.yaml --set load.shop.service=web --set system.groups.web.options.port=7001

# ---------------------------------------------------------------------------------------------- bad input
# refuses ID SERVICES [OPTIONS [LINE]]
refuses()
{
    service=$2 one 'sleep 9' "${@:3}"
    expect 2 "@$1" -- squall check one.yaml
}
refuses missing-key '{name: db}'
refuses duplicate-name '{name: db, headless: true}, {name: db, headless: true}'
refuses duplicate-name '{name: kubernetes, headless: true}'
refuses duplicate-name '{name: db, address: 10.247.0.1, ports: [{port: 1}]}'
refuses duplicate-name '{name: db, ports: [{port: 1}, {port: 1}]}'
refuses invalid-value '{name: db, address: 10.96.0.1, ports: [{port: 1}]}'
refuses conflicting-keys '{name: db, headless: true, sessionAffinity: 1s}'
refuses invalid-name '{name: db, externalName: a..b}'
refuses unknown-group '{name: db, ports: [{port: 1, targetPorts: {other: 2}}]}'
refuses invalid-name '' 'namespace: a.b'
refuses inapplicable-key '' 'aliases: [db]'
refuses reversed-range '' '' 'network: {endpointDelay: {min: 2s, max: 1s}}'

finish
