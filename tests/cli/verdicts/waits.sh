#!/bin/bash
# The times that squall chooses follow what a run shows, and those of the scenario are requirements.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
"$root/scenarios/compose/make-image.sh" images box busybox
run() { squall run test.yaml --allow-processes -j1 --recheck 0% -s 1 "$@"; }
one() { run --set faultMix=null --set load.web.rate=1/s --set "outages.case=$1" "${@:2}"; }
load() { echo ".outage_loads[0] | $1"; }

# ------------------------------------------------------------------------------------------------- pods
cat >web.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: box
          env: [{name: START, value: "0"}]
          command: [sh, -c, 'trap exit TERM; sleep $START; httpd -f -h /etc & wait']
          readinessProbe: {httpGet: {path: /hosts, port: 80}}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
END
squall import web.yaml --image-path images >test.yaml
# After the sixth kill, the kubelet backs off for 160 s.
kills=$(for at in 20 25 40 65 110 195; do echo -n "{name: k$at, kind: NodeChaos, action: kill, at: ${at}s, duration: 1s},"; done)
kills=(--set "faults=[$kills]" --set time.limit=290s)
expect_outcome 0 "$(load '.recovery_s > 150')" 'any(.outage_notes[]; .topic == "restart-backoff")' -- one faults "${kills[@]}" --recheck 100%
expect 1 -- one faults "${kills[@]}" --set outages.within=75s
# The rollout outlasts the planned run.
sed -i 's/"0"/"150"/; s/^spec:/&\n  replicas: 3/' web.yaml
expect 0 -- one rollout-web
expect 3 -- one rollout-web --set outages.within=75s
# squall adds at most 20 minutes.
sed -i 's/"150"/"270"/; s/replicas: 3/replicas: 4\n  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0}}/' web.yaml
expect 0 -- one rollout-web
sed -i 's/replicas: 4/replicas: 6/' web.yaml
expect 3 -- one rollout-web

# ------------------------------------------------------------------------------------------------- containers
# web FIRST LATER [SETTING]: the commands precede the first start of the server, and each later one.
web() {
    echo "services: {web: {image: box, ports: [80], restart: always, ${3:-} command: [sh, -c,
        'cd /tmp; echo hello >index.html; if mkdir seen; then $1; else $2; fi; exec httpd -f']}}" >compose.yaml
}
import() { squall import compose.yaml --image-path images "$@" >test.yaml; }
killed() { one kill-web --set outages.minDuration=5s --set outages.maxDuration=5s "$@"; }

web 'sleep 100' 'sleep 200'
expect 0 -- import --allow-processes
expect_outcome 0 "$(load '.recovery_s > 199')" -- killed
expect 1 -- killed --set outages.within=150s
# A quick start adds no time, and neither does a later exit.
web true true
expect 0 -- import
expect_outcome 0 "$(load '.observed_s < 86')" -- killed
web true 'if mkdir again; then httpd; sleep 70; exit 1; else sleep 9; fi'
expect_outcome 1 "$(load '.observed_s < 86')" -- killed
# A restart loop gains only its first starts.
web true 'sleep 30; exit 1'
expect_outcome 1 "$(load '.observed_s > 130 and .observed_s < 150')" -- killed

# A health check that never passes is turned off, unless Docker would wait for it.
web true true 'healthcheck: {test: "false", interval: 5s, timeout: 1s},'
expect 0 '@not-imported' -- import --allow-processes
expect_outcome 0 "$(load '.recovery == "in-time"')" -- killed
sed -i 's/^services: {/&next: {image: box, command: [sleep, 1d], depends_on: {web: {condition: service_healthy}}}, /' compose.yaml
expect 0 -- import --allow-processes
expect 1 -- killed

# ------------------------------------------------------------------------------------------------- recovery tests
cat >compose.yaml <<'END'
services:
  web: {image: box, command: [httpd, -f, -h, /etc]}
  monitor:
    image: box
    command: [sleep, 1d]
    healthcheck: {test: 'wget -qO- web/hosts || touch /bad; ! ${LOOK:-ls} /bad', interval: 2s, retries: 1}
END
cat >test.yaml <<'END'
squall: 2
name: recovery
time: {warmup: 0s, limit: 30s}
system:
  compose: {files: ./compose.yaml, imagePath: ./images}
  groups: {web: {options: {protocol: http, ready: {port: 80}}}}
load: {web: {target: web, rate: 3/s, requests: [{path: /hosts}]}}
faults: [{name: kill, kind: NodeChaos, action: kill, selector: {group: web}, at: 5s, duration: 3s}]
metastability: {within: 10s}
accept: [no-cpu-cost]
END
expect_outcome 3 'claim("untested-service: monitor").status == 3' -- run
expect 0 -- run --set system.compose.variables.LOOK=rm

# ------------------------------------------------------------------------------------------------- a stop that outlasts the workload
cat >compose.yaml <<'END'
services:
  web: {image: box, command: [sh, -c, 'trap "sleep 9; ${END:-exit 0}" TERM; test -e /stuck || httpd -h /etc; sleep 1d & wait']}
  user: {image: box, command: [sh, -c, 'sleep 3; wget -qO- web/hosts']}
END
cat >test.yaml <<'END'
squall: 2
name: stop
system:
  compose: {files: ./compose.yaml, imagePath: ./images}
  groups: {web: {options: {ready: {port: 80}}}, user: {options: {oneShot: true}}}
faults: [{name: stop, kind: NodeChaos, action: restart, gracePeriod: 30s, selector: {group: web}, at: 1s}]
END
expect 0 -- run
expect 1 -- run --set 'system.compose.variables.END=exit 139'
expect 1 -- run --set 'system.compose.variables.END=touch /stuck; exit 0'

# ------------------------------------------------------------------------------------------------- final reads
cat >late.py <<'END'
"""A set whose elements become visible after a delay."""
import json, os, sys, time

added = {}
for request in map(json.loads, sys.stdin):
    if request["f"] == "list":
        request["value"] = [value for value in added if time.time() - added[value] > int(os.environ["LAG"])]
    else:
        added[request["value"]] = time.time()
    print(json.dumps(request | {"type": "ok"}), flush=True)
END
cat >test.yaml <<'END'
squall: 2
name: late
time: {warmup: 0s, limit: 4s}
system: {model: process, nodes: 1, options: {protocol: client, copies: 1, command: [/usr/bin/python3, ./late.py]}}
load: {adds: {rate: 5/s, workload: {type: set, recordCount: 1}}}
END
lag() { run --set "system.options.environment={LAG: $1}" --set "checks=[always: {invariant: $2}]"; }
expect 0 -- lag 55 set
expect 0 -- lag 55 sound-by-type
expect 1 -- lag 65 sound-by-type
expect 0 -- lag 150 'set, within: 3m'
expect 1 -- lag 9 'set, within: 5s'
expect 2 '@missing-prerequisite' -- lag 0 'linearizable, within: 5s'

finish
