squall: 2
name: distant-datacenter-latency
formerName: way-of-the-light
summary: Routing through a distant data center multiplies latency by 6
description: >
  What does a detour through a distant data center cost? A client in London sends messages to
  Amsterdam, directly or through a service in Stockholm. No component is slow. Distance alone raises
  the median latency from under 8 ms to over 50 ms.
labels: {class: merging, tier: pr}
time: {warmup: 1s, limit: 11s}
regions:
  london: {at: [51.5, -0.1]}
  amsterdam: {at: [52.4, 4.9]}
  stockholm: {at: [59.3, 18.1]}
system:
  groups:
    - {name: friend, model: server, nodes: 1, region: amsterdam}
    - {name: service, model: proxy, nodes: 1, region: stockholm, options: {target: friend}, client: {target: friend}}
load:
  messages: {region: london, target: friend, rate: 10/s}
sweep:
  labels.way: [direct, through a far datacentre]
  load.messages.target: [friend, service]
zip: {ways: [labels.way, load.messages.target]}
thresholds:
  "latency{cell:direct}": ["med > 7ms", "med < 8ms"]
  "latency{cell:far}": ["med > 50ms", "med < 60ms"]
expect: pass
seeds: 1..3
