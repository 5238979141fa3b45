# chmod removes the group access that fsGroup has added.
apiVersion: v1
kind: ConfigMap
metadata: {name: scripts}
data:
  prepare.sh: |
    mkdir -p /volume/data
    chmod 700 /volume/data
