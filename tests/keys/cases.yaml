# Input of keys.py. A scenario is built from layers, and a layer maps paths to values.
# In a path, "[]" is the first item of a list and "*" the first name of a map. The value null removes a key.
# In a pattern of keys or kinds, "*" matches anything and {a,b} either word.

# Objects that occur at several paths are tested key by key at these.
homes:
  law: [disk.default.fsync, availability.life]
  point: ["disk.default.fsync.points[]"]
  link: [network.default]
  host: [system.host]
  selector: ["faults[].selector"]

files:
  access.log: "time,key\n110ms,a\n150ms,b\n400ms,a\n"
  other.log: "time,key\n120ms,a\n"
  ping.csv: "rtt_ms\n1\n2\n3\n4\n5\n6\n7\n8\n9\n10\n"
  costs.yaml: "main: {cpuPerRequest: 2ms}\n"
  shared.yaml: "thresholds: {latency: [max < 1ms]}\n"

# The first layer of a campaign that runs code. The model uses the network, the disk and the clock.
simulation:
  squall: 2
  time: {warmup: 100ms, limit: 700ms}
  system: {model: quorum, nodes: 3}
  load: {web: {rate: 60/s, workload: {recordCount: 10}}}
  client: {route: random, timeout: 100ms, deadline: 200ms}
  faults: [{name: blow, kind: NodeChaos, action: power-loss, at: 250ms, duration: 100ms}]
  availability: {window: 50ms}
  seeds: 1

# The first layer of an estimate that runs no code, unless the key needs a context.
estimate: {squall: 2, system: {model: quorum, nodes: 3}, seeds: 1}

# `options`: the model options that are tested in this kind. `finally`: the last layer.
kinds:
  plain: {with: {}, options: "model.*"}
  metastability:
    with: {metastability: {within: 200ms, for: 100ms, probe: {for: 200ms}}}
    options: "model.{quorum,server}.*"
  programs:
    with: {}
    finally: {system.model: process, system.groups: null, system.options: {command: [./node], protocol: maelstrom}}
    options: ""
  decompose:
    with:
      availability.life: {mean: 99h}
      availability.repair: {mean: 1h}
      availability.estimator: decompose
      availability.episodes: {settle: 100ms, phase: 20ms, window: 150ms, wait: 3s, pilot: 2, count: 2}
    options: "model.quorum.*"
  exact: &estimate
    estimate: true
    with: {availability: {life: {mean: 9h}, repair: {mean: 1h}, estimator: exact}}
    options: "model.quorum.*" # An estimate ignores all options, whatever the model.
  crude: {<<: *estimate, with: {availability: {life: {mean: 9h}, repair: {mean: 1h}, estimator: crude}}}
  is: {<<: *estimate, with: {availability: {life: {mean: 9h}, repair: {mean: 1h}, estimator: is}}}
  restart: {<<: *estimate, with: {availability: {life: {mean: 9h}, repair: {mean: 1h}, estimator: restart}}}
  placement:
    <<: *estimate
    with: {availability: {placement: {policy: copysets, nodes: 30, lost: 20%, trials: 200}}}

# Every row that matches a key applies, in order.
#   with    a situation in which the key matters
#   switch  what the key depends on. The key is tried without it, where squall must report it, and with it.
#   values  what to try instead of the values that schema.py derives
#   kinds   the row applies only to these kinds of campaign
contexts:
  # ------------------------------------------------------------------------------------------------ the whole file
  - {keys: squall, values: [1]}
  - {keys: extends, values: [shared.yaml]}
  - {keys: labels, values: [{tier: nightly}]}
  - {keys: "faults[].recreate", values: [true]}  # false is its default
  - {keys: presets, with: {client.retry: {preset: aws-standard}}}
  - keys: accept
    with: {load.*.rate: null, load.*.stages: [{target: 90/s, duration: 9s}]}
    values: [[past-end, ignored-key]]
  - {keys: thresholds, values: [{latency: ["max < 1ms"]}]}
  - {keys: seeds, values: [2..3]}
  - {keys: seeds.*, with: {seeds: {count: 1}}, values: [2]}
  - {keys: seedsPerBoot, with: {seeds: 1..2}, values: [2]}
  - keys: seedsPerBoot
    kinds: "plain metastability decompose"
    switch: {system: {model: process, nodes: 1, options: {command: [./node], protocol: maelstrom, ready: {command: "true"}}}}
  - {keys: sweep, values: [{system.nodes: [3, 4]}]}
  - {keys: zip, with: {sweep: {system.nodes: [3, 4], labels.n: [a, b]}}, values: [{both: [system.nodes, labels.n]}]}
  - {keys: time.limit, values: [800ms]}
  - {keys: time.eventLimit, values: [50]}
  - {keys: time.date, values: ['2031-03-01T00:00:00.5']}

  # ------------------------------------------------------------------------------------------------ system
  - {keys: system.model, values: [server]}
  - {keys: system.nodes, values: [4]}
  - {keys: system.nodesPerHost, values: [3]}
  - {keys: system.options, kinds: "*", values: [{writeQuorum: 1}]}
  - {keys: "system.allowCalls system.groups[].allowCalls", values: [[socket]]}
  - keys: "system.groups*"
    with:
      system:
        groups:
          - {name: front, model: proxy, nodes: 2, client: {target: store}}
          - {name: store, model: server, nodes: 1}
  - {keys: "system.groups[].name", values: [edge]}
  - {keys: "system.groups[].model", values: [cache]}
  - {keys: "system.groups[].{nodes,copies,nodesPerHost}", values: [3, 2]}
  - {keys: "system.groups[].options", values: [{maxInFlight: 0}, {maxInFlight: 1}]}
  - {keys: "system.groups[].host", values: [{cpu: {perMessage: 1ms}}]}
  - {keys: "system.groups[].client", values: [{target: store, timeout: 1ms}]}
  - keys: "system.groups[].clients"
    with: {"system.groups[].client": null, "system.groups[].clients": [{target: store}]}
    values: [[{target: store, timeout: 1ms}]]
  - keys: "*region* network.links*"
    with: {regions: {east: {at: [38, -77]}, west: {at: [39, -78]}}}
  - {keys: "system.region system.groups[].region faults[].selector.region", values: [east, west]}
  - {keys: load.*.region, values: [east]}
  - {keys: regions.*.at, values: [[45, -70]]}
  - keys: "system.zones* faults[].selector.zone"
    with: {system.zones: [{name: b}, {name: c}], "faults[].selector": {zone: c}, "faults[].mode": all}
  - {keys: "faults[].selector.zone", values: [b]}
  - keys: "system.host.cores system.groups[].nodesPerHost"
    with: {system.host.cpu.perMessage: 20ms}
  - {keys: system.host.cores, with: {system.nodesPerHost: 3}}
  - {keys: "system.host.queue.*", with: {system.host.cpu.perMessage: 20ms, load.*.rate: 200/s}}
  - {keys: system.host.queue.onFull, with: {system.host.queue.limit: 1}}
  - {keys: "system.host.{connections,cpu.perConnection}", switch: {client.connection.enabled: true}}
  - keys: "system.host.{memory,outOfMemory,restart.*}"
    with: {system: {model: sqlite-single, nodes: 1}, load.*.workload.valueSize: 400KiB}
  - {keys: system.host.memory, values: [1MiB]}
  - {keys: system.host.outOfMemory, with: {system.host.memory: 1MiB}}
  - {keys: system.host.cpu.perByte, values: [10us]}
  - {keys: "system.host.clock.drift faults[].drift", values: [90000ppm]}
  - {keys: "system.host.restart.*", with: {system.host.memory: 1MiB, system.host.restart: {delay: 20ms}}}
  - {keys: system.host.restart.resetAfter, switch: {system.host.restart.maxDelay: 1s}, values: [1ns]}
  - keys: "system.host.restart.*"
    kinds: programs
    with: {system.host.memory: null, load.*.workload: {type: compare-and-set}}

  # ------------------------------------------------------------------------------------------------ network and disk
  - {keys: "network.clients", values: [{latency: 3ms}]}
  - {keys: "network.links*", with: {regions: null, network.links: [{between: [node=n1, node=n2]}]}}
  - {keys: "network.links[].between", with: {"network.links[].latency": 3ms}, values: [[node=n1, node=n3]]}
  - {keys: "network.default.distribution", switch: {network.default.jitter: 200us}}
  - {keys: "network.links[].distribution", switch: {"network.links[].jitter": 200us}}
  - {keys: "network.default.{transport,tcpRetries}", with: {network.default.loss: 40%}}
  - {keys: "network.*transport", kinds: programs, with: {network.default.transport: tcp}}
  - {keys: "network.links[].{transport,tcpRetries}", with: {"network.links[].loss": 70%}}
  - keys: "network.*tcpRetries"
    with:
      time.limit: 4s
      load.*.rate: 10/s
      "faults[]": {name: cut, kind: NetworkChaos, action: partition, selector: {node: n1}, at: 200ms, duration: 2s}
  - {keys: "network.links[].tcpRetries", with: {"network.links[].loss": null}}
  - {keys: "network.default.duplicate*", switch: {network.default.transport: datagram}}
  - {keys: "network.links[].duplicate", switch: {"network.links[].transport": datagram}}
  - {keys: "network.default.order", with: {network.default: {latency: 30ms, jitter: 29ms}}}
  - {keys: "network.links[].order", with: {"network.links[].latency": 90ms, "network.links[].jitter": 89ms}}
  - {keys: network.queue.limit, with: {network.default.bandwidth: 5KB/s}}
  - {keys: "disk.rules*", with: {disk.rules: [{hosts: [node=n1, node=n2, node=n3]}]}}
  - {keys: "disk.rules[].hosts", with: {"disk.rules[].write": 1ms}, values: [node=n1]}
  - {keys: "disk.*", with: {"faults[].mode": all}}
  - {keys: "disk.default.fsync disk.rules[].fsync", values: [5ms]}
  - keys: "disk.*.failedSync"
    with:
      faults:
        - {name: eio, kind: IOChaos, action: fault, mode: all, methods: [fsync], at: 150ms, duration: 100ms}
        - {name: blow, kind: NodeChaos, action: power-loss, mode: all, at: 400ms, duration: 50ms}
  - {keys: disk.varyFilesystem, values: [posix]}
  - keys: "disk.*.{filesystem,directory} disk.varyFilesystem"
    with: {"faults[].at": null, "faults[].when": {fsync: "*", count: 1}}
  - keys: "disk.*.sector"
    with:
      load.*.workload: {updateProportion: 100%, valueSize: 3KiB}
      faults:
        - {name: lost, kind: IOChaos, action: lostFsync, mode: all, at: 100ms, duration: 300ms}
        - {name: blow, kind: NodeChaos, action: power-loss, mode: all, at: 350ms, duration: 50ms}
    values: [4KiB]

  # ------------------------------------------------------------------------------------------------ distributions
  - {keys: "disk.default.fsync.{distribution,mean,shape}", with: {disk.default.fsync: {mean: 2ms}}}
  - {keys: "disk.default.fsync.shape", switch: {disk.default.fsync: {distribution: gamma, mean: 2ms, shape: 4}}}
  - {keys: "disk.default.fsync.distribution", with: {disk.default.fsync: {distribution: gamma, mean: 2ms, shape: 4}}}
  - {keys: "disk.default.fsync.{median,p99}", with: {disk.default.fsync: {median: 2ms, p99: 40ms}}}
  - {keys: "disk.default.fsync.{min,max}", with: {disk.default.fsync: {min: 2ms, max: 40ms}}}
  - keys: "disk.default.fsync.points*"
    with: {disk.default.fsync.points: [{at: 0%, value: 2ms}, {at: 100%, value: 40ms}]}
  - {keys: "availability.life.*", with: {availability.repair: {mean: 1h}}, values: [5h, 30h]}
  - {keys: "availability.life.{value,latency,samples,points}", with: {availability.life: 7h}}
  - keys: "availability.life.{distribution,shape}"
    with: {availability.life: {distribution: weibull, mean: 9h, shape: 2}}
    values: [gamma, 0.7]
  - {keys: "availability.life.{median,p99}", with: {availability.life: {median: 9h, p99: 90h}}}
  - {keys: "availability.life.{min,max}", with: {availability.life: {min: 9h, max: 90h}}}
  - {keys: "availability.life.points", values: [[{at: 0%, value: 1h}, {at: 100%, value: 9h}]]}
  - {keys: "availability.life.samples", values: [ping.csv]}
  - {keys: "availability.life.roundTrip", values: [true]}

  # ------------------------------------------------------------------------------------------------ loads
  - {keys: load.*.executor, with: {load.*: {executor: ramping-vus, stages: [{target: 2, duration: 200ms}]}}}
  - {keys: load.*.timeUnit, with: {load.*.rate: 60}, values: [2s]}
  - {keys: load.*.duration, values: [300ms]}
  - {keys: "load.*.{startRate,stages*}", with: {load.*: {stages: [{target: 90/s, duration: 500ms}]}}}
  - {keys: load.*.startRate, values: [50/s]}
  - {keys: load.*.utilization, with: {system.host.cpu.perMessage: 2ms, load.*: {utilization: 10%}}, values: [20%]}
  - {keys: load.*.startVUs, with: {load.*: {stages: [{target: 2, duration: 500ms}], thinkTime: 50ms}}}
  - {keys: "load.*.{vus,thinkTime,workload.order}", with: {load.*: {vus: 3, thinkTime: 50ms}}}
  - {keys: load.*.thinkTime, values: [70ms]}
  - {keys: load.*.operations, with: {load.*: {operations: 9, startTime: 150ms}}}
  - {keys: "load.*.replay.*", with: {load.*: {replay: {file: access.log}}}}
  - {keys: load.*.replay.file, values: [other.log]}
  - keys: load.*.replay.http
    with:
      load.*.replay: {requests: 200000r0}
    values: [G /a]
  - {keys: load.*.replay.requests, with: {load.*.replay: {requests: 200000r0}}}
  - keys: "load.*.target"
    with: {system: {groups: [{name: one, model: server, nodes: 1, copies: 2}]}}
    values: [one-2]
  - {keys: "load.*.stages[].target", with: {system: {model: server, nodes: 1}}, values: [50/s]}
  - {keys: load.*.client, values: [{route: first}]}
  - {keys: load.*.workload.type, values: [counter]}
  - keys: "load.*.workload.{type,scanProportion,maxScanLength,*Steps,writesPerKey}"
    with: {system: {model: sqlite-single, nodes: 1}}
  - {keys: "load.*.workload.*Proportion", values: [20%]}
  - keys: "load.*.workload.{valueFormat,deletes}"
    with: # the client acknowledges only texts and deletes
      system:
        model: process
        nodes: 1
        options:
          protocol: client
          command: [sed, -uE, 's/,"f":("delete".*|.*")}$/,"type":"ok"}/; s/,"f".*/,"type":"fail"}/']
  - {keys: load.*.workload.valueFormat, values: [text]}
  - {keys: load.*.workload.deletes, values: [50%]}
  - {keys: load.*.workload.maxScanLength, switch: {load.*.workload.scanProportion: 50%}}
  - {keys: "load.*.workload.{*Steps,writesPerKey}", switch: {load.*.workload.type: list-append}}
  - keys: "load.*.workload.watch.*"
    with:
      system: {model: mvcc, nodes: 1}
      load.*: {rate: 400/s, workload: {type: watch, watch: {duration: 100ms, compactProportion: 10%}}}
  - keys: "load.*.workload.lock.*"
    with:
      system: {model: mvcc, nodes: 1}
      load.*: {rate: 200/s, workload: {type: lock, lock: {ttl: 60ms, holdTime: 150ms}}}
  - {keys: load.*.workload.lock.pauseProportion, values: [100%]}

  # ------------------------------------------------------------------------------------------------ clients
  - keys: "client.* presets"
    with: &overload # Some attempts succeed, some time out, and some are rejected.
      system: {model: server, nodes: 3, host: {cpu: {perMessage: 20ms}, queue: {limit: 3, onFull: reject}}}
      load.*: {rate: 190/s, arrivals: poisson, workload: {recordCount: 10}}
      client.timeout: 65ms
      client.callers: 1
  - {keys: client.deadline, with: {client.retry.maxAttempts: 4}, values: [70ms]}
  - {keys: "client.{count,callers}", with: {client.limits.maxRequests: 2}}
  - {keys: client.count, with: {client.callers: count}}
  - {keys: client.priority, with: {system.host: {}, system.options: {serviceTime: 20ms, uses: time, shedUntil: 4}}}
  - {keys: client.choiceCount, switch: {client.route: least-requests}}
  - {keys: "client.{queue.*,dropped}", switch: {client.maxConcurrency: 2}}
  - {keys: client.queue.timeout, switch: {client.queue.limit: 9}}
  - keys: "client.outlierDetection.*"
    switch: {client.outlierDetection: {enabled: true, consecutiveErrors: 1, interval: 20ms, baseEjectionTime: 20ms}}
  - keys: client.outlierDetection.enabled
    with: {system.host.cpu.perMessage: 70ms}
    switch: {client.outlierDetection.enabled: false}
  - {keys: client.outlierDetection.panicThreshold, values: [100%]}
  - {keys: "client.*.{failureOn,retryOn,nonFatal}", values: [[timeout], [overloaded]]}
  - keys: "client.connection.*"
    with: {"faults[].at": 0s, "faults[].duration": 500ms, system.host.cpu.perMessage: 1ms, network.clients.latency: 5ms}
    switch: {client.connection: {enabled: true, timeout: 40ms, initialBackoff: 20ms}}
  - {keys: "client.connection.*", with: {"faults[].action": kill}}
  - {keys: client.connection.timeout, with: {"faults[].action": pause}}
  - {keys: client.connection.enabled, switch: {client.connection: {enabled: false}}}
  - keys: "client.{retry.*,lateAnswers,limits.maxRetries}"
    switch:
      client.retry:
        maxAttempts: 4
        backoff: exponential
        initialBackoff: 5ms
        maxBackoff: 90ms
        retryOn: [timeout, overloaded]
  - {keys: client.retry.preset, switch: {client.retry: {preset: grpc}}, values: [naive]}
  - {keys: client.retry.retryOnStatus, values: [[503]]}
  - {keys: client.retry.maxBackoff, values: [6ms]}
  - {keys: client.retry.budget.type, values: [none, grpc]}
  - {keys: client.retry.jitter, values: [full, equal]}
  - keys: "client.retry.pushback*"
    with:
      system.host: {}
      system.options: {serviceTime: 20ms, uses: time, queueLimit: 1, pushback: wait, retryAfter: 50ms}
  - {keys: client.retry.pushbackMax, switch: {client.retry.pushback: bounded}}
  - {keys: client.retry.redirects, with: {system: {model: primary-backup, nodes: 3}}}
  - {keys: "client.retry.budget.*", switch: {client.retry.budget: {type: token-bucket, capacity: 30}}}
  - {keys: "client.retry.budget.{maxTokens,tokenRatio}", switch: {client.retry.budget: {type: grpc}}}
  - {keys: "client.retry.budget.{percent,minRetryConcurrency}", switch: {client.retry.budget: {type: concurrency}}}
  - keys: "client.retry.budget.{minRetriesPerSecond,ttl,filledBy}"
    switch: {client.retry.budget: {type: ratio, minRetriesPerSecond: 1}}
  - {keys: "client.retry.budget.ttl client.rateLimiter.window", with: {time.limit: 3s}, values: [1s]}
  - {keys: "client.hedging.*", switch: {client.hedging: {enabled: true, hedgingDelay: 15ms}}}
  - {keys: client.hedging.maxAttempts, values: [4]}
  - keys: "client.circuitBreaker.*"
    switch:
      client.retry: {maxAttempts: 2, backoff: fixed, initialBackoff: 20ms, retryOn: [timeout, temporarily-unavailable]}
      client.circuitBreaker: {enabled: true, slidingWindowSize: 10, minimumNumberOfCalls: 6, failureRateThreshold: 40%,
                              waitDurationInOpenState: 50ms, permittedNumberOfCallsInHalfOpenState: 3,
                              slowCallDurationThreshold: 45ms}
  - {keys: client.circuitBreaker.enabled, with: {system.host.cpu.perMessage: 70ms, load.*.rate: 300/s}}
  - {keys: client.limits.maxPendingRequests, switch: {client.limits.maxConnections: 2}}
  - {keys: "client.rateLimiter.*", switch: {client.rateLimiter: {type: adaptive}}}
  - keys: "client.rateLimiter.{beta,scaleConstant,smoothing}"
    with: {time.limit: 3s, "faults[].at": 900ms, system.host.cpu.perMessage: 12ms, system.host.queue.limit: 4}
  - {keys: client.rateLimiter.beta, values: [0.999, 0.01]}
  - {keys: client.rateLimiter.minRate, values: [150/s]}
  - {keys: "client.rateLimiter.{multiplier,window}", switch: {client.rateLimiter: {type: throttling, multiplier: 1.1}}}

  # ------------------------------------------------------------------------------------------------ faults
  - {keys: "faults[].value", switch: {"faults[].mode": fixed, "faults[].value": 1}, values: [2]}
  - {keys: "faults[].every*", with: {"faults[].at": null, "faults[].every": 200ms}}
  - {keys: "faults[].{every,duration}", values: [150ms]}
  - {keys: "faults[].between", with: {"faults[].at": null, "faults[].every": 200ms}, values: [[100ms, 400ms]]}
  - keys: "faults[].crashAt"
    with: {"faults[].at": null, "faults[].between": [200ms, 400ms], "faults[].crashAt": every-io}
  - {keys: "faults[].{batch,interval}", switch: {"faults[].mode": rolling, "faults[].interval": 20ms}}
  - {keys: "faults[].batch", values: [2]}
  - {keys: "faults[].swarm swarm*", with: {seeds: 1..3}}
  - keys: "faults[].{target,direction,shape,clients}"
    switch: {"faults[].kind": NetworkChaos, "faults[].action": partition}
  - {keys: "faults[].target", values: [{node: n1}, {node: n2}]}
  - keys: "faults[].{delay*,loss*,corrupt*,duplicate*,bandwidth*}"
    switch:
      "faults[].kind": NetworkChaos
      "faults[].mode": all
      "faults[].duration": 400ms
      network.default.order: any
  - {keys: "faults[].delay*", switch: {"faults[].action": delay, "faults[].delay": {latency: 20ms, jitter: 9ms}}}
  - {keys: "faults[].delay.reorder.*", switch: {"faults[].delay.reorder": {reorder: 30%}}}
  - {keys: "faults[].loss*", switch: {"faults[].action": loss, "faults[].loss": {loss: 30%}}}
  - {keys: "faults[].loss.gemodel.*", switch: {"faults[].loss": {gemodel: {pg: 30%}}}}
  - {keys: "faults[].corrupt*", switch: {"faults[].action": corrupt, "faults[].corrupt": {corrupt: 30%}}}
  - {keys: "faults[].duplicate*", switch: {"faults[].action": duplicate, "faults[].duplicate": {duplicate: 30%}}}
  - {keys: "faults[].bandwidth*", switch: {"faults[].action": bandwidth, "faults[].bandwidth": {rate: 1mbit}}}
  - keys: "faults[].minSize"
    switch: {"faults[].kind": NetworkChaos, "faults[].mode": all, "faults[].action": loss, "faults[].loss": 70%}
    values: [1500B]
  - keys: "faults[].ports"
    switch: {"faults[].kind": NetworkChaos, "faults[].action": partition}
    values: [80]
  - {keys: "faults[].delay", values: [3ms]}
  - {keys: "faults[].{loss,corrupt,duplicate,delay.reorder}", values: [70%]}
  - {keys: "faults[].bandwidth", values: [100KB/s]}
  - keys: "faults[].{methods,path,errno,percent}"
    switch: {"faults[].kind": IOChaos, "faults[].action": fault, "faults[].mode": all}
  - keys: "faults[].{timeOffset,clockIds,drift,period}"
    switch: {"faults[].kind": TimeChaos, "faults[].action": clock, "faults[].mode": all, "faults[].timeOffset": 1s}
  - {keys: "faults[].period", switch: {"faults[].action": strobe, "faults[].period": 20ms}}
  - {keys: "faults[].catchUp", switch: {"faults[].action": suspend}}
  - {keys: "faults[].slowdown", switch: {"faults[].kind": StressChaos, "faults[].action": cpu, "faults[].slowdown": 2x}}
  - keys: "faults[].limit"
    switch:
      "faults[]": {name: f, kind: StressChaos, action: connections, limit: 9, at: 0s, duration: 300ms}
      client.connection.enabled: true
  - keys: "faults[].{factor,loads,recordCount}"
    switch: {"faults[].kind": LoadChaos, "faults[].action": scale, "faults[].factor": 200%}
  - {keys: "faults[].loads", with: {load.other: {rate: 20/s}}, values: [[other]]}
  - keys: "faults[].{client,groups}"
    switch: {"faults[].kind": ClientChaos, "faults[].action": policy, "faults[].client": {timeout: 1ms}}
  - {keys: "faults[].client", values: [{route: first}]}
  - keys: "faults[].{groups,selector.group}"
    with:
      system:
        groups: [{name: front, model: proxy, nodes: 1, client: {target: store}}, {name: store, model: server, nodes: 1}]
    values: [[front], [store]]
  - keys: "faults[].{signal,endValue,count}"
    with: {system: {model: content, nodes: 3}}
    switch: {"faults[].kind": AppChaos, "faults[].action": signal, "faults[].signal": lie, "faults[].value": 1}
  - {keys: "faults[].count", switch: {"faults[].mode": fixed, "faults[].count": 1}, values: [2]}
  - {keys: "faults[].signal", with: {system.model: branch}, switch: {"faults[].signal": squash}, values: [checkout]}
  - keys: "faults[].{gracePeriod,maxDelay,size,headroom,outOfMemory}"
    with: {system: {model: process, nodes: 3, options: {command: [./node], protocol: maelstrom}}}
  - {keys: "faults[].gracePeriod", switch: {"faults[].action": kill}}
  - keys: "system.spares faults[].{newAddress,command,runOn*}"
    with:
      system:
        model: process
        options: &members {protocol: none, command: [sh, -c, "echo ${{address}}; exec sleep 9"], commands: {add-member: "true"}}
  - {keys: "system.groups[].spares", with: {system: {groups: [{name: db, model: process, nodes: 3, options: *members}]}}}
  - keys: "system.groups[].cluster"
    with:
      system:
        groups:
          - {name: db, model: process, nodes: 1, options: &named {protocol: none, command: [sh, -c, "echo ${{size}}; exec sleep 9"]}}
          - {name: more, cluster: all, model: process, nodes: 2, options: *named}
    values: [all]
  - {keys: "system.spares system.groups[].spares", values: [1]}
  - {keys: "faults[].newAddress", values: [true]}
  - {keys: "faults[].{command,runOn*}", switch: {"faults[].action": leave, "faults[].duration": null, "faults[].selector": {node: n1}}}
  - {keys: "faults[].runOn*", switch: {"faults[].command": add-member}, values: [{node: n3}]}
  - keys: "faults[].{pauses,pauseAt}"
    with:
      system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, "sleep 0.24; ./pauses threads; exec sleep 9"]}}
  - {keys: "faults[].pauses", values: [false]}
  - {keys: "faults[].pauseAt", values: [pauses+0x1200]}
  - keys: "faults[].{maxDelay,pauses,pauseAt}"
    switch: {"faults[].kind": StressChaos, "faults[].action": stall, "faults[].mode": all, "faults[].maxDelay": 1ms}
  - keys: "faults[].{size,headroom,outOfMemory}"
    switch: {"faults[].kind": StressChaos, "faults[].action": memory, "faults[].mode": all}
  - {keys: "faults[].size", values: [100%]}
  - keys: "dns.* faults[].{patterns,rcode}"
    with: {dns: {options: "ndots:1", downNodes: remove, names: [{name: db, selector: {}}]}}
  - {keys: dns.delay, values: [50ms]}
  - {keys: "dns.names[].name", values: [other]}
  - {keys: "dns.names[].selector", values: [{node: n1}]}
  - {keys: "dns.names[].delay", values: [50ms]}
  - {keys: "dns.names[].moves[].*", with: {"dns.names[].moves": [{at: 200ms, selector: {node: n1}}]}}
  - {keys: "dns.names[].moves[].at", values: [400ms]}
  - {keys: "dns.names[].moves[].selector", values: [{node: n2}]}
  - keys: "dns.names[].follow"
    with:
      system: {model: process, nodes: 3}
      system.options: {command: [sh, -c, 'echo chief >&2; exec "$0"', ./node], protocol: maelstrom, roles: {leader: chief}}
      dns.names: [{name: db, follow: {role: follower}}]
    values: [{role: leader}]
  - {keys: "faults[].patterns", values: [[other]]}
  - keys: "faults[].{patterns,rcode}"
    switch: {"faults[].kind": DNSChaos, "faults[].action": error, "faults[].mode": all}
  - {keys: "faults[].selector.node", values: [n1, n2]}
  - keys: "faults[].{selector.role,when.event,when.probe} checks[].sometimes*"
    with: &raft {system: {model: raft, nodes: 3, options: {electionTimeout: 50ms, heartbeatTimeout: 10ms}}}
  - keys: "faults[].selector.{as,except}"
    with:
      faults:
        - {name: blow, kind: NodeChaos, action: kill, mode: all, at: 300ms, duration: 100ms}
        - {name: deaf, kind: NodeChaos, action: pause, at: 200ms, duration: 20ms}
  - {keys: "faults[].when.*", with: {"faults[].at": null, "faults[].when": {io: "*", count: 9}}}
  - {keys: "faults[].when.event", with: {"faults[].when": {event: leader}}}
  - keys: "faults[].when.probe"
    with: {"faults[].when": {probe: raft.restored-snapshot}, system.options.reads: lease}
    values: [raft.lease-read]
  - {keys: "faults[].when.fsync", with: {"faults[].when": {fsync: "*"}}, values: [nothing]}
  - {keys: "faults[].when.ignoreFor", values: [200ms]}
  - {keys: "faults[].unsynced", with: {"faults[].at": null, "faults[].when": {fsync: "*", count: 5}}}
  - {keys: "load.*.workload.readBack", with: {load.*.rate: 200/s}}
  - {keys: "faults[].when.io", values: [nothing]}
  - {keys: "faults[].when.selector", values: [{node: n2}]}
  - keys: "swarm.{strength,between,quorum}"
    with: {swarm: {coin: false}}
    switch: {swarm.faults: [kill, pause, delay], time.limit: 9s, load.*.rate: 4/s}
  - {keys: swarm.coin, with: {swarm: {coin: true}}}
  - {keys: swarm.faults, values: [[kill, pause, delay]]}
  - {keys: swarm.between, values: [[200ms, 300ms]]}
  - {keys: "faults[].growth", switch: {"faults[].kind": NetworkChaos, "faults[].action": delay, "faults[].delay": 1ms}}
  - {keys: "faultMix.* *.faultModel*", with: {faultMix: {enabled: true}, seeds: 1..3}}
  - {keys: faultMix.add, values: [[suspend, disk-error, full-disk, clock]]}
  - {keys: faultMix.skip, values: [[kill, partition]]}
  - {keys: "faultMix.{timeout,quiet} *.faultModel.timeout", values: [10ms]}
  - keys: "*.faultModel.{options,actions*}"
    with: {<<: *raft, system.faultModel: {tolerates: [pause]}}
  - {keys: "*.faultModel.options", values: [{snapshotThreshold: 2}]}
  - {keys: "*.faultModel.actions[].{name,role,value,every,unless}", with: {system.faultModel.actions: [{signal: transfer, every: 1}]}}
  - {keys: "*.faultModel.actions[].name", values: [first, second, third]}
  - {keys: "*.faultModel.actions[].value", values: [node]}
  - {keys: "*.faultModel.actions[].unless", values: [reads=log, reads=lease]}
  - keys: "outages.*"
    with:
      system: {groups: [{name: store, model: quorum, nodes: 3}]}
      time.limit: 24s
      load.*.rate: 3/s
      faults: null
      outages: {kill: [], partition: [], powerLoss: [], minDuration: 1s, maxDuration: 2s, within: 1s}
  - {keys: "outages.{kill,partition,powerLoss,recreate,restart}", values: [[store]]}
  - {keys: "outages.{freshPowerLoss,minDuration,maxDuration,case}", with: {outages.kill: all}}
  - {keys: outages.minDuration, values: [2s]}
  - {keys: outages.maxDuration, values: [1s]}
  - {keys: outages.within, with: {faultMix: {enabled: true}}, values: [1500ms]}
  - {keys: outages.case, values: [kill-store]}
  - {keys: faultMix.enabled, with: {faultMix: {enabled: false}}, values: [true]}
  - keys: "system.groups[].faultModel"
    with: {system: {groups: [{name: store, model: quorum, nodes: 3}]}}
    values: [{tolerates: [pause]}]

  # ------------------------------------------------------------------------------------------------ checks
  - {keys: "checks[].always", values: [no-lost-acked-write]}
  - {keys: "checks[].always.invariant", values: [no-lost-acked-write]}
  - keys: "checks[].always.{sql,returns,equals,atMost,atLeast,database,selector,every,afterRestart,name}"
    with: {system: {model: sqlite-single, nodes: 2}, checks: [{always: {sql: SELECT 7}}]}
  - {keys: "checks[].always.{equals,atMost,atLeast}", values: [7]}
  - {keys: "checks[].always.afterRestart", with: {"checks[].always.equals": 7}}
  - {keys: "checks[].always.selector", with: {"checks[].always.equals": 7}, values: [{node: n1}]}
  - {keys: "checks[].always.{plugin,options}", with: {checks: [{always: {plugin: ./late.so, options: 900}}]}}
  - {keys: "checks[].always.plugin", values: [./copy.so]}
  - {keys: "checks[].always.database", values: [other.db]}
  - keys: "checks[].always.{command,at,after}"
    with:
      system: {model: process, nodes: 3, options: {command: [./node], protocol: maelstrom}}
      checks: [{always: {command: echo checked}}]
  - {keys: "checks[].always.command", values: ["false"]}
  - {keys: "checks[].always.at", values: [200ms]}
  - {keys: "checks[].always.after", values: [blow]}
  - keys: "checks[].eventually.*"
    with: {checks: [{eventually: {predicate: goodput >= 0.9 * baseline, within: 200ms}}], "faults[].mode": all}
  - {keys: "checks[].eventually.name", values: [is-back]}
  - {keys: "checks[].eventually.predicate", values: [goodput >= 1.5 * baseline, goodput >= 0.1 * baseline]}
  - {keys: "checks[].eventually.for", values: [500ms]}
  - {keys: "checks[].eventually.minBaseline", with: {network.clients: {loss: 30%, transport: datagram}}}
  - keys: "expect.{violated,cells,library} knownDefects*"
    with:
      system: {model: server, nodes: 1}
      checks: [{eventually: {predicate: goodput >= 0.9 * baseline, within: 1ms}}]
  - {keys: expect.violated, values: [[recovers]]}
  - {keys: "expect.library knownDefects[].library", values: ["0.9"]}
  - keys: expect.cells
    with: {sweep: {load.web.rate: [50/s, 60/s]}}
    switch: {expect.violated: [recovers]}
    values: [[rate=50]]
  - {keys: "regression*", with: {regression: {}}}
  - {keys: regression.within, with: {regression: {}}, values: [1ns]}
  - {keys: "regression.{faults,loads,served}", with: {regression: {}}, values: [[gone]]}
  - {keys: "knownDefects*", with: {knownDefects: [{check: recovers, library: "1", reason: slow}]}}
  - keys: "knownDefects[].{signature,consequences}"
    with:
      checks:
        - eventually: {predicate: goodput >= 0.9 * baseline, within: 1ms}
        - eventually: {name: again, predicate: goodput >= 0.9 * baseline, within: 2ms}
      knownDefects: [{signature: recovers, reason: slow}]
    values: [again]
  - keys: "knownDefects[].after"
    with:
      checks: [{eventually: {predicate: goodput >= 0.9 * baseline, within: 1ms}}]
      knownDefects: [{signature: recovers, reason: slow}]
  - keys: "faults[].{sites,calls}"
    with: {system: {model: ./two_bugs.so, nodes: 1}}
    switch: {"faults[].kind": StressChaos, "faults[].action": buggify, "faults[].sites": 100%}
    values: [1%]
  - {keys: expect.because, values: [{it is slow: [rate]}], with: {sweep: {load.web.rate: [50/s]}}}
  - {keys: "expect.verdicts.*", values: [all]}
  - {keys: expect.verdicts.share, with: {expect.verdicts.permanent: all, seeds: 1..2}, values: [50%]}

  # ------------------------------------------------------------------------------------------------ metastability
  - keys: "metastability.*"
    with: # Retries keep the server overloaded after the pause.
      system: {model: server, nodes: 1, host: {cpu: {perMessage: 12ms}}}
      client: {timeout: 40ms, deadline: none, retry: {maxAttempts: 4}}
      "faults[].action": pause
      metastability: {within: 200ms, for: 100ms, probe: {for: 200ms}}
  - {keys: metastability.trigger, with: {load.surge: {rate: 9/s, startTime: 200ms, duration: 100ms}}, values: [[surge]]}
  - {keys: metastability.recovered, values: [goodput >= 0.01 * offered]}
  - keys: "metastability.{timeouts,recovered,for,within}"
    with: {client.retry.maxAttempts: 1, system.host: {}}
  - {keys: "metastability.{timeouts,recovered}", with: {network.clients: {loss: 10%, transport: datagram}}}
  - keys: metastability.timeouts
    with: {metastability.recovered: goodput >= 0.1 * offered, network.clients.loss: 25%, load.*.rate: 300/s}
    values: [100%]
  - {keys: metastability.recovered, with: {metastability.timeouts: 100%}}
  - {keys: metastability.probe.to, switch: {metastability.probe.kind: shed}}
  - keys: "metastability.gate.*"
    with: {metastability.gate: {}, client.retry.maxAttempts: 1, system.host: {}}
    values: [5%]

  # ------------------------------------------------------------------------------------------------ availability
  - {keys: availability.up, values: ["success_rate >= 99% and p(99) <= 1ms"]}
  - {keys: availability.idle, with: {"faults[].mode": all}}
  - {keys: "availability.detector.*", with: {load.heartbeat: {rate: 50/s}, "faults[].mode": all}}
  - {keys: availability.detector.failures, with: {availability.detector.load: heartbeat}}
  - keys: "availability.detector.{gauge,atLeast}"
    with:
      system:
        groups:
          - {name: front, model: balancer, nodes: 1, client: {target: store}}
          - {name: store, model: server, nodes: 3}
      "system.groups[].options": {checkInterval: 20ms, checkTimeout: 10ms, unhealthyThreshold: 1}
      "faults[].selector": {node: store-1}
      availability.detector: {gauge: balancer.available, atLeast: 3}
  - {keys: availability.detector.gauge, values: [process.memory]}
  - {keys: availability.correlation, values: [5%]}
  - {keys: availability.machines, values: [5]}
  - {keys: "availability.{life,repair}", values: [{mean: 5h}]}
  - {keys: "availability.{shocks,precision}", values: [50%]}
  - {keys: "availability.precision*", with: {seeds: 1..3}}
  - keys: availability.precision.halfWidth
    with: {availability.precision: {halfWidth: 90%, minRuns: 2}}
    values: [0.001%]
  - {keys: availability.precision, with: {seeds: 1..11}, kinds: "is restart placement"}
  - {keys: availability.precision.minRuns, with: {availability.precision: {halfWidth: 90%}}}
  - keys: "availability.each*"
    with:
      availability.life: null
      availability.repair: null
      availability.each: [&machine {life: {mean: 9h}, repair: {mean: 1h}}, *machine, *machine]
    values: [{mean: 5h}]
  - {keys: "availability.groups*", with: {availability.groups: [{count: 2, life: {mean: 90h}, repair: {mean: 2h}}]}}
  - {keys: "availability.groups[].{life,repair}", values: [{mean: 5h}]}
  - keys: "availability.{mttf,mttr}*"
    with: {availability.life: null, availability.repair: null, availability.mttf: 9h, availability.mttr: 1h}
    values: [5h]
  # With two services, the estimate of programs is a quick calculation.
  - {keys: "availability.{mttf,mttr,life.,each}*", kinds: programs, with: {availability.services: [{name: a}, {name: b}]}}
  - keys: "availability.mttf.{distribution,shape}"
    with: {availability.mttf: {distribution: weibull, mean: 9h, shape: 2}}
    values: [gamma, 0.7]
  - {keys: "availability.mttf.{median,p99}", with: {availability.mttf: {median: 2h, p99: 90h}}}
  - {keys: "availability.mttf.{min,max}", with: {availability.mttf: {min: 9h, max: 90h}}, values: [30h]}
  - {keys: "availability.mttf.latency", with: {availability.mttf: {distribution: constant, latency: 7h}}}
  - {keys: availability.mttf.value, with: {availability.mttf: {value: 7h}}}
  - {keys: "availability.mttf.points", with: {availability.mttf: {points: [{at: 0%, value: 2h}, {at: 100%, value: 30h}]}},
     values: [[{at: 0%, value: 1h}, {at: 100%, value: 9h}]]}
  - {keys: "availability.mttf.samples", values: [ping.csv]}
  - {keys: "availability.mttf.roundTrip", values: [true]}
  - keys: "availability.groups[].{mttf,mttr}*"
    with: {availability.groups: [{count: 2, mttf: 90h, mttr: 2h}]}
    values: [5h]
  - keys: "availability.each[].{mttf,mttr}*"
    with: {availability.each: [&node {mttf: 9h, mttr: 1h}, *node, *node]}
    values: [5h]
  - keys: "availability.nodeGroups*"
    with:
      system:
        groups:
          - {name: front, model: proxy, nodes: 1, client: {target: spare}, options: {target: spare}}
          - {name: spare, model: proxy, nodes: 1, client: {target: store}}
          - {name: store, model: server, nodes: 2}
      availability.nodeGroups: [{name: store, mttf: 9h, mttr: 1h}]
  - {keys: "availability.nodeGroups[].name", values: [spare]}
  - {keys: "availability.nodeGroups[].{mttf,mttr}", values: [5h]}
  - {keys: "availability.nodeGroups[].needed", values: [any]}
  - {keys: "availability.nodeGroups[].inZones", with: {availability.zones: {count: 3, mttf: 90h, mttr: 2h}}}
  - {keys: "availability.dependencies*", with: {availability.dependencies: [{name: mail, availability: 99%}]}}
  - {keys: "availability.zones*", with: {availability.zones: {count: 2, mttf: 90h, mttr: 2h}}}
  - {keys: "availability.zones.{mttf,mttr}", values: [5h]}
  - {keys: "availability.groups[].shocks", values: [50%]}
  - {keys: "availability.groups[].name", values: [zone]}
  - {keys: "availability.maintenance.*", with: {availability.maintenance: {every: 30h, duration: 1h}}, values: [9h]}
  - {keys: "availability.services*", with: {availability.services: [{name: reads}]}}
  - {keys: "availability.services[].needed", values: [any]}
  - {keys: "availability.services[].failover", values: [10m]}
  - {keys: "availability.episodes.{count,pilot}", values: [30, 3]}
  - keys: "availability.validate.*"
    with: {availability.validate: {life: 2s, repair: 300ms, duration: 2s}}
    values: [1s]
  - keys: "availability.validate.{mttf,mttr}"
    with: {availability.validate: {mttf: 2s, mttr: 300ms, duration: 2s}}
  - {keys: "availability.placement.{nodes,trials}", values: [40]}
  - {keys: availability.placement.chunks, kinds: placement, switch: {availability.placement.policy: random}}

  # ------------------------------------------------------------------------------------------------ model options
  - {keys: "model.*", with: {system.options: {}}}
  - keys: "model.{server,sqlite-single,bolt-log,memcache,tree}.*"
    with: {system.nodes: 1, load.*.rate: 200/s, load.*.arrivals: poisson}
  - keys: "model.*.{batch,queueLimit,backlog,appendBytes,writers,readers,busyTimeout}"
    with: {disk.default.fsync: 20ms, load.*.rate: 200/s}
  - {keys: "model.*.pageSize", values: [1KiB]}
  - {keys: "model.*.{cachePages,cachedObjects}", with: {load.*.workload: {recordCount: 90, valueSize: 9KiB}}}
  - {keys: model.sqlite-single.busyTimeout, with: {system.options.writers: 3}}
  - {keys: model.sqlite-single.checkpointInterval, switch: {system.options.checkpointers: 1}}
  - keys: "model.primary-backup.*"
    with: {system.options: {heartbeatInterval: 10ms, leaseTimeout: 60ms, leaseStep: 20ms}, client.route: leader}
  - keys: "model.primary-backup.{fencing,lease*,sessions}"
    with:
      "faults[]": &cut
        name: cut
        kind: NetworkChaos
        action: partition
        selector: {node: n1}
        at: 200ms
        duration: 300ms
  - {keys: model.primary-backup.shipInterval, switch: {system.options.acks: async}}
  - {keys: "model.*.sessions", with: {client: {timeout: 3ms, retry: {maxAttempts: 3}}, disk.default.fsync: 5ms}}
  - {keys: model.primary-backup.reads, with: {load.*.rate: 200/s, disk.default.fsync: 20ms}}

  - {keys: "model.server.*", with: {system.options: {serviceTime: 6ms, uses: time}, client.timeout: 30ms}}
  - {keys: model.server.uses, with: {system.options.servers: 3}}
  - {keys: model.server.serviceSpread, switch: {system.options.serviceLaw: uniform}}
  - keys: "model.server.{workerSelection,slowdown*}"
    switch: {system.options.servers: 3, system.options.keepAlive: 9ms}
  - {keys: model.server.slowdownLaw, switch: {system.options.slowdown: 3}}
  - keys: "model.server.{onFull,pushback,retryAfter}"
    switch: {system.options.queueLimit: 2, client.retry: {maxAttempts: 3, retryOn: [overloaded], pushback: exact}}
  - keys: model.server.pushback
    with: {system.options.queueLimit: 2, client.retry: {maxAttempts: 3, retryOn: [overloaded], pushback: exact}}
  - {keys: model.server.retryAfter, switch: {system.options.pushback: wait}}
  - {keys: "model.server.codel*", switch: {system.options.discipline: codel}}
  - {keys: model.server.cancelDelay, switch: {system.options.cancellation: client}}
  - {keys: model.server.deadlineSlack, switch: {system.options.cancellation: deadline}}
  - keys: "model.server.limit{,Min,Max}"
    switch: {system.options: {serviceTime: 9ms, uses: time, limiter: vegas, limit: 3, limitMin: 1, limitMax: 9}}
    values: [2, 3]
  - keys: model.server.limitMin
    switch:
      system.options.limiter: aimd
      system.options.limit: 9
      system.options.limitMax: 20
      system.options.queueLimit: 3
    values: [9]
  - {keys: model.server.limiter, with: {system.options.limit: 2, system.options.limitMin: 1}}
  - {keys: "model.server.{burst,ratePerClient}", switch: {system.options.rate: 20/s}}
  - {keys: "model.server.shed{From,Law}", switch: {system.options.shedUntil: 6, client.priority: sheddable-plus}}
  - {keys: model.server.errorCost, with: {system.options.errors: 30%, system.options.queueLimit: 2}}
  - {keys: "model.server.gc{Pause*,Waiting,Uses}", switch: {system.options.gcHeap: 9, system.options.gcPause: 9ms}}
  - {keys: "model.server.{holdsWorker,propagatesDeadline}", with: {system: {model: server, nodes: 1}}}

  - keys: "model.{proxy,cache,publisher,scatter,pool,balancer,fleet,look-aside}.* model.server.target"
    with: &tiers
      system:
        groups:
          - {name: front, nodes: 1, options: {target: store}, client: {target: store, timeout: 60ms, route: random}}
          - {name: store, model: server, nodes: 3, options: {serviceTime: 14ms, errors: 20%}}
      load.*: {rate: 150/s, arrivals: poisson, workload: {recordCount: 10}}
      client.timeout: 30ms
      "faults[].selector": {node: store-1}
  - {keys: "model.server.{holdsWorker,propagatesDeadline}", switch: *tiers}
  - keys: "model.*.{target,cache,database} model.look-aside.* model.living.{consumer,groupBy,resultRate,remindAfter}"
    with: &two
      system:
        groups:
          - {name: front, nodes: 1, clients: [{target: store}, {target: cache}]}
          - {name: store, model: server, nodes: 1, options: {serviceTime: 6ms, errors: 20%}}
          - {name: cache, model: memcache, nodes: 1}
      "faults[].selector": {node: store-1}
  - {keys: "model.*.target", with: {"system.groups[].options": {target: store}}}
  - {keys: "model.*.target model.look-aside.database", values: [cache]}
  - {keys: "model.look-aside.cache model.living.consumer", values: [store]}
  - {keys: model.look-aside.fillAfterTimeout, switch: {"system.groups[].options.timeLimit": 3ms}}
  - keys: "model.living.{groupBy,resultRate,remindAfter}"
    with: {system: {nodes: 3}, "faults[].selector": null}
    switch: {<<: *two, "system.groups[].options.consumer": store}
  - {keys: "model.fleet.*", with: {load: null, "system.groups[].options.members": 9}}
  - {keys: model.fleet.renewBefore, switch: {"system.groups[].options.grantTime": 200ms}}
  - {keys: model.fleet.rejoinTime, with: {"faults[].selector": {node: front-1}}}
  - {keys: "model.publisher.*", with: {"system.groups[].options.subscribers": 900, "system.groups[].host.cores": 4}}
  - keys: model.publisher.contentionCost
    with:
      load.*: {operations: 40, startTime: 150ms}
      "system.groups[].client.timeout": 400ms
      client: {timeout: 500ms, deadline: 1s}
  - {keys: model.pool.maxWaiting, with: {"system.groups[].options.connections": 1}}
  - keys: "model.balancer.*"
    with: {"system.groups[].options.checkInterval": 20ms, "system.groups[].options.checkTimeout": 15ms}
  - {keys: "model.balancer.eject{Time,Max}", switch: {"system.groups[].options.ejectErrors": 1}}

  - {keys: "model.resync.*", with: {system.options: {stateSize: 2MB, backlog: 1KB}, "faults[].selector": {node: n2}}}
  - {keys: "model.resync.*", with: {time.limit: 8s, load.*.rate: 10/s, "faults[].at": 1500ms, "faults[].duration": 3s}}
  - keys: "model.resync.{bufferHard,bufferSoft*,window,timeout}"
    with: {system.options.writeSize: 1MB, "faults[].action": pause}
  - keys: model.resync.backlog
    with: {system.options.timeout: 1500ms, system.options.writeSize: 1KB, "faults[].action": pause}
    values: [9MB]
  - {keys: model.resync.serveStale, with: {load.*.rate: 40/s, system.options.stateSize: 90MB}}
  - {keys: model.resync.timeout, values: [1500ms]}
  - {keys: model.resync.bufferSoft, with: {system.options.bufferSoftTime: 1ms}}
  - {keys: model.resync.bufferSoftTime, with: {system.options.bufferSoft: 1KB}}
  - {keys: "model.resync.{*Rate,stateSize}", values: [5MB]}

  - keys: "model.raft*"
    with:
      system.options: {electionTimeout: 40ms, heartbeatTimeout: 8ms}
      client.route: leader
      "faults[].selector": {role: leader}
  - {keys: "model.raft*.electionTimeout", values: [50ms]}
  - {keys: "model.raft*.{snapshotTrailing,installSnapshotTimeout}", with: {system.options.snapshotThreshold: 2}}
  - keys: "model.raft*.installSnapshotTimeout"
    with:
      system.options.snapshotTrailing: 1
      "faults[].selector": {node: n3}
      disk.rules: [{hosts: node=n3, fsync: 25ms}]
    values: [9ms]
  - keys: "model.raft*.{batch,backlog,isolation}"
    with:
      disk.default.fsync: 3ms
      load.*: {operations: 40, startTime: 200ms, workload: {recordCount: 2}}
      client.retry: {maxAttempts: 3, redirects: 2}
  - {keys: "model.raft*.groupCommit", with: {network.default.latency: 10ms}}
  - {keys: "model.raft*.emptyDisk", with: {"faults[].action": wipe}}
  - keys: "model.raft*.{noFreelistSync,aged*,*Cost}"
    switch: {system.options.logStore: bolt, system.options.agedNodes: 3, system.options.agedPages: 20}
  - keys: "model.raft*.{maxCatchUpRounds,catchUpRoundDuration}"
    with:
      system.options.founders: 2
      network.links: [{between: [node=n3, node=n1], latency: 60ms}, {between: [node=n3, node=n2], latency: 60ms}]
      faults:
        - {name: add, kind: AppChaos, signal: add, value: 3, selector: {role: leader}, at: 150ms}
        - {name: vote, kind: AppChaos, signal: assign, value: 3, selector: {role: leader}, at: 200ms}
  - {keys: model.raft-sqlite.isolation, with: {load.*.workload.type: rw-register}}
  - keys: model.raft-sqlite.rebuild
    with:
      "faults[].mode": all
      "faults[].selector": null
      system.options.synchronous: "off"
      system.options.journal: "off"
      load.*.workload: {recordCount: 90, valueSize: 2KiB}
      seeds: 1..3
  - {keys: "model.bolt-log.*", with: {system.options: {keep: 9, truncateAt: 60}}}

  - {keys: "model.quorum.{timeout,maxInFlight}", with: {network.default.latency: 20ms}}
  - {keys: "model.quorum.*Delay", values: [100% exponential 5ms]}
  - {keys: "model.quorum.hint*", with: {system.options.replicaTimeout: 10ms, system.options.hintInterval: 50ms}}
  - {keys: "model.content.*", with: {system.options: {holders: 1, pointerLife: 50ms}, "faults[].selector": {node: n1}}}
  - keys: model.content.checked
    with: {faults: [{name: lie, kind: AppChaos, signal: lie, value: 1, mode: all, at: 100ms}]}
  - {keys: "model.{branch,facts,crdt,living,tree}.*", with: {system.options.interval: 50ms}}
  - {keys: "model.living.{consumer,groupBy,resultRate,remindAfter}", with: {system.options: null}}
  - keys: "model.{branch,facts}.batch"
    with: {system.options.fsync: all, load.*: {operations: 40, startTime: 150ms}, disk.default.fsync: 1ms}
  - {keys: "model.{branch,tree}.type", values: [counter]}
  - keys: "model.{branch,facts}.squash"
    with: {faults: [{name: squash, kind: AppChaos, signal: squash, value: 1, mode: all, at: 400ms}]}
  - {keys: model.living.harvestMin, with: {system.options.staleAfter: 60ms, "faults[]": *cut}, values: [90%]}
  - {keys: "model.tree.*", with: {system.options.stepTime: 9ms, load.*.workload: {type: rw-register, recordCount: 2}}}
  - keys: model.tree.mergeValues
    with: {load.*.workload: {type: list-append, recordCount: 1}, system.options.type: log}
  - {keys: model.tree.keepWatches, with: {system.nodes: 3, "faults[].selector": {node: n1}, "faults[].action": kill}}
  - keys: "model.presence.*"
    with:
      system.options: {broadcastPeriod: 10ms, maxSilentPeriods: 2, stay: 90ms}
      "faults[]": *cut
      network.default.transport: datagram
  - keys: "model.facts.{facts,questions,stepsMax,order}"
    with:
      system.options: {facts: "p(a, b), p(b, c). not p(a, b).", questions: "p(X, Y), p(Y, Z)?", interval: 50ms}
      faults:
        - {name: say, kind: AppChaos, signal: say, value: 1, selector: {node: n1}, at: 200ms}
        - {name: deny, kind: AppChaos, signal: say, value: 2, selector: {node: n2}, at: 201ms}
        - {name: ask, kind: AppChaos, signal: ask, value: 1, mode: all, at: 600ms}
  - {keys: model.facts.facts, values: ["q(c, d). q(d, e)."]}
  - {keys: model.facts.questions, values: ["q(X, Y)?"]}

  - {keys: "model.process.*", with: {system.options: {command: [./node], protocol: maelstrom}}}
  - {keys: system.cpuCosts, values: [./costs.yaml]}
  - {keys: model.process.command, values: [[./node, more]]}
  - {keys: model.process.arguments, values: [{n1: more}]}
  - {keys: model.process.environment, values: [{EXTRA: more}]}
  - {keys: "system.programPath model.process.programPath", values: [[/usr/bin]]}
  - keys: "model.process.{hostname,containerName,aliases,networks,extraHosts,links,ports,dynamicAddress}"
    with: {system.options.command: [sh, -c, 'getent hosts more "$(uname -n)" n2 >&2; exec "$0"', ./node]}
  - keys: model.process.openFiles
    with: {system.options.command: [sh, -c, 'ulimit -n >&2; exec "$0"', ./node]}
    values: [64]
  - keys: model.process.ulimits
    with: {system.options.command: [sh, -c, 'ulimit -n >&2; exec "$0"', ./node]}
    values: [{nofile: 64}]
  - keys: model.process.sysctls
    with: {system.options.command: [sh, -c, 'cat /proc/sys/net/core/somaxconn >&2; exec "$0"', ./node]}
    values: [{net.core.somaxconn: 64}]
  - {keys: model.process.cpuQuota, with: {system.options.cpuPerSystemCall: 100us}, values: [2ms]}
  - keys: model.process.memoryLimit
    with: {system.options.command: [sh, -c, 'cat /sys/fs/cgroup/memory.max >&2; exec "$0"', ./node]}
    values: [64MiB]
  - {keys: model.process.memoryLimitKills, with: {system.options.memoryLimit: 4KiB}, values: [true]}
  - keys: model.process.cpuModel
    with: {system.options.command: [sh, -c, 'cat /proc/cpuinfo >&2; exec "$0"', ./node]}
    values: [host]
  - {keys: model.process.hostname, values: [more]}
  - {keys: model.process.containerName, values: [more]}
  - {keys: model.process.aliases, values: [[more]]}
  - {keys: model.process.links, values: [{more: n2}]}
  - {keys: model.process.dynamicAddress, values: [true]}
  - keys: model.process.domainName
    with: {system.options.command: [sh, -c, 'cat /proc/sys/kernel/domainname >&2; exec "$0"', ./node]}
    values: [example.test]
  - {keys: model.process.ports, values: [["8080:80"]]}
  - {keys: model.process.networks, values: [{back: [172.20.0.0/24]}]}
  - {keys: model.process.extraHosts, values: [{more: 192.0.2.1}]}
  - {keys: model.process.requires, values: [{sh: dash}]}
  - {keys: model.process.files, values: [{log: more}]}
  - {keys: model.process.setup, values: [[sh, -c, "exit 1"]]}
  - {keys: model.process.cacheFirstBoot, values: [true]}
  - {keys: model.process.healthcheck, values: [{test: "true", interval: 100ms}]}
  - {keys: "model.process.healthcheck.*", with: {system.options.healthcheck: {test: "test -e up || ! : >up", interval: 100ms}}}
  - {keys: model.process.healthcheck.test, values: [[CMD, "true"]]}
  - {keys: model.process.healthcheck.timeout, with: {system.options.healthcheck.test: sleep 0.01, system.options.readyTimeout: 1s}, values: [1ms]}
  - {keys: model.process.healthcheck.startPeriod, values: [1s]}
  - {keys: model.process.healthcheck.startInterval, with: {system.options.healthcheck.startPeriod: 1m}}
  - {keys: model.process.healthcheck.retries, values: [1]}
  - {keys: "model.process.ready*.*", with: {system.options.readyTimeout: 200ms, system.options.ready: {command: "true"}}}
  - {keys: "model.process.ready*.port", values: [80]}
  - {keys: "model.process.ready*.{log,command}", values: [sync]}
  - {keys: model.process.oneShot, with: {system.options.command: [sleep, "0.1"]}, values: [true]}
  - {keys: model.process.ready, values: [{command: sleep 1}]}
  - {keys: model.process.readyAfterRestart, values: [{command: echo ready}]}
  - {keys: model.process.readyTimeout, with: {system.options.ready: {command: sleep 1}}, values: [100ms]}
  - {keys: model.process.topology, switch: {system.options.workload: broadcast}}
  - keys: "model.process.{copies,initialCopies,stuckTimeout}"
    with: {system.options: {command: [sh, -c, "while read -r line; do :; done"], protocol: client}}
  - {keys: model.process.stuckTimeout, values: [50ms]}
  - {keys: model.process.tell, values: [[PING]]}
  - {keys: model.process.services, values: [store]}
  - keys: model.process.roles
    with: {system.options.roleCommand: echo chief, system.options.roleInterval: 50ms, "faults[].selector": {role: leader}}
    values: [{leader: chief}]
  - keys: "model.process.roles.*"
    with: {system.options.roleCommand: echo leader, system.options.roleInterval: 50ms, "faults[].selector": {role: leader}}
    values: [lead]
  - {keys: model.process.roles.leader, with: {system.options.roleCommand: echo leading}}
  - {keys: model.process.roleCommand, values: [echo leader]}
  - {keys: model.process.roleInterval, with: {system.options.roleCommand: echo leader}, values: [50ms]}
  - keys: model.process.commands
    with: {system.options.commands: {ask: "true"}, faults: [{name: ask, kind: AppChaos, signal: ask, at: 250ms}]}
    values: [{ask: echo more}]
  - keys: "model.process.{probes,forbiddenLog}"
    with: {system.options.command: [sh, -c, 'echo marker >&2; exec "$0"', ./node]}
    values: [{seen: marker}]
  - {keys: model.process.compare, values: [echo same]}
  - {keys: model.process.commandTimeout, with: {system.options.compare: "false"}, values: [1s]}
  - {keys: model.process.expectedExit, with: {load.*.workload.type: compare-and-set}, values: [{status: 1}]}
  - keys: "model.process.expectedExit.*"
    with: {load.*.workload.type: compare-and-set, system.options.expectedExit: {status: 1}}
  - {keys: model.process.expectedExit.status, values: [2]}
  - {keys: model.process.expectedExit.log, values: [PANIC]}
  - {keys: model.process.expectedExit.after, values: [disk-error]}
  - {keys: model.process.stopSignal, values: [SIGINT]}
  - keys: model.process.stopSignal
    with:
      system.options.command: [sh, -c, "trap '' TERM; while read -r line; do :; done"]
      "faults[].action": kill
      "faults[].gracePeriod": 50ms
  - keys: model.process.stopGracePeriod
    with:
      system.options.command: [sh, -c, "trap '' TERM; while read -r line; do :; done"]
      system.options.upgrade: [./node]
      faults: [{name: up, kind: NodeChaos, action: upgrade, mode: all, at: 250ms}]
    values: [50ms]
  - keys: model.process.rebootTime
    with:
      system.options.command: [sh, -c, "echo >/dev/watchdog; while read -r line; do :; done"]
      load.web.rate: 1/s
      time.limit: 65s
    values: [1s]
  - {keys: model.process.postStart, values: [{greet: [echo, started]}]}
  - keys: model.process.preStop
    with: {"faults[].action": kill, "faults[].gracePeriod": 50ms}
    values: [{greet: [echo, stopping]}]
  - {keys: model.process.optionalAfter, values: [[absent]]}
  - {keys: model.process.image, values: [./absent]}
  - keys: model.process.upgrade
    with: {system.options.upgrade: [./node], faults: [{name: up, kind: NodeChaos, action: upgrade, mode: all, at: 250ms}]}
    values: [[./node, more]]

# Keys that may be silent, or that change the results in no kind of campaign (the kind "anywhere").
exceptions:
  - keys: "name formerName summary description captions labels expect.because knownDefects[].reason system.zones[].name availability.groups[].name"
    reason: They name or describe something.
  - keys: "expect expect.verdict checks[].always.returns checks[].eventually.after"
    reason: The only possible value is the default.
  - keys: "checks[].always.within"
    reason: It needs a set whose elements arrive late, which tests/cli/verdicts/waits.sh has.
  - keys: outages.recreate
    reason: It needs an image, which tests/cli/readers/import_compose.sh has.
  - keys: "baseline.*"
    reason: They apply only with --baseline, which is no key.
  - keys: "system.programPath model.process.programPath"
    reason: They need other builds of a program, which tests/cli/commands/tested_software.sh has.
  - keys: "system.directory"
    reason: It needs files in another directory, which tests/cli/kernel/checkouts.sh has.
  - keys: "time.cpuLimit system*.allowCalls"
    reason: They are safeguards for host CPU time and for calls of plugins. These runs trigger neither.
  - keys: "client.lateAnswers"
    reason: It matters only for an answer that follows its timeout, which not every run has.
  - keys: "presets system.model system.groups[].{name,model,nodes}"
    kinds: "exact crude is restart placement"
    reason: The format requires them, or fills them in, also when no code runs.
  - keys: "squall faults[].kind client.target *.roundTrip disk.default.fsync.points[].at"
    kinds: anywhere
    reason: They cannot be changed alone at this path. squall refuses every other value.
  - keys: "faults[].{ports,idleTimeout}"
    kinds: anywhere
    reason: They need programs with sockets, which tests/cli/engine/network_faults.sh has.
  - keys: "faults[].{aimWindow,when.message,when.step,when.peer,when.meanWait}"
    kinds: anywhere
    reason: They need programs that call each other, which tests/cli/engine/steps.sh has.
  - keys: "faults[].{when.site,when.wrapAt}"
    kinds: anywhere
    reason: They need a program whose disk calls are known, which tests/cli/engine/sites.sh has.
  - keys: outages.failover
    kinds: anywhere
    reason: It needs programs with roles, which tests/cli/verdicts/failovers.sh has.
  - keys: load.*.replay.http
    kinds: anywhere
    reason: It needs an HTTP server, which tests/cli/engine/replay_http.sh has.
  - keys: "model.process.{replicas*,readsReplicasOf} *.faultModel.{failover,writeCopies,neverLeads}"
    reason: They need a replicated server, which tests/cli/verdicts/replicas.sh and failovers.sh have.
  - keys: model.process.after
    kinds: anywhere
    reason: It needs several groups of programs, which tests/cli/verdicts/services.sh has.
  - keys: "system.healedExits model.process.optionalAfter"
    kinds: anywhere
    reason: They need services that fail, which tests/cli/verdicts/restarts.sh has.
  - keys: "system.derivedCosts* model.process.cpuPerStart"
    kinds: anywhere
    reason: They need a program that computes or restarts, which tests/cli/kernel/derived_costs.sh has.
  - keys: "system.{cpuSpeed,cpuReference}"
    kinds: anywhere
    reason: They need measured CPU time, with which no two runs are equal. tests/cli/kernel/cpu_speed.sh tests them.
  - keys: "system.compose*"
    kinds: anywhere
    reason: They need Compose files and images, which tests/cli/readers/compose.sh has.
  - keys: "system.kubernetes* outages.{delete,rollout,drain,nodeLoss}"
    kinds: anywhere
    reason: They need manifests and images, which tests/cli/readers/kubernetes.sh has.
  - keys: outages.startRaces
    kinds: anywhere
    reason: It needs services that race, which tests/cli/readers/import_requests.sh has.
  - keys: outages.extraSeed
    reason: It applies only to the last of several seeds, which tests/cli/verdicts/outages_smoke.sh has.
  - keys: outages.smoke
    kinds: anywhere
    reason: It needs long runs of programs, which tests/cli/verdicts/outages_smoke.sh has.
  - keys: "outages.reset faults[].when.outlastExpiry"
    kinds: anywhere
    reason: They need programs that call each other, which tests/cli/engine/field_faults.sh has.
  - keys: "checks[].always.exceptLast"
    kinds: anywhere
    reason: It needs a store that syncs periodically, which tests/cli/verdicts/periodic_sync.sh has.
  - keys: outages.fullSeed
    kinds: anywhere
    reason: It needs long runs of programs, which tests/cli/verdicts/outages_speed.sh has.
  - keys: "testTemplates*"
    kinds: anywhere
    reason: They need an image with test templates, which tests/cli/kernel/templates.sh has.
  - keys: "model.process.{image,imagePath,imageHint,entrypoint,user,extraGroups,workingDirectory,init,upgradeImage}"
    kinds: anywhere
    reason: They need an image, which tests/cli/kernel/containers.sh and tests/image/sources.py have.
  - keys: "model.process.{mounts,readOnly,mountOptions,hostPermissions,stdinOpen,extraCapabilities} faults[].recreate"
    kinds: anywhere
    reason: They need an image, which tests/cli/kernel/container_files.sh and container_mounts.sh have.
  - keys: "model.process.{volumeFiles,volumeFileOptions,fsGroup,fsGroupChangePolicy,serviceAccount,exclusiveClaims}"
    kinds: anywhere
    reason: They need a pod with an image, which tests/cli/kernel/pod_files.sh has.
  - keys: "model.process.{pod,container,restartPolicy,startupProbe,readinessProbe,livenessProbe}*"
    kinds: anywhere
    reason: They need a pod, which tests/cli/kernel/pods.sh has.
  - keys: >-
      model.process.{labels,controller}* system.disruptionBudgets* faults[].to faults[].selector.{labels,expressions,namespace}*
    kinds: anywhere
    reason: They need pods, which tests/cli/kernel/controllers.sh and tests/controllers have.
  - keys: "availability.{rollouts,drains}*"
    kinds: anywhere
    reason: They need pods, which tests/cli/verdicts/planned_outages.sh has.
  - keys: "*.faultModel.mayLoseWrites"
    kinds: plain metastability programs
    reason: A recipe declares it once, for the curves that extend it. Ignoring it excuses no loss.
  - keys: "availability.{pauses,partitions,lostDisks,operator}*"
    kinds: anywhere
    reason: They need a store that fails over, which tests/cli/verdicts/store_curves.sh has.
  - keys: "availability.firstGroup"
    kinds: anywhere
    reason: It needs groups with different sizes, which tests/cli/verdicts/curves.sh has.
  - keys: "model.process.{droppedCapabilities,runAsNonRoot}"
    kinds: anywhere
    reason: They need an image, which tests/cli/kernel/pod_files.sh has.
  - keys: "model.process.noNewPrivileges"
    kinds: anywhere
    reason: It needs an image with file capabilities, which tests/cli/kernel/pods.sh has.
  - keys: "model.process.unconfined"
    kinds: anywhere
    reason: It needs an image, which tests/cli/kernel/async_io.sh has.
  - keys: "services* network.endpointDelay* load.*.service model.process.{namespace,subdomain,dnsPolicy,dnsSearch,dnsOptions}"
    kinds: anywhere
    reason: They need pods with sockets, which tests/cli/kernel/pod_services.sh has.
  - keys: model.process.devices
    kinds: anywhere
    reason: It needs an image, which tests/cli/kernel/watchdog.sh has.
  - keys: "load.*.requests* load.*.login* load.*.reaches client.retry.retryOnStatus"
    kinds: anywhere
    reason: They need an HTTP server, which tests/cli/engine/http.sh, http_names.sh and http_records.sh have.
  - keys: "client.*.failureOnStatus client.retry.retryOnNoResponse client.outlierDetection.alwaysEjectOne"
    kinds: anywhere
    reason: They need an HTTP server that ends attempts in several ways, which tests/cli/engine/endings.sh has.
  - keys: "model.process.tls*"
    kinds: anywhere
    reason: They need a server with certificates, which tests/cli/engine/tls.sh has.
  - keys: client.retry.writes
    kinds: anywhere
    reason: It needs an overloaded HTTP server, which the scenario replicated-store-spike has.
  - keys: "dns.names[].follow"
    kinds: programs
    reason: The test program reports no role in this kind of campaign.
  - keys: "faults[].{sites,calls}"
    kinds: programs
    reason: Only plugins call sq_buggify. With any value, squall reports that the fault had no effect on a program.
  - keys: "faults[].pauses"
    kinds: programs
    reason: The test program has one thread and no shared memory, so it never pauses.
  - keys: "model.process.{port,connections,wait,waitTimeout,reads,keyPrefix,tell,services,credentials,credentials.*,isolation}"
    kinds: anywhere
    reason: They need a Redis or PostgreSQL server, or a node that calls Maelstrom's services.
  - keys: >-
      checks[].always.{sql,equals,atMost,atLeast,selector,every,afterRestart} knownDefects[].{check,library}
      client.{priority,retry.pushback*,retry.redirects,retry.budget.refund,retry.budget.tokenRatio}
      disk.*.sector
    kinds: programs
    reason: The test program has no database or large writes, and does not shed load or redirect.
  - keys: >-
      model.raft*.installSnapshotTimeout model.server.limitMin network.links[].tcpRetries client.connection.timeout
      client.rateLimiter.beta expect.verdicts.share availability.episodes.{count,pilot} metastability.probe.to
    reason: They apply, but in some kinds of campaign these short runs do not reach the situation in which they matter.
  - keys: "availability.objective* availability.dependencies[].name"
    kinds: "*"
    reason: They change only how the stored results are evaluated, which tests/cli/verdicts/error_budgets.sh tests.
