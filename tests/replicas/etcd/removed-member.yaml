squall: 2
extends: base.yml
name: etcd-removed-member
summary: An operator removes n3, which therefore misses the later writes
labels: {form: healthy}
time: {limit: 8s}
system:
  options:
    commands:
      remove: etcdctl member remove $(etcdctl member list | grep ", $SQUALL_MEMBER," | cut -d, -f1)
faults:
  - {name: remove, kind: NodeChaos, action: leave, selector: {node: n3}, command: remove, at: 6s}
