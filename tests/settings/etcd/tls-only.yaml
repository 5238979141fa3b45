squall: 2
extends: client-tls.advised.yml
name: etcd-tls-only
summary: Both ports require TLS. After the leader's crash, all members lose power
labels: {form: healthy}
time: {limit: 10s}
system:
  options:
    environment:
      PEER_SCHEME: https
      FLAGS: >-
        --cert-file=node.crt --key-file=node.key --peer-cert-file=node.crt --peer-key-file=node.key
        --peer-trusted-ca-file=node.crt --peer-client-cert-auth
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {role: leader}, at: 2s, duration: 1s}
  - {name: outage, kind: NodeChaos, action: power-loss, unsynced: lost, mode: all, at: 6s, duration: 500ms}
