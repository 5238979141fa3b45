# Each probe asks all members, and fails if one of them does not answer.
apiVersion: v1
kind: ConfigMap
metadata: {name: probe}
data:
  ETCDCTL_ENDPOINTS: etcd-0.peers:2379,etcd-1.peers:2379,etcd-2.peers:2379
