squall: 2
name: t
system: {model: raft}
checks:
  - always: {invariant: raft.election-safty}
  - always: {}
  - always: {invariant: nonsense}
  - {always: {consistency: linearizable}, sometimes: {probe: x}}
  - always: {consistency: linearisable}
  - eventually: {predicate: "goodput > 0.9"}
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: no-lost-acked-write}
expect: {violated: [no-lost-acked-wirte]}
knownDefects: [{check: raft.log-machting, library: x, reason: y}]
availability: {up: "latency < 5ms"}
thresholds:
  latncy: ["p(99) < 5ms"]
  latency: ["p(99) < 5", "rate < 5ms"]
