# The old primary holds back all writes before the failover begins.
apiVersion: v1
kind: ConfigMap
metadata: {name: hooks}
data:
  pre-stop.sh: |
    . /scripts/common.sh
    is_primary || exit 0
    redis-cli client pause 30000 write
    redis-cli -p 26379 sentinel failover main
    await_failover
