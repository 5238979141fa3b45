# mkdir sets the mode only of a directory that it creates.
apiVersion: v1
kind: ConfigMap
metadata: {name: scripts}
data:
  prepare.sh: |
    [ -d /volume/data ] || mkdir -m 700 /volume/data
