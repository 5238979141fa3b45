squall: 2
extends: base.yml
name: etcd-own-cluster
summary: n3 returns without its data and its list of peers, and leads a cluster of its own
labels: {form: broken}
system:
  options:
    environment:
      BEFORE_RESTART: rm -r data; MEMBERS=n3=http://n3:2380
client: {route: first}  # no client notices, because none uses n3
