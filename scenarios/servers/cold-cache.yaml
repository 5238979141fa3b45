squall: 2
name: cold-cache
summary: A service never refills its cache, because each miss computes until its caller has left
description: >
  Does a service recover when its cache is flushed? Not if it discards the pages of callers that have
  timed out. A hit is cheap, but a miss computes for milliseconds, so the misses queue up. Soon every
  page is finished too late, and the cache stays cold until the load is reduced. The service recovers
  if it also caches the late pages.
labels: {class: metastable, tier: server}
time: {warmup: 0s, limit: 6s, window: 500ms}

system:
  cpuTime: measured
  cpuReference: 20ms  # scales the time of any host to a machine with this benchmark result
  groups:
    - name: web
      model: process
      nodes: 1
      options:
        protocol: http
        port: 8080
        requires: {/usr/bin/python3: python3, curl: curl}
        command: [/usr/bin/python3, ./rendering_service.py]
        environment: {LATE_PAGES: discard}
        ready: {port: 8080}
        commands: {flush: "curl -fsS http://127.0.0.1:8080/flush"}

load:
  users:
    rate: 800/s
    arrivals: uniform
    workload: {recordCount: 200, requestDistribution: uniform}
    requests: [{path: "/pages/{key}"}]

client: {timeout: 200ms, deadline: none, retry: {maxAttempts: 1}}

faults:
  - {name: flush, kind: AppChaos, signal: flush, at: 1s}

metastability: {trigger: flush, within: 4s, for: 1s, probe: {kind: shed, to: 2%, for: 1m}}

sweep:
  system.groups.web.options.environment.LATE_PAGES: [discard, cache]

expect:
  verdicts: {metastable: [LATE_PAGES=discard], stable: all}
seeds: 1
