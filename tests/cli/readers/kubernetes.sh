#!/bin/bash
# Runs manifests with `system.kubernetes`, and the test that `squall import` writes. tests/kubernetes/fields.py covers their fields.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

"$root/scenarios/compose/make-image.sh" images box busybox
mkdir manifests
cat >manifests/web.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 3
      initContainers:
        - name: page
          image: box
          command: [sh, -c, 'echo $(GREETING) `cat /secret/word` >/www/index.html']
          envFrom: [{configMapRef: {name: texts}}]
          volumeMounts: [{name: www, mountPath: /www}, {name: secret, mountPath: /secret}]
      containers:
        - name: server
          image: box
          args: [httpd, -f, -p, '8080', -h, /www]
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {port: http}}
          securityContext: {runAsUser: 1000, readOnlyRootFilesystem: true}
          volumeMounts: [{name: www, mountPath: /www}]
      volumes: [{name: www, emptyDir: {}}, {name: secret, secret: {secretName: word}}]
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, targetPort: http}]}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: texts}, data: {GREETING: hello}}
---
{apiVersion: v1, kind: Secret, metadata: {name: word}, data: {word: d29ybGQ=}}
END
cat >job.yaml <<'END'
apiVersion: batch/v1
kind: Job
metadata: {name: test}
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: client
          image: box
          command: [sh, -c, 'sleep 3; [ "`wget -q -O- web` `wget -q -O- $(WEB_SERVICE_HOST)`" = "hello world hello world" ]']
END
cat >shop.yaml <<'END'
squall: 2
name: shop
time: {warmup: 0s, limit: 10s}
system:
  kubernetes: {files: [manifests, job.yaml], imagePath: images}
  groups: {test: {options: {oneShot: true}}}
seeds: 1
END
run() { squall run --allow-processes -j1 --recheck 0% "$@"; }

expect 0 '!warning' -- run shop.yaml
# A replay names the one file that has changed.
digest=$(squall replay shop.yaml --allow-processes --format json | jq -r .digest)
sed -i.old 's/sleep 3/sleep 4/' job.yaml
squall replay shop.yaml --allow-processes --expect-hash "$digest" --format json >replay.json
json replay.json '[.differences[] | select(.kind == "file") | .name] == ["job.yaml"]'
mv job.yaml.old job.yaml
cp -r manifests other
sed -i 's/GREETING: hello/GREETING: bye/' other/web.yaml
expect 1 'test-0' -- run shop.yaml --set 'system.kubernetes.files=[other, job.yaml]'

# The second pod of an installation reaches the first one, however long later changes of endpoints take.
cat >ordered.yaml <<'END'
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: web}
spec:
  replicas: 2
  serviceName: web
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      terminationGracePeriodSeconds: 1
      containers:
        - name: server
          image: box
          command: [sh, -c, '[ `hostname` = web-0 ] || wget -q -O- web/passwd || echo ALONE; exec httpd -f -h /etc']
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80}]}}
END
cat >install.yaml <<'END'
squall: 2
name: install
time: {warmup: 0s, limit: 1s}
system: {kubernetes: {files: ordered.yaml, imagePath: images}, groups: {web: {options: {forbiddenLog: {alone: ALONE}}}}}
network: {endpointDelay: {min: 0s, max: 1m}}
accept: [nothing-checked]
seeds: 1
END
expect 0 -- run install.yaml
expect 1 -- run install.yaml --set network.endpointDelay.min=9s

# With the default delay, so does its replacement. A longer delay tests that race.
sed '/^network:/d; s/limit: 1s/limit: 20s/' install.yaml >replace.yaml
echo 'faults: [{name: gone, kind: NodeChaos, action: delete, mode: all, selector: {group: web}, at: 1s}]' >>replace.yaml
expect 0 -- run replace.yaml --seeds 1..10
expect 1 -- run replace.yaml --seeds 1..3 --set 'network.endpointDelay={min: 0s, max: 1m}'

# The stored sweep must compile to the same configurations.
cat >swept.yaml <<'END'
extends: shop.yaml
name: swept
sweep: {system.groups.web.nodes: [1, 3], system.kubernetes.namespace: [a, b]}
END
expect 0 '!warning' -- run swept.yaml
stored out/swept 'SELECT count(DISTINCT cell_id) FROM run' 4
printf '%s\n' 'extends: shop.yaml' 'name: overlays' 'sweep: {"system.kubernetes.files[0]": [manifests, other]}' >overlays.yaml
expect_outcome 1 '[.cells[].pass] == [1, 0]' -- run overlays.yaml
sed -i 's/kubernetes: .*/kubernetes: [manifests, job.yaml]/' shop.yaml
expect 0 -- squall check overlays.yaml

# ------------------------------------------------------------------------------------------------- import
squall import manifests --image-path images >guessed.yaml
expect 0 '!warning' -- squall check guessed.yaml
holds 'the load goes to the port behind the Service' grep -q 'port: 8080' guessed.yaml
squall import manifests/web.yaml --image-path images --allow-processes >imported.yaml
holds 'a run has found the page' grep -q 'hello world' imported.yaml
for outage in delete rollout drain node-loss; do
    expect 0 -- run imported.yaml --seeds 1 --set "outages.case=$outage-web"
done

finish
