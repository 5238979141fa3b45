squall: 2
name: transfer-stops-leader
summary: libraft 0.18.1 stops permanently when it wins an election during its own transfer
description: >
  Can leadership return to a node that has just given it away? Not in libraft 0.18.1. If its
  transfer is still pending, the node refuses its own first entry and stops until it is restarted.
  If the transfer has expired, nothing goes wrong. The scenario is skipped with other versions.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 1s, limit: 10s}
system: {model: raft, nodes: 3}
load:
  before: {rate: 20/s, duration: 4s, workload: {updateProportion: 100%, recordCount: 10}}
faults:
  - {name: n1-leads, kind: AppChaos, signal: transfer, value: 1, selector: {role: leader}, at: 3s}
  - {name: unheard, kind: NetworkChaos, action: clog, selector: {node: n2}, target: {node: n1}, at: 5s, duration: 3s}
  - {name: to-n2, kind: AppChaos, signal: transfer, value: 2, selector: {node: n1}, at: 5s}
  - {name: to-n3, kind: AppChaos, signal: transfer, value: 3, selector: {node: n2}, at: 5200ms}
  - {name: back, kind: AppChaos, signal: transfer, value: 1, selector: {node: n3}, at: 5600ms}
checks:
  - always: {invariant: raft.stays-available}
sweep: {faults.back.at: [5600ms, 7s]}
expect: {violated: [raft.stays-available], cells: [at=5600ms], library: "libraft 0.18"}
seeds: 1..20
captions:
  at=5600ms: transfer still pending
  at=7s: transfer expired
