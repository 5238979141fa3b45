squall: 2
name: content-addressing-corrupt-nodes
formerName: content-or-place
summary: Content addressing detects corruption and survives an outage
description: >
  Does a content hash protect clients from corrupt nodes? Yes, if each response is verified against
  it. Two of 5 nodes return wrong bytes, and the node that accepts writes goes down for 10 s. Without
  verification, or with lookup by location, clients read corrupt data. A cache of the newest hash
  keeps failures under 8% and rejects corrupt data too, but its reads can be stale.
labels: {class: availability, tier: pr, recommended: "yes"}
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
  "counter{name:content.lies,cell:pointerLife=1s}": ["count > 10"]
  "counter{name:content.lies,cell:findBy=name checked=true pointerLife=0s}": ["count > 10"]
  "counter{name:content.lies,cell:checked=false}": ["count == 0"]
  "counter{name:content.lies,cell:findBy=place}": ["count == 0"]
  "failures{cell:pointerLife=1s}": ["rate < 8%"]
  "failures{cell:findBy=place}": ["rate > 25%"]
captions:
  content.lies: corrupt responses rejected
  failures: failure rate
  findBy=name checked=true pointerLife=1s staleReads=true: hash verified, stale reads allowed
  findBy=name checked=true pointerLife=0s staleReads=false: hash verified
  findBy=name checked=false pointerLife=0s staleReads=false: hash not verified
  findBy=place checked=true pointerLife=0s staleReads=false: lookup by location
expect:
  violated: linearizable
  cells: [pointerLife=1s, checked=false, findBy=place]
seeds: 1..10
