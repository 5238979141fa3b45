squall: 2
extends: zookeeper.yaml
name: zookeeper-4643
summary: ZooKeeper 3.8.0 truncates committed writes (ZOOKEEPER-4643)
description: >
  Can ZooKeeper lose committed writes although it syncs its log? Yes. zk-1 misses writes, rejoins,
  and stores the new epoch before its slow disk has logged them. It then crashes, and wins the next
  election by its epoch. zk-2 logs "Truncating log" and discards the committed writes. In the
  control, the disk is fast.
labels: {class: durability, tier: server}
time: {limit: 8s}
load:
  writes: {workload: {recordCount: 200, updateProportion: 100%, valueFormat: number}}
faults:
  - {name: lag, kind: NodeChaos, action: kill, selector: {node: zk-1}, at: 1s, duration: 2s}
  - {name: second-down, kind: NodeChaos, action: kill, selector: {node: zk-2}, at: 2500ms, duration: 2s}
  - {name: slow-log, kind: IOChaos, action: latency, selector: {node: zk-1}, path: "*log.*", methods: [write],
     delay: 2s, at: 3s, duration: 1s}
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: zk-1}, at: 4s, duration: 500ms}
  - {name: leader-down, kind: NodeChaos, action: kill, selector: {node: zk-3}, at: 4s, duration: forever}
sweep:
  faults[2].delay: [2s, 1ms]
expect:
  violated: [no-lost-acked-write]
  cells: [delay=2s]
  library: [zookeeper.jar ..3.8.4, zookeeper.jar 3.9.0..3.9.1]  # ZOOKEEPER-4785 has the fix
seeds: 1..3
seedsPerBoot: 1
captions:
  delay=2s: slow disk
  delay=1ms: fast disk
