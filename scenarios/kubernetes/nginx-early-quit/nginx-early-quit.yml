squall: 2
name: nginx-early-quit
summary: A rollout drops requests, because nginx quits before its pod is deregistered
description: >
  Does a graceful `nginx -s quit` in the preStop hook make a rollout safe? No. The hook runs while the pod's removal from
  the Service is still under way, so new connections reach a pod without a listener. A hook that only sleeps loses no request.
  The report is https://github.com/decocms/studio/pull/4608, where a cloud's load balancer had the part of the Service.
  Run build.sh first, which builds the image without a registry.
time: {warmup: 0s, limit: 16s}
system:
  kubernetes: {files: [./manifests.yml, ./reported.yml], imagePath: ./images}
  groups:
    web: {options: {protocol: http}}
network: {endpointDelay: {min: 1s, max: 2s}}
load:
  pages:
    target: web
    executor: constant-arrival-rate
    rate: 10/s
    requests: [{path: /, headers: {Connection: close}, contains: welcome}]
client: {timeout: 1s, retry: {maxAttempts: 1}}
faults:
  - {name: deploy, kind: NodeChaos, action: rollout, selector: {group: web}, at: 2s}
thresholds:
  "success{cell:reported}": ["rate < 99%"]
  "success{cell:fixed}": ["rate == 100%"]
sweep:
  system.kubernetes.files: [[./manifests.yml, ./reported.yml], [./manifests.yml, ./fixed.yml]]
seeds: 1..5
