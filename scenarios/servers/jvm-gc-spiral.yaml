squall: 2
name: jvm-gc-spiral
summary: A backlog fills a JVM's heap, and garbage collection then keeps it from draining
description: >
  Does a Java service recover from a 4 s stall? Not if its queue can fill the heap. Each collection
  must then trace all waiting requests, and frees little memory. Collections take most of the CPU
  time, so the queue stays full until the load is reduced. The service recovers with a shorter queue.
  Huang et al. describe this feedback loop in "Metastable Failures in the Wild" (OSDI 2022). The heap
  is scaled down to keep runs short.
labels: {class: metastable, tier: server}
time: {warmup: 0s, limit: 7s, window: 500ms}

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
        requires: {java: default-jre-headless}
        setup: [java, -m, jdk.compiler/com.sun.tools.javac.Main, -XDstringConcat=inline, -d, ., ./order_service.java]
        command: [java, -Xms32m, -Xmx32m, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -XX:-UsePerfData,
                  -Xlog:gc, OrderService]
        environment: {QUEUE_LIMIT: 400}
        ready: {port: 8080}

load:
  users: {rate: 600/s, arrivals: uniform, requests: [{path: /orders}]}

client: {timeout: 500ms, deadline: none, retry: {maxAttempts: 1}}

faults:
  - {name: stall, kind: NodeChaos, action: pause, at: 1s, duration: 4s}

metastability: {trigger: stall, within: 1s, for: 1s, probe: {kind: shed, to: 2%, for: 10s}}

sweep:
  system.groups.web.options.environment.QUEUE_LIMIT: [400, 100]

expect:
  verdicts: {metastable: [QUEUE_LIMIT=400], stable: all}
seeds: 1
