squall: 2
name: never-fails
system: {groups: [{name: web, model: server, nodes: 3}, {name: db, model: server, nodes: 1}]}
availability: {mttf: 90d, mttr: 4h}
thresholds:
  "downtime{service:majority}": ["value < 1h"]
seeds: 1
