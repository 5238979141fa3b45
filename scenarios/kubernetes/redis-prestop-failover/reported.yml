# The old primary accepts writes until it stops, although its replicas have left it.
apiVersion: v1
kind: ConfigMap
metadata: {name: hooks}
data:
  pre-stop.sh: |
    . /scripts/common.sh
    is_primary || exit 0
    redis-cli -p 26379 sentinel failover main
    await_failover
