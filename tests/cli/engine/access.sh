#!/bin/bash
# Healthy servers that a built-in client cannot talk to, or that deny it a command. None may fail.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

has_programs || finish
doubted()
{
    echo ".claims[.answer.claim].topic == \"$1\" and (.answer.text | contains(\"$2\")) and .findings == []"
}
variable=--set=system.options.environment
certificate='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -out crt -subj /CN=n1'

# ---------------------------------------------------------------------------------------------- Redis
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 4s}
system:
  model: process
  nodes: 3
  options:
    protocol: redis
    requires: {redis-server: redis-server, redis-cli: redis-tools}
    environment: {RIGHTS: "", MORE: ""}
    credentials: {user: app, password: pw}
    command:
      - sh
      - -c
      - |
        [ ${{index}} = 1 ] || set -- --replicaof n1 6379
        exec redis-server --protected-mode no --save "" --repl-diskless-sync-delay 0 --user app on '>pw' '~*' +@all $RIGHTS $MORE "$@"
    ready: {port: 6379}
load:
  writes: {rate: 30/s, workload: {recordCount: 10, updateProportion: 50%}}
client: {route: random, retry: {maxAttempts: 20, retryOn: [not-leader], backoff: none}}
faults:
  - {name: lag, kind: NetworkChaos, action: partition, selector: {node: n2}, at: 1s, duration: 2s}
checks: [always: linearizable]
thresholds: {success: ["rate > 99%"]}
seeds: 1
END
compared='any(claims("check"); .name == "replicas-agree")'
expect_outcome 0 "$compared" -- run "$variable.RIGHTS=-@dangerous"
expect_outcome 0 "$compared" -- run "$variable.RIGHTS=-@dangerous" "$variable.MORE=--logfile log"
expect_outcome 0 "$compared" -- run "$variable.MORE=--logfile log --rename-command ROLE hidden"
expect_outcome 0 "$compared" -- run "$variable.RIGHTS=-role" --set load.writes.workload.type=compare-and-set
expect_outcome 3 "$(doubted rejected-login NOPERM)" -- run "$variable.RIGHTS=-set"
# The load is served, and only the final reads are denied.
expect_outcome 3 '.answer.text | contains("NOPERM")' -- run "$variable.RIGHTS=-get" --set system.nodes=1 --set faults=null \
    --set load.writes.workload.updateProportion=100% --set 'checks=[always: no-lost-acked-write]'
expect_outcome 3 "$(doubted rejected-login NOPERM)" -- run "$variable.RIGHTS=-wait" --set system.options.wait=1
expect_outcome 3 "$(doubted rejected-login 'unknown command')" -- run "$variable.MORE=--rename-command GET hidden"
expect_outcome 3 "$(doubted incompatible-server tls)" -- run --set "system.options.setup=[sh, -c, $certificate]" \
    "$variable.MORE=--port 0 --tls-port 6379 --tls-cert-file crt --tls-key-file key --tls-ca-cert-file crt --tls-replication yes"
expect_outcome 3 "$(doubted incompatible-server tls)" -- run --set system.options.protocol=http --set system.options.port=6379 \
    --set system.options.credentials=null --set checks=null
# A handler that throws closes the connection too.
cat >throws.py <<'END'
import socketserver
socketserver.TCPServer(("", 80), lambda *_: misspelled).serve_forever()
END
expect_outcome 3 "$(doubted incompatible-server misspelled)" -- run --set system.nodes=1 --set faults=null --set checks=null \
    --set system.options=null --set 'system.options={protocol: http, command: [python3, -S, ./throws.py], ready: {port: 80}}'

# ---------------------------------------------------------------------------------------------- etcd
cat >s.yaml <<'END'
squall: 2
name: s
time: {warmup: 0s, limit: 4s}
system:
  model: process
  nodes: 1
  options:
    protocol: etcd
    requires: {etcd: etcd-server, etcdctl: etcd-client}
    environment: {SCHEME: http, GATEWAY: "true", RIGHT: readwrite}
    command:
      - sh
      - -c
      - |
        printf '%s\n' 'data-dir: data' "listen-client-urls: $SCHEME://0.0.0.0:2379" "advertise-client-urls: $SCHEME://n1:2379" \
          "enable-grpc-gateway: $GATEWAY" 'bcrypt-cost: 4' 'client-transport-security: {auto-tls: true}' >etcd.yml
        exec etcd --config-file etcd.yml
    ready: {log: ready to serve client requests}
    commands:
      secure: >
        etcdctl user add root:pw && etcdctl user add 'app:a "b"' && etcdctl role add app && etcdctl user grant-role app app &&
        etcdctl role grant-permission app $RIGHT '' --prefix && etcdctl auth enable
load:
  writes: {rate: 15/s, workload: {recordCount: 5}, startTime: 1s}
checks: [always: linearizable]
thresholds: {success: ["rate > 99%"]}
seeds: 1
END
expect_outcome 0 -- run
expect_outcome 3 "$(doubted incompatible-server enable-grpc-gateway)" -- run "$variable.GATEWAY=false"
expect_outcome 3 "$(doubted incompatible-server tls)" -- run "$variable.SCHEME=https"
expect_outcome 0 -- run "$variable.SCHEME=https" --set system.options.tls=true --recheck 100% \
    --set 'load.writes.workload={type: watch}' --set 'checks=[always: revisions]'
secure='{name: secure, kind: AppChaos, signal: secure, at: 10ms}'
user='--set=system.options.credentials={user: app, password: a "b"}'
expect_outcome 0 -- run "$user"
expect_outcome 0 -- run "$user" --set "faults=[$secure]"
expect_outcome 0 -- run "$user" --set "faults=[${secure/10ms/2s}]"
expect_outcome 0 -- run "$user" --set "faults=[$secure, {name: crash, kind: NodeChaos, action: kill, at: 2s, duration: 10ms}]" \
    --set 'thresholds={success: ["rate > 20%"]}' --set time.limit=8s
expect_outcome 0 -- run "$user" --set "faults=[$secure]" --set 'load.writes.workload={type: watch}' --set 'checks=[always: revisions]'
expect_outcome 3 "$(doubted rejected-login 'etcdserver: user')" -- run --set "faults=[$secure]"
expect_outcome 3 "$(doubted rejected-login 'permission denied')" -- run "$user" --set "faults=[$secure]" "$variable.RIGHT=read"
expect_outcome 3 "$(doubted rejected-login 'authentication failed')" -- run "${user/\"b\"/c}" --set "faults=[$secure]"
expect 2 -- run '--set=system.options.credentials={password: pw}'

finish
