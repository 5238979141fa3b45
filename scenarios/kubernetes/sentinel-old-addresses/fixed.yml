# Each pod has a Service of its own, and announces that cluster address, which outlives the pod.
apiVersion: v1
kind: ConfigMap
metadata: {name: scripts}
data:
  addresses.sh: |
    primary=$REDIS_0_SERVICE_HOST
    eval "self=\$REDIS_${HOSTNAME##*-}_SERVICE_HOST"
---
apiVersion: v1
kind: Service
metadata: {name: redis-0}
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: redis-0}
  ports: [{name: redis, port: 6379}, {name: sentinel, port: 26379}]
---
apiVersion: v1
kind: Service
metadata: {name: redis-1}
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: redis-1}
  ports: [{name: redis, port: 6379}, {name: sentinel, port: 26379}]
---
apiVersion: v1
kind: Service
metadata: {name: redis-2}
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: redis-2}
  ports: [{name: redis, port: 6379}, {name: sentinel, port: 26379}]
