description: nothing else
faults:
  - {action: kill}
checks:
  - sometimes: {}
  - eventually: {}
knownDefects: [{check: raft.log-matching}, {check: raft.log-matching, reason: x}]
