squall: 2
extends: base.yml
name: raft-leader-reads
summary: The followers have all data, but reject reads
labels: {form: healthy}
system:
  options:
    arguments: {n1: [-leader-reads], n2: [-leader-reads], n3: [-leader-reads]}
