# Sentinel resolves the primary's name once, and the pods announce their own addresses.
apiVersion: v1
kind: ConfigMap
metadata: {name: scripts}
data:
  addresses.sh: |
    primary=redis-0.peers
    self=$(hostname -i)
