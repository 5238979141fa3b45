# 2 proxies stand in front of 3 members of etcd, whose API v2 takes plain keys and values. Every port requires TLS.
# A proxy crashes, then etcd's leader, and then all members at once. A form adds the proxy's command and files.
squall: 2
name: edge-base
time: {warmup: 0s, limit: 12s}
system:
  groups:
    - name: db
      model: process
      nodes: 3
      options:
        protocol: etcd
        tls: true
        requires: {etcd: etcd-server}
        command:
          - sh
          - -c
          - |
            exec etcd --name=${{name}} --data-dir=data --initial-cluster=${{nodes "{name}=https://{name}:2380"}} \
              --listen-peer-urls=https://0.0.0.0:2380 --initial-advertise-peer-urls=https://${{name}}:2380 --peer-auto-tls \
              --listen-client-urls=https://0.0.0.0:2379 --advertise-client-urls=https://${{name}}:2379 --auto-tls --enable-v2
        ready: {log: ready to serve client requests}
    - name: edge
      model: process
      nodes: 2
      options:
        protocol: http
        port: 8443
        tls: true
        requires: {openssl: openssl}
        setup: [sh, ./../redis-sentinel/certificates.sh]
        ready: {port: 8443}
load:
  writes:
    rate: 10/s
    target: edge
    workload: {recordCount: 40, requestDistribution: uniform}
    requests:
      - {operation: write, weight: 4, method: PUT, path: "/v2/keys/{key}?value={value}"}
      - {operation: read, path: "/v2/keys/{key}?quorum=true", valueField: node.value}
faults:
  - {name: edge, kind: NodeChaos, action: kill, selector: {node: edge-1}, at: 1s, duration: 500ms}
  - {name: crash, kind: NodeChaos, action: kill, selector: {group: db, role: leader}, at: 2s, duration: 1s}
  - {name: outage, kind: NodeChaos, action: kill, selector: {group: db}, mode: all, at: 6s, duration: 2s}
checks:
  - always: {invariant: no-lost-acked-write}
  - always: {invariant: fails-over}
thresholds:
  success: ["rate > 30%"]
seeds: 1
