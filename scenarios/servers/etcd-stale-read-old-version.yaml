squall: 2
extends: etcd.yaml
name: etcd-stale-read-old-version
summary: etcd 3.4.16 serves no stale read under the faults that trigger issue 20418
description: >
  Does the stale read of etcd-stale-read come from etcd's repeated ReadIndex requests? etcd 3.4.16
  does not repeat them, and stays linearizable under the same load and faults.
labels: {class: defect, tier: server}
time: {limit: 13s}
load:
  clients: {workload: {type: register, recordCount: 2, updateProportion: 40%}}
client: {route: random, callers: count, timeout: 3s, deadline: 3s}
system:
  options:
    requires: {etcd-3.4.16: etcd 3.4.16 from conda-forge (make servers)}
    command: [etcd-3.4.16]
faults:
  - {name: slow, kind: NetworkChaos, action: delay, direction: from, selector: {role: leader}, delay: 800ms, at: 0s, duration: 12s}
  - {name: slow2, kind: NetworkChaos, action: delay, direction: from, selector: {as: slow}, delay: 800ms, at: 1s, duration: 11s}
  - {name: slow3, kind: NetworkChaos, action: delay, direction: from, selector: {as: slow}, delay: 800ms, at: 2s, duration: 10s}
  - {name: slow4, kind: NetworkChaos, action: delay, direction: from, selector: {as: slow}, delay: 800ms, at: 3s, duration: 9s}
  - {name: mute, kind: NetworkChaos, action: clog, direction: to, selector: {as: slow}, at: 8s, duration: 4s}
thresholds:
  success: ["rate > 25%"]
seeds: 1..10
