# nginx serves until the Service has dropped the pod. The image's stop signal then shuts it down gracefully.
apiVersion: v1
kind: ConfigMap
metadata: {name: hooks}
data:
  pre-stop.sh: |
    sleep 5
