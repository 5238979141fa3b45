# Each probe asks only the member in its own pod.
apiVersion: v1
kind: ConfigMap
metadata: {name: probe}
data:
  ETCDCTL_ENDPOINTS: 127.0.0.1:2379
