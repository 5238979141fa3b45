squall: 2
name: transfer-second-vote
summary: libraft elects two leaders in one term after two leadership transfers
description: >
  Can a node vote twice in one term? In libraft 0.15.0 and 0.18.1 it can, because it always votes
  for the target of a pending leadership transfer. After two transfers in a row, both targets can
  win the same term. If the second vote request arrives after its transfer has expired, nothing goes
  wrong.
labels: {class: defect, tier: pr, library: libraft}
time: {warmup: 1s, limit: 10s}
system: {model: raft, nodes: 3}
load:
  before: {rate: 20/s, duration: 4s, workload: {updateProportion: 100%, recordCount: 10}}
faults:
  - {name: n1-leads, kind: AppChaos, signal: transfer, value: 1, selector: {role: leader}, at: 3s}
  - {name: apart, kind: NetworkChaos, action: partition, selector: {node: n2}, target: {node: n3}, at: 5s, duration: 3s}
  - {name: to-n3, kind: AppChaos, signal: transfer, value: 3, selector: {node: n1}, at: 5s}
  - {name: slow-n3, kind: NetworkChaos, action: clog, selector: {node: n3}, at: 5s, duration: 1150ms}
  - {name: to-n2, kind: AppChaos, signal: transfer, value: 2, selector: {node: n1}, at: 6120ms}
  - {name: slow-n2, kind: NetworkChaos, action: clog, selector: {node: n2}, at: 6120ms, duration: 31ms}
checks:
  - always: {invariant: raft.vote-once}
  - always: {invariant: raft.election-safety}
sweep: {faults.slow-n2.duration: [31ms, 1500ms]}
captions:
  duration=31ms: vote request during the transfer
  duration=1500ms: vote request after the transfer
expect: {violated: [raft.vote-once, raft.election-safety, "crash:SIGSEGV", "crash:SIGABRT"], cells: [duration=31ms], library: "libraft 0.15..0.18"}
seeds: 1..20
