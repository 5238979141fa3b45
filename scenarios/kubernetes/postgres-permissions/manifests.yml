apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  serviceName: db
  selector:
    matchLabels: {app: db}
  template:
    metadata:
      labels: {app: db}
    spec:
      securityContext: {runAsUser: 65534, runAsGroup: 65534, fsGroup: 65534}
      initContainers:
        - name: prepare
          image: postgres
          command: [sh, -e, /scripts/prepare.sh]
          volumeMounts:
            - {name: data, mountPath: /volume}
            - {name: scripts, mountPath: /scripts}
      containers:
        - name: postgres
          image: postgres
          env: [{name: PGDATA, value: /volume/data}]
          command:
            - sh
            - -ec
            - |
              if [ ! -e $PGDATA/PG_VERSION ]; then
                initdb --username=postgres --auth=trust --no-locale --encoding=UTF8 --wal-segsize=1
                echo 'host all all all trust' >>$PGDATA/pg_hba.conf
              fi
              exec postgres -h 0.0.0.0 -k /tmp --shared_buffers=16MB
          readinessProbe:
            tcpSocket: {port: 5432}
            periodSeconds: 2
          volumeMounts:
            - {name: data, mountPath: /volume}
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
metadata: {name: db}
spec:
  selector: {app: db}
  ports: [{port: 5432}]
