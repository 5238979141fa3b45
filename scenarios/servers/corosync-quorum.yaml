squall: 2
name: corosync-quorum
summary: A corosync node loses quorum in a partition that outlasts the token timeout
description: >
  Does a partitioned corosync node give up its quorum? Yes, once the token timeout has passed, which
  is 3.65 s for three nodes. The other two nodes keep their quorum. In the control, the partition
  ends after 1 s, and all nodes keep their quorum.
labels: {class: availability, tier: server}
time: {warmup: 0s, limit: 12s}

system:
  model: process
  nodes: 3
  options:
    protocol: none
    requires: {corosync: corosync}
    files:
      corosync.conf: |
        totem {
          version: 2
          cluster_name: squall
        }
        system {
          state_dir: /squall-node
        }
        logging {
          to_stderr: yes
          to_syslog: no
        }
        quorum {
          provider: corosync_votequorum
        }
        nodelist {
        ${{nodes "node {\nname: {name}\nnodeid: {index}\nring0_addr: {address}\n}" "\n"}}
        }
    command: [corosync, -f, -c, /squall-node/corosync.conf]
    ready: {log: 'QUORUM.* Members\[3\]'}
    forbiddenLog: {keeps-quorum: within the non-primary component}

faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: n3}, at: 1s, duration: 10s}
sweep:
  faults.isolate.duration: [10s, 1s]

checks:
  - always: {invariant: process.runs}
expect: {violated: [keeps-quorum], cells: [duration=10s]}
seeds: 1..3
captions:
  duration=10s: partition of 10 s
  duration=1s: partition of 1 s
  keeps-quorum: a node lost its quorum
