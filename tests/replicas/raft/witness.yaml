squall: 2
extends: base.yml
name: raft-witness
summary: n3 votes and calls itself a follower, but stores no values, as the scenario declares
labels: {form: healthy}
system:
  options:
    arguments: {n3: [-witness]}
    replicas: {except: [n3]}
