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
          command:
            - sh
            - -ec
            - |
              . /scripts/addresses.sh
              [ "$(hostname)" = redis-0 ] || set -- --replicaof "$primary" 6379
              exec redis-server --dir /data --protected-mode no --repl-diskless-sync-delay 0 --replica-announce-ip "$self" "$@"
          readinessProbe:
            tcpSocket: {port: 6379}
            periodSeconds: 1
          volumeMounts: &mounts
            - {name: data, mountPath: /data}
            - {name: scripts, mountPath: /scripts}
        - name: sentinel
          image: redis
          # Sentinel saves the addresses of the primary, the replicas and the other Sentinels in its configuration file.
          command:
            - sh
            - -ec
            - |
              . /scripts/addresses.sh
              if [ ! -e /data/sentinel.conf ]; then
                until redis-cli -h "$primary" ping; do sleep 1; done
                cat >/data/sentinel.conf <<END
              protected-mode no
              sentinel resolve-hostnames yes
              sentinel monitor main $primary 6379 2
              sentinel down-after-milliseconds main 10000
              END
              fi
              sed -i '/^sentinel announce-ip/d' /data/sentinel.conf
              echo "sentinel announce-ip $self" >>/data/sentinel.conf
              exec redis-server /data/sentinel.conf --sentinel
          readinessProbe:
            tcpSocket: {port: 26379}
            periodSeconds: 1
          volumeMounts: *mounts
      volumes:
        - {name: scripts, configMap: {name: scripts}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
---
apiVersion: v1
kind: Service
metadata: {name: peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: redis}
