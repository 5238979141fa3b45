#!/bin/bash
# Faults on pods, their selectors and their verdicts. tests/controllers compares the order of pods with Kubernetes.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"

idle='trap exit TERM; sleep 9999 & wait'
# given CONTROLLER FAULTS [OPTIONS [SYSTEM]]: `web` has a sidecar, and `db` has none. A pod of `web` needs 2 s to stop.
given()
{
    scenario pods.yaml <<END
time: {warmup: 0s, limit: ${limit:-30s}}
system:
  groups:
    - name: web
      model: process
      nodes: 2
      options:
        pod: web
        protocol: none
        labels: {app: web, tier: front}
        controller: {$1}
        command: [sh, -c, 'echo "old \${{name}}"; $idle']
        preStop: {hook.sleep: 2s}
        ${3:-}
    - {name: web-log, model: process, nodes: 2, options: {pod: web, protocol: none, command: [sh, -c, '$idle']}}
    - {name: db, model: process, nodes: 1, options: {pod: db, namespace: data, protocol: none, labels: {app: db}, command: [sh, -c, '$idle']}}
  ${4:-}
faults: [$2]
checks: [always: {name: alive, command: 'true', selector: {group: db}}]
seeds: 1
END
}
run()
{
    squall run pods.yaml --allow-processes --jobs 1 --restart "$@"
}
replay()
{
    squall replay pods.yaml --allow-processes --out none --program-log "$@"
}
on_web='kind: NodeChaos, selector: {labels: {app: web}}'
# changed FAULT COUNT
changed()
{
    echo "fault(\"$1\").changed == $2"
}
unfinished()
{
    echo "claim(\"failed-command: $1\").result == \"UNKNOWN\""
}

# ------------------------------------------------------------------------------------------ selectors
all='kind: NodeChaos, action: restart, mode: all'
given 'kind: StatefulSet' "{name: any, $all, at: 1s}, {name: labels, $all, at: 4s, selector: {labels: {app: web, tier: front}}},
  {name: not-in, $all, at: 16s, selector: {expressions: [{key: tier, operator: NotIn, values: [front]}]}},
  {name: namespace, $all, at: 28s, selector: {namespace: default}},
  {name: ordinal, kind: NodeChaos, action: pause, mode: all, at: 3s, duration: 100ms, selector: {labels: {statefulset.kubernetes.io/pod-name: web-1}}},
  {name: sidecar, $all, at: 20s, selector: {group: web-log, labels: {apps.kubernetes.io/pod-index: '0'}}}"
expect_outcome 0 "$(changed any 3)" "$(changed labels 2)" "$(changed not-in 1)" "$(changed namespace 2)" "$(changed ordinal 2)" \
    "$(changed sidecar 1)" -- run
expect 2 @empty-selection -- squall check pods.yaml --set 'faults.labels.selector.labels.app=cache'
expect 2 @missing-key -- squall check pods.yaml --set 'faults.any.selector={expressions: [{key: app, operator: In}]}'

# ------------------------------------------------------------------------------------------ rollouts
new="upgrade: [sh, -c, 'echo \"new \${{name}}\"; $idle']"
given 'kind: Deployment' "{name: up, $on_web, action: rollout, to: upgrade, at: 1s}, {name: back, $on_web, action: rollout, to: original, at: 15s}" "$new"
expect_outcome 0 "$(changed up 1)" "$(changed back 1)" -- run --recheck 100%
expect 0 ' web-2 .*new web-2$' ' web-3 .*new web-' '^ *1[5-9]\..* web-4 .*old web-' -- replay
holds 'each pod has a name of its own' test "$(grep -Eo 'web-[a-z0-9]{10}-[a-z0-9]{5}' "$log" | sort -u | wc -l)" = 6
# The limit cuts the rollout off.
expect_outcome 3 "$(unfinished back)" -- run --set faults.back.at=29s
# The new pods never become ready.
expect_outcome 1 'claim("process.runs").result == "FAIL"' -- run --set faults.back=null \
    --set 'system.groups.web.options.upgrade=[sh, -c, exit 1]'
# Nothing deletes a pod, so nothing tests the new version.
given 'strategy: OnDelete' "{name: up, $on_web, action: rollout, to: upgrade, at: 1s}" "$new"
expect_outcome 3 "$(changed up 0)" -- run
# Spares are reused, and the last rollout may outlast the limit.
limit=61s given 'kind: Deployment' "{name: again, $on_web, action: rollout, every: 10s, everyFrom: start}"
expect_outcome 0 "$(changed again 6)" '.cells[0].gone == 0' -- run

# ------------------------------------------------------------------------------------------ drains
drain="name: drain, $on_web, action: drain, mode: rolling, interval: 0s"
given 'kind: StatefulSet' "{$drain, at: 1s}" '' 'disruptionBudgets: [{name: web, selector: {group: web}, maxUnavailable: 1}]'
expect_outcome 0 "$(changed drain 2)" -- run
expect_outcome 3 "$(changed drain 0)" "$(unfinished drain)" -- run --set 'system.disruptionBudgets=[{name: web, selector: {group: web}, minAvailable: 100%}]'
expect_outcome 3 "$(unfinished drain)" -- run --set 'system.disruptionBudgets=[{name: a, minAvailable: 0}, {name: b, minAvailable: 0}]'
# The pod waits for its machine.
expect 0 '^ *1[34]\..* web-0 .*old web-0$' '!^ *[3-9]\..* web-0 .*old' -- replay --set faults.drain.duration=10s # not squall's wording

# ------------------------------------------------------------------------------------------ deletions and lost machines
given 'kind: StatefulSet' "{name: gone, kind: NodeChaos, action: delete, selector: {node: web-log-1}, gracePeriod: 0s, at: 1s}"
expect 0 '^ *[12]\..* web-1 .*old web-1$' '!SIGTERM' -- replay
# Once Kubernetes has noticed the loss, it would start the new pod on another machine.
limit=60s given 'kind: StatefulSet' "{name: loss, kind: NodeChaos, action: node-loss, selector: {node: web-1}, at: 1s, duration: 9s},
    {name: gone, kind: NodeChaos, action: delete, selector: {node: web-1}, gracePeriod: 0s, at: 2s}"
expect_outcome 0 "$(changed gone 1)" -- run
expect_outcome 3 '.claims[.answer.claim].topic == "pod-limit"' -- run --set faults.loss.duration=55s
# The final reads must not go to a terminating pod, which still has the data that its end destroys.
cp "$root/tests/process/etcd_mock.py" .
scenario store.yaml <<'END'
time: {warmup: 0s, limit: 2s}
system:
  model: process
  nodes: 1
  options: {pod: main, protocol: etcd, command: [python3, -S, ./etcd_mock.py, ok], preStop: {hook.sleep: 70s}, stopGracePeriod: 80s}
load: {all: {rate: 5/s, service: none, workload: {recordCount: 1}}}
faults: [{name: gone, kind: NodeChaos, action: delete, at: 1s}]
checks: [always: {invariant: no-lost-acked-write}]
seeds: 1
END
expect_outcome 1 'claim("no-lost-acked-write").result == "FAIL"' -- squall run store.yaml --allow-processes --jobs 1
# Without --seed, `shrink` takes the failure from the results.
expect 0 'action: delete' -- squall shrink store.yaml --allow-processes --jobs 1 --max-runs 1
# The episodes of an estimate evaluate the invariants. The scenario's own run has no fault.
sed -i 's/, preStop: .*}$/}/; s/rate: 5\/s/rate: 1\/s/; s/recordCount: 1/recordCount: 99, updateProportion: 100%/; s/limit: 2s/limit: 5s/
    s/^faults: .*/availability: {mttf: 90d, mttr: 4h, rollouts: {every: 7d}, episodes: {pilot: 0, count: 2}}/' store.yaml
expect_outcome 1 'claim("no-lost-acked-write").result == "FAIL"' -- squall run store.yaml --allow-processes --jobs 1
expect_outcome 0 'signatures == []' -- squall run store.yaml --allow-processes --jobs 1 --set 'checks=[]'
# They also run a command at the end, after the repair. A periodic one runs only then, because it would meet the outage.
scenario boots.yaml <<'END'
time: {warmup: 1s, limit: 3s}
system:
  model: process
  nodes: 1
  options:
    protocol: etcd
    command: [sh, -c, 'sleep 0.3; test -e ran && : >again; : >ran; sync; exec python3 -S "$0" ok', ./etcd_mock.py]
    ready: {port: 2379}
load: {all: {rate: 2/s, workload: {recordCount: 1, updateProportion: 100%}}}
availability: {mttf: 90d, mttr: 4h, estimator: decompose, episodes: {pilot: 0, count: 2, window: 4s}}
seeds: 1
END
boots() { squall run boots.yaml --allow-processes --jobs 1 --set "checks=[always: {name: own, command: $1}]" "${@:2}"; }
expect_outcome 1 'claim("own").result == "FAIL"' -- boots 'test ! -e again'
expect_outcome 0 'claim("own").result == "PASS"' -- boots 'test -e ran'
expect_outcome 3 'claim("own").result == "UNKNOWN"' -- boots 'test ! -e again' --set system.options.ready=null
expect_outcome 1 'claim("own").result == "FAIL"' -- boots 'test ! -e again, every: 1s' --out periodic
expect 0 -- squall shrink periodic --allow-processes --jobs 1 --max-runs 2 -o shrunk.yaml
holds 'the shrunk episode has a periodic command' [ "$(grep -c 'every:' shrunk.yaml)" = 0 ]
# The readiness of the repaired node counts, and not that of the command's node.
# beside SERVER TOOL: further options of both groups.
beside()
{
    boots '"true", selector: {group: tool}' --set 'accept=[never-fails]' --set 'load.all.target=db' --set "system={groups: [
        {name: db, model: process, nodes: 1, options: {protocol: etcd, command: [python3, -S, ./etcd_mock.py, ok]${1:+, $1}}},
        {name: tool, model: process, nodes: 1, options: {protocol: none, command: [sh, -c, 'echo up; sleep 9999']${2:+, $2}}}]}" "${@:3}"
}
expect_outcome 0 'claim("own").result == "PASS"' -- beside 'ready: {port: 2379}' ''
expect_outcome 3 'claim("own").result == "UNKNOWN"' -- beside '' 'ready: {log: up}'
# Nothing replaces a bare pod.
given 'kind: Pod' "{name: gone, $on_web, action: drain, at: 1s}"
expect_outcome 3 '.claims[.answer.claim].topic == "untested-service"' -- run
# The run ends while the pod is stranded. It is replaced when the faults end.
limit=100s given 'tolerationSeconds: 10' "{name: loss, $on_web, action: node-loss, at: 1s, duration: forever}"
expect_outcome 0 "$(changed loss 1)" -- run
expect_outcome 0 "$(changed loss 2)" -- run --set faults.loss.action=suspend --set faults.loss.duration=80s

# ------------------------------------------------------------------------------------------ Jobs
# The first pod fails, because it starts before the file exists.
scenario job.yaml <<'END'
time: {warmup: 0s, limit: 60s}
system:
  model: process
  nodes: 1
  options:
    {pod: main, protocol: none, oneShot: true, restartPolicy: Never, controller: {kind: Job, backoffLimit: 1},
     command: [sh, -c, 'test -e tried || { touch tried; exit 1; }']}
seeds: 1
END
job()
{
    squall run job.yaml --allow-processes --jobs 1 --restart "$@"
}
expect_outcome 0 'probe("process.completed") == 1' -- job
expect_outcome 1 'claim("process.runs").result == "FAIL"' -- job --set 'system.options.controller={kind: Job, backoffLimit: 0}'
expect_outcome 1 'claim("process.runs").result == "FAIL"' -- job --set system.options.restartPolicy=OnFailure \
    --set 'system.options.command=[sh, -c, exit 1]'

# ------------------------------------------------------------------------------------------ mistakes
given 'kind: StatefulSet' "{name: f, $on_web, action: rollout, at: 1s}"
for controller in 'kind: Cron' 'maxSurge: 1' 'strategy: Recreate' 'kind: Job' 'kind: Deployment, maxSurge: 0, maxUnavailable: 0%' \
    'kind: Deployment, maxUnavailable: 101%' 'tolerationSeconds: 5m' 'name: Web'; do
    expect 2 @invalid-option -- squall check pods.yaml --set "system.groups.web.options.controller={$controller}"
done
expect 2 @missing-prerequisite -- squall check pods.yaml --set faults.f.to=upgrade
expect 2 @missing-prerequisite -- squall check pods.yaml --set 'system.groups.web.options.controller={kind: Pod}'
expect 2 @inapplicable-key -- squall check pods.yaml --set faults.f.duration=1s
expect 2 @unsupported-by-model -- squall check pods.yaml --set faults.f.action=leave
expect 2 @missing-key -- squall check pods.yaml --set 'system.disruptionBudgets=[{name: a}]'
expect 2 @unsupported-estimator -- squall check pods.yaml --set 'availability={mttf: 9d, mttr: 1h, rollouts: {every: 7d}, estimator: exact}'

finish
