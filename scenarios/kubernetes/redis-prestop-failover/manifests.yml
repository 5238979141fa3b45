apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis}
spec:
  replicas: 3
  serviceName: peers
  selector:
    matchLabels: {app: redis}
  template:
    metadata:
      labels: {app: redis}
    spec:
      containers:
        - name: redis
          image: redis
          command: [sh, -e, /scripts/redis.sh]
          readinessProbe:
            tcpSocket: {port: 6379}
            periodSeconds: 1
          lifecycle:
            preStop:
              exec: {command: [sh, /hooks/pre-stop.sh]}
          volumeMounts: &mounts
            - {name: scripts, mountPath: /scripts}
            - {name: hooks, mountPath: /hooks}
        - name: sentinel
          image: redis
          command: [sh, -e, /scripts/sentinel.sh]
          readinessProbe:
            tcpSocket: {port: 26379}
            periodSeconds: 1
          lifecycle:
            preStop:
              exec: {command: [sh, -c, . /scripts/common.sh; await_failover]}
          volumeMounts: *mounts
      volumes:
        - {name: scripts, configMap: {name: scripts}}
        - {name: hooks, configMap: {name: hooks}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: scripts}
data:
  common.sh: |
    self=$(hostname).peers
    ask() { redis-cli -h "$1" -p 26379 sentinel get-master-addr-by-name main 2>/dev/null | head -n 1; }
    is_primary() { [ "$(ask 127.0.0.1)" = "$self" ]; }
    await_failover() { while is_primary; do sleep 1; done; }
    # Sets $primary. The first pod finds no Sentinel, and becomes the primary.
    find_primary() {
      until nslookup -type=a "$self.default.svc.cluster.local" >/dev/null; do sleep 1; done
      primary=$(ask redis)
      primary=${primary:-redis-0.peers}
    }
  redis.sh: |
    . /scripts/common.sh
    find_primary
    [ "$primary" = "$self" ] || set -- --replicaof "$primary" 6379
    exec redis-server --dir /tmp --protected-mode no --save '' --repl-diskless-sync-delay 0 --replica-announce-ip "$self" "$@"
  sentinel.sh: |
    . /scripts/common.sh
    find_primary
    cat >/tmp/sentinel.conf <<END
    protected-mode no
    sentinel myid $(hostname | sha1sum | cut -c1-40)
    sentinel resolve-hostnames yes
    sentinel announce-hostnames yes
    sentinel announce-ip $self
    sentinel monitor main $primary 6379 2
    END
    exec redis-server /tmp/sentinel.conf --sentinel
---
apiVersion: v1
kind: Service
metadata: {name: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: redis}
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec:
  selector: {app: redis}
  ports: [{name: redis, port: 6379}, {name: sentinel, port: 26379}]
