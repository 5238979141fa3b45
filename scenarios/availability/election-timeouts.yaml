squall: 2
name: election-timeouts
summary: libraft election times and split votes match Ongaro's formula
description: >
  Do libraft's elections follow the formula in chapter 9 of Ongaro's dissertation? The sweep varies
  the cluster size, the number of absent servers and the latency. Election times and split votes
  match while splits are rare. Where they are frequent, the formula is an upper bound.
labels: {class: availability, tier: nightly}
time: {warmup: 0s, limit: 8s, cpuLimit: 60s, window: 1s}
system:
  model: raft
  nodes: 5
  options: {electionTimeout: 200ms, heartbeatTimeout: 100ms, tickInterval: 1ms}
  host: {cores: 1, cpu: {perMessage: 0s, perOperation: 0s, perByte: 0ns, perTimer: 0s}}
network:
  default: {latency: 10ms, bandwidth: unlimited, order: fifo}
disk:
  default: {fsync: {latency: 0s}}
load:
  last: {executor: constant-arrival-rate, rate: 1/s, startTime: 7s, arrivals: uniform, workload: {recordCount: 1}}
faults:
  - {name: absent, kind: NodeChaos, action: kill, mode: fixed, value: 1, at: 0s, duration: forever}
checks:
  - always: {invariant: raft.election-safety}
expect: pass
seeds: 1..1000
sweep:
  system.nodes: [3, 3, 3, 5, 5, 5, 5, 5, 5, 7, 7, 7, 7, 7, 7, 7, 7, 7, 9, 9, 9, 9, 9, 3, 5, 5, 7, 7, 7, 9, 9, 9]
  faults.absent.value: [1, 1, 1, 1, 1, 1, 1, 2, 2, 1, 1, 1, 1, 2, 2, 2, 3, 3, 1, 1, 1, 1, 4, 1, 2, 2, 2, 3, 3, 4, 4, 4]
  network.default.latency: [2ms, 10ms, 20ms, 2ms, 10ms, 20ms, 40ms, 2ms, 10ms, 2ms, 10ms, 20ms, 40ms, 2ms, 10ms, 20ms, 2ms, 10ms, 2ms, 10ms, 20ms, 40ms, 2ms, 40ms, 20ms, 40ms, 40ms, 20ms, 40ms, 10ms, 20ms, 40ms]
  thresholds:
    - {"gauge{name:raft.election-time-us}": ["avg > 267838", "avg < 284405"], "counter{name:raft.split-votes}": ["count > 0.0021", "count < 0.0415"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 307059", "avg < 326052"], "counter{name:raft.split-votes}": ["count > 0.0643", "count < 0.1548"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 362692", "avg < 385126"], "counter{name:raft.split-votes}": ["count > 0.1665", "count < 0.3056"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 236819", "avg < 251467"], "counter{name:raft.split-votes}": ["count < 0.0067"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 255647", "avg < 271461"], "counter{name:raft.split-votes}": ["count < 0.0324"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 285517", "avg < 303178"], "counter{name:raft.split-votes}": ["count > 0.0247", "count < 0.0887"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 370342", "avg < 393250"], "counter{name:raft.split-votes}": ["count > 0.1550", "count < 0.2894"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 253862", "avg < 269565"], "counter{name:raft.split-votes}": ["count > 0.0081", "count < 0.0561"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 303853", "avg < 322648"], "counter{name:raft.split-votes}": ["count > 0.1106", "count < 0.2251"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 225598", "avg < 239553"], "counter{name:raft.split-votes}": ["count < 0.0036"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 241631", "avg < 256577"], "counter{name:raft.split-votes}": ["count < 0.0112"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 264397", "avg < 280751"], "counter{name:raft.split-votes}": ["count < 0.0353"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 327900", "avg < 348183"], "counter{name:raft.split-votes}": ["count > 0.0656", "count < 0.1569"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 230437", "avg < 244691"], "counter{name:raft.split-votes}": ["count < 0.0079"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 251189", "avg < 266726"], "counter{name:raft.split-votes}": ["count > 0.0037", "count < 0.0456"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 286926", "avg < 304674"], "counter{name:raft.split-votes}": ["count > 0.0494", "count < 0.1310"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 246309", "avg < 261544"], "counter{name:raft.split-votes}": ["count > 0.0149", "count < 0.0702"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 307426", "avg < 326442"], "counter{name:raft.split-votes}": ["count > 0.1609", "count < 0.2976"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 219435", "avg < 233009"], "counter{name:raft.split-votes}": ["count < 0.0031"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 235039", "avg < 249577"], "counter{name:raft.split-votes}": ["count < 0.0058"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 255542", "avg < 271348"], "counter{name:raft.split-votes}": ["count < 0.0171"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 308324", "avg < 327396"], "counter{name:raft.split-votes}": ["count > 0.0278", "count < 0.0944"]}
    - {"gauge{name:raft.election-time-us}": ["avg > 241977", "avg < 256945"], "counter{name:raft.split-votes}": ["count > 0.0221", "count < 0.0840"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 534741"], "counter{name:raft.split-votes}": ["count < 0.5794"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 402081"], "counter{name:raft.split-votes}": ["count < 0.3829"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 624598"], "counter{name:raft.split-votes}": ["count < 0.9817"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 423054"], "counter{name:raft.split-votes}": ["count < 0.3670"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 428769"], "counter{name:raft.split-votes}": ["count < 0.5399"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 745301"], "counter{name:raft.split-votes}": ["count < 1.4846"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 334207"], "counter{name:raft.split-votes}": ["count < 0.3011"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 462492"], "counter{name:raft.split-votes}": ["count < 0.7143"]}
    - {"gauge{name:raft.election-time-us}": ["avg < 900371"], "counter{name:raft.split-votes}": ["count < 2.1133"]}
zip: {cluster: [system.nodes, faults.absent.value, network.default.latency, thresholds]}
