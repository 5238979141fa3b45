apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 2
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
        - name: nginx
          image: nginx
          ports: [{containerPort: 8080}]
          readinessProbe:
            httpGet: {path: /, port: 8080}
            periodSeconds: 2
          lifecycle:
            preStop:
              exec: {command: [sh, /hooks/pre-stop.sh]}
          volumeMounts:
            - {name: config, mountPath: /etc/nginx}
            - {name: hooks, mountPath: /hooks}
            - {name: buffers, mountPath: /var/lib/nginx}
      volumes:
        - {name: config, configMap: {name: config}}
        - {name: hooks, configMap: {name: hooks}}
        - {name: buffers, emptyDir: {}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: config}
data:
  nginx.conf: |
    daemon off;
    pid /tmp/nginx.pid;
    error_log stderr notice;
    events {}
    http {
      access_log off;
      server { listen 8080; return 200 "welcome\n"; }
    }
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: 8080}]
