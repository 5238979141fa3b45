#!/bin/bash
# Rollouts and drains in an availability estimate. scenarios/kubernetes/etcd-replicas is the full example.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -o http-server "$root/tests/cli/http/server.c" || exit 2
# A pod listens 2 s after its start, and keeps serving for 3 s after its deletion.
scenario web.yaml <<'END'
time: {warmup: 0s, limit: 4s}
system:
  groups:
    - name: web
      model: process
      nodes: 1
      options:
        pod: web
        labels: {app: web}
        controller: {kind: StatefulSet}
        protocol: http
        port: 80
        command: [sh, -c, 'sleep 2; exec "$0"', ./http-server]
        readinessProbe: {port: 80, period: 1s}
        preStop: {hook.sleep: 3s}
services: [{name: web, selector: {app: web}, ports: [{port: 80}]}]
load: {pages: {target: web, executor: constant-arrival-rate, rate: 2/s, requests: [{path: /}]}}
client: {timeout: 400ms, deadline: 400ms, retry: {maxAttempts: 2}}
availability:
  mttf: 90d
  mttr: 4h
  services: [{name: web, needed: any}]
  rollouts: {every: 7d}
  drains: {every: 30d}
  episodes: {pilot: 0, count: 2, settle: 2s, window: 24s}
seeds: 1
END
run()
{
    squall run web.yaml --allow-processes --jobs 1 --recheck 0% --restart "$@"
}
# cause NAME LOW HIGH: its seconds per year.
cause()
{
    echo ".downtime[0].causes[] | select(.cause == \"$1\") | .seconds_per_year | between($2; $3)"
}

# The only pod is away for 2 to 7 s, in each of 52 rollouts and 12 drains. Its machine is away for 16 hours.
expect_outcome 0 "$(cause rollouts 104 365)" "$(cause drains 24 85)" "$(cause node-failures 57000 60000)" -- run
# A Deployment starts the new pod first, and replaces a lost one after 350 s.
expect_outcome 0 '.downtime[0].replicas == 1' "$(cause rollouts 0 0)" "$(cause node-failures 1300 1500)" -- \
    run --set 'system.groups.web.options.controller={kind: Deployment}'
expect_outcome 0 'any(.savings[]; .setting | startswith("RollingUpdate"))' -- \
    run --set 'system.groups.web.options.controller={kind: Deployment, strategy: Recreate}' --set availability.drains=null
# A budget that allows no eviction must not make the drains look harmless.
expect_outcome 3 'claim("failed-command: episode.planned").result == "UNKNOWN"' -- \
    run --set 'system.disruptionBudgets=[{name: web, minAvailable: 1}]'
# Requests fail until Kubernetes has noticed the first lost machine, which must not discard the episodes of a second one.
# Half of them succeed in these 50 s, which count in full for each of 8 failures.
expect_outcome 0 'all(claims("interference"); .topic != "discarded-episodes")' "$(cause failover 340 450)" -- \
    run --set system.groups.web.nodes=2 \
    --set "system.groups.web.options.command=[sh, -c, 'echo >index.html; exec busybox httpd -f -p 80']" --set client.retry.maxAttempts=1 \
    --set availability.rollouts=null --set availability.drains=null --set availability.estimator=decompose \
    --set 'availability.episodes={pilot: 0, count: 2, settle: 5s, window: 10s}' --set load.pages.arrivals=uniform
# A new pod waits for a claim that is attached to the lost machine.
"$root/scenarios/compose/make-image.sh" images box ./http-server >/dev/null || exit 2
options=system.groups.web.options
expect_outcome 0 "$(cause node-failures 57000 60000)" -- run --set "$options.controller={kind: Deployment, strategy: Recreate}" \
    --set "$options.image=./images" --set "$options.command=[http-server]" --set "$options.mounts={/data: 'shared-claim:data'}" \
    --set "$options.exclusiveClaims=[data]" --set "$options.stopGracePeriod=0s"
# A rollout that replaces no pod must not look harmless.
for controller in 'strategy: OnDelete' 'partition: 1'; do
    expect 2 @missing-prerequisite -- squall check web.yaml --set "system.groups.web.options.controller={$controller}"
done

finish
