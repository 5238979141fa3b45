# nginx closes its listener at once, while the Service still sends it connections.
apiVersion: v1
kind: ConfigMap
metadata: {name: hooks}
data:
  pre-stop.sh: |
    nginx -e stderr -s quit
    sleep 5
