squall: 2
name: content-addressing-corrupt-nodes
formerName: content-or-place
summary: Content addressing detects corrupt responses and survives an outage
description: >
  Does lookup by content hash protect clients from corrupt nodes? Two of 5 nodes return wrong bytes,
  and the publisher goes down for 10 s. Only verified lookup without stale reads is linearizable.
  Cached pointers keep failures under 8%, but return stale data. Lookup by location or without
  verification accepts corrupt data.
labels: {class: availability, tier: pr}
time: {warmup: 1s, limit: 25s}
system:
  model: content
  nodes: 5
  options: {warm: 50, levels: 2, holders: 2, keep: false}
network:
  default: {latency: 1ms, jitter: 500us, distribution: exponential, order: fifo}
load:
  steady: {rate: 50/s, workload: {recordCount: 50, readProportion: 90%, updateProportion: 10%}}
client:
  count: 10
  deadline: 1s
  timeout: 300ms
  route: random
  retry: {maxAttempts: 10, backoff: fixed, initialBackoff: 20ms, maxBackoff: 20ms, redirects: 3, elsewhere: true}
faults:
  - {name: liar, kind: AppChaos, signal: lie, value: 1, mode: all, selector: {node: [n1, n2]}, at: 3s}
  - {name: away, kind: NodeChaos, action: kill, selector: {node: n1}, at: 8s, duration: 10s}
checks:
  - always: {consistency: linearizable}
sweep:
  system.options.findBy: [name, name, name, place]
  system.options.checked: [true, true, false, true]
  system.options.pointerLife: [1s, 0s, 0s, 0s]
  system.options.staleReads: [true, false, false, false]
zip: {way: [system.options.findBy, system.options.checked, system.options.pointerLife, system.options.staleReads]}
thresholds:
  "failures{cell:pointerLife=1s}": ["rate < 8%"]
  "failures{cell:findBy=place}": ["rate > 25%"]
  "counter{name:content.lies,cell:pointerLife=1s}": ["count > 10"]
captions:
  findBy=name checked=true pointerLife=1s staleReads=true: by hash, cached pointers
  findBy=name checked=true pointerLife=0s staleReads=false: by hash, no stale reads
  findBy=name checked=false pointerLife=0s staleReads=false: by hash, unverified
  findBy=place checked=true pointerLife=0s staleReads=false: by location
expect:
  violated: linearizable
  cells: [pointerLife=1s, checked=false, findBy=place]
seeds: 1..10
