#!/bin/bash
# What `squall import` assumes about a cluster: the ways into it, the order of installation, and the pods' machines.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || { skip "$topic" 'the build omits the model process' && finish; }
compile -o application "$root/tests/import/application.c"
"$root/scenarios/compose/make-image.sh" images app ./application busybox
mkdir k8s

# workload NAME SCRIPT SERVICE [VOLUME]
workload()
{
    echo "{apiVersion: apps/v1, kind: Deployment, metadata: {name: $1}, spec: {selector: {matchLabels: {app: $1}},
  template: {metadata: {labels: {app: $1}}, spec: {terminationGracePeriodSeconds: 1, volumes: [{name: v, ${4:-}}], containers: [
    {name: main, image: app, command: [sh, -c, '$2'], env: [{name: DB_HOST, value: db}], volumeMounts: [{name: v, mountPath: /data}]}]}}}}
---
{apiVersion: v1, kind: Service, metadata: {name: $1}, spec: {selector: {app: $1}, $3}}" >"k8s/$1.yaml"
}
store() { workload db 'sleep 5; exec application store' 'ports: [{port: 3306}]' "$1"; }
imported()
{
    squall import k8s --image-path images --allow-processes --curl "curl http://$1 --json '{\"state\": \"open\", \"text\": \"hi\"}'" >test.yaml &&
        python3 -c 'import json, yaml; print(json.dumps(yaml.safe_load(open("test.yaml"))))'
}
one()
{
    squall run test.yaml --allow-processes -j1 --recheck 0% -s 1 --set outages.minDuration=5s --set outages.maxDuration=5s \
        --set outages.within=20s --set "outages.case=$1" "${@:2}"
}
writes='.load["web-writes"].requests[0].path == "/v/notes"'

# ------------------------------------------------------------------------------------------------- the URL of a curl command
ingress()
{
    echo "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: in, annotations: {nginx.ingress.kubernetes.io/rewrite-target: /}},
        spec: {rules: [{http: {paths: [{path: $1, backend: {service: {name: $2}}}]}}]}}" >k8s/ingress.yaml
}
store 'hostPath: {path: /mnt/notes}'
workload web 'exec application' 'type: NodePort, ports: [{port: 80, nodePort: 30500}]'
ingress /v web
for url in localhost:30500/v/notes localhost:9999/v/notes localhost/v/v/notes; do
    expect_json 0 "$writes" '.system.groups.web.options.after == null' -- imported $url
done
workload web 'exec application' 'ports: [{port: 5000, targetPort: 80}]'
workload front 'echo page >/data/index.html; exec httpd -f -h /data' 'ports: [{port: 80}]'
ingress / front
expect_json 0 "$writes" -- imported localhost:5000/v/notes

# ------------------------------------------------------------------------------------------------- volumes
expect_outcome 0 '.outages[0].data == "kept"' -- one delete-db
expect_outcome 1 '.outages[0].data == "lost"' -- one delete-db --set system.kubernetes.ignore=hostPath
# Only the restart of the application's container before the final reads wipes the notes.
expect_outcome 1 '.causes[0] | .service == "web" and .kind == "lost-writes"' -- one partition-db --set system.groups.web.options.environment.WIPES=1
rm k8s/front.yaml k8s/ingress.yaml
echo '{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: c}, spec: {accessModes: [ReadWriteOnce]}}' >k8s/claim.yaml
store 'persistentVolumeClaim: {claimName: c}'
expect_json 0 '.accept == ["exclusive-claim: db"]' -- imported localhost/v/notes
expect 0 -- one rollout-db
sed -i '1s/spec: {/&strategy: {type: Recreate}, /' k8s/db.yaml
expect_json 0 '.accept == null' '.system.kubernetes.ignore == null' -- imported localhost/v/notes
workload web 'exec application' 'ports: [{port: 80}]' 'persistentVolumeClaim: {claimName: c}'
expect_json 0 "$writes" '.system.kubernetes.ignore == "accessModes"' -- imported localhost/v/notes

# ------------------------------------------------------------------------------------------------- the order of installation
# The application tries its store only once. The order does not hide that after a power loss.
workload web 'echo get | nc db 3306 || DB_HOST=localhost; exec application' 'ports: [{port: 80}]'
expect_json 0 "$writes" '.system.groups.web.options.after == {db: "ready"}' -- imported localhost/v/notes
expect 0 -- one partition-db
expect_outcome 1 'claim("requests-recover").result == "FAIL"' -- one fresh-power-loss
workload web 'DB_HOST=localhost exec application' 'ports: [{port: 80}]'
expect_json 0 '.system.groups.web.options.after == null' -- imported localhost/v/notes

finish
