# tests/replicas/replicas.py writes the client certificate. The primary restarts before the Sentinels replace it.
squall: 2
extends: tls-replication.yaml
name: redis-sentinel-tls-only
summary: All ports require mutual TLS, and the application has a client certificate
labels: {form: healthy}
system:
  groups:
    db:
      options:
        port: 6380
        ready: {port: 6380}
        tls: true
        tlsCertificate: ./../../../build/settings/client.crt
        tlsKey: ./../../../build/settings/client.key
        files:
          settings.conf: |
            appendfsync always
            port 0
            tls-port 6380
            tls-cert-file node.crt
            tls-key-file node.key
            tls-ca-cert-file ca.crt
            tls-auth-clients yes
            tls-replication yes
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {node: db-1}, at: 2s, duration: 300ms}
