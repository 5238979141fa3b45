squall: 2
extends: base.yml
name: etcd-other-token
summary: n3 returns without its data and with another cluster token, so its peers reject it
labels: {form: broken}
system:
  options:
    environment:
      BEFORE_RESTART: rm -r data; export ETCD_INITIAL_CLUSTER_TOKEN=other
