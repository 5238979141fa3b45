squall: 2
name: seaweedfs-no-leader
summary: SeaweedFS's masters never elect a leader after restarts in quick succession
description: >
  Do three SeaweedFS masters elect a leader after each has been killed? Not if the leader dies just
  after it has reached a restarted follower. A master erases its Raft log when it starts, and starts
  no election with an empty log. The first master would create a new cluster, but the follower still
  names a leader. In the control, the masters keep their logs.
labels: {class: replication, tier: server}
time: {warmup: 0s, limit: 60s}
system:
  model: process
  nodes: 3
  options:
    protocol: none
    requires: {weed: seaweedfs, curl: curl}
    environment: {RESUME: "false"}
    command: [sh, -c, "exec weed master -ip=${{name}} -mdir=. -peers=n1:9333,n2:9333,n3:9333 -telemetry=false -resumeState=$RESUME"]
    ready: {port: 9333}
    probes: {seaweedfs.follows: 'n2:9333.* n1:9333.* becomes leader'}
faults:  # n1 creates the cluster, and leads it.
  - {name: third, kind: NodeChaos, action: kill, selector: {node: n3}, at: 5s, duration: 5s}
  - {name: second, kind: NodeChaos, action: kill, selector: {node: n2}, at: 5s, duration: 300ms}
  - {name: leader, kind: NodeChaos, action: kill, selector: {node: n1}, when: {probe: seaweedfs.follows}, between: [5s, 10s], duration: 300ms}
checks:
  - always:
      name: has-leader
      selector: {node: n1}
      command: curl -s -m 1 'n[1-3]:9333/cluster/status' | grep '"IsLeader":true'
sweep:
  resumeState=system.options.environment.RESUME: ["false", "true"]
expect: {violated: [has-leader], cells: [resumeState=false]}
seeds: 1..1
captions:
  has-leader: the masters had no leader
