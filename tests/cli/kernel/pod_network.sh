#!/bin/bash
# The containers of a pod share its address, ports and links (tests/process/pod_network.py).
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cp "$root/tests/process/pod_network.py" .
run() { squall run "$@" --allow-processes -j1 --recheck 0%; }
# container NAME POD COMMAND [OPTIONS]
container()
{
    echo "  - {name: $1, model: process, nodes: 1, options: {pod: $2, protocol: ${protocol:-none}, command: [sh, -c, '$3'], ${4:-}}}"
}
program='exec python3 -Su pod_network.py'
program=${program/pod_network.py/$work/pod_network.py}
ports='ports: [{port: 80, targetPort: 7000}, {port: 80, protocol: UDP, targetPort: 7000}]'

cat >shared.yaml <<END
squall: 2
name: shared
time: {warmup: 0s, limit: 6s}
system:
  groups:
$(container app app "$program serve 7000" 'labels: {app: app}')
$(container second app "$program serve 8000")
$(container tester app "$program sidecar" 'probes: {passed: passed}')
$(container far far "$program serve 7000" 'labels: {app: far}')
network: {endpointDelay: 0s, links: [{between: [group=app, group=far], latency: 20ms}]}
services: [{name: app, selector: {app: app}, $ports}, {name: far, selector: {app: far}, $ports}]
faults: [{name: cut, kind: NetworkChaos, action: partition, selector: {group: app}, at: 3s, duration: 2s}]
checks: [sometimes: {probe: passed}]
seeds: 1
END
expect_outcome 0 'probe("passed") == 1' 'fault("cut").changed > 0' -- run shared.yaml

# The address answers before the main container has started, and an init container reaches other pods.
cat >early.yaml <<END
squall: 2
name: early
time: {warmup: 0s, limit: 2s}
system:
  groups:
$(container app app 'sleep 99')
$(container proxy app "$program serve 8000" 'container: sidecar')
$(container wait app 'until getent hosts visitor; do sleep 1; done' 'container: init')
$(container visitor visitor "sleep 3; $program visitor" "labels: {app: visitor}, probes: {passed: passed},
      readinessProbe: {command: [sh, -c, 'exit 0'], initialDelay: 5s, period: 1s}")
services: [{name: visitor, selector: {app: visitor}, headless: true}]
checks: [sometimes: {probe: passed}]
seeds: 1
END
expect_outcome 0 'probe("passed") == 1' -- run early.yaml

# A load reaches a sidecar through the Service. One that misses it is no failure of the program.
cat >proxy.yaml <<END
squall: 2
name: proxy
time: {warmup: 1s, limit: 2s}
system:
  groups:
$(protocol=http container app app 'sleep 99' 'labels: {app: app}, port: 7000')
$(protocol=http container proxy app "$program serve 7000" 'port: 7000')
services: [{name: app, selector: {app: app}, $ports}]
load: {shop: {rate: 20/s, target: proxy, service: app}}
thresholds: {failures: [count < 1]}
seeds: 1
END
expect_outcome 0 -- run proxy.yaml
expect_outcome 3 'any(claims("interference"); .topic == "unshared-network")' -- run proxy.yaml --set load.shop.target=app
advice_works unshared-network run proxy.yaml

finish
