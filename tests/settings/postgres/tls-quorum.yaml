squall: 2
extends: synchronous-quorum.yaml
name: postgres-tls-quorum
summary: Every connection from the network needs TLS, and each commit waits for any standby
labels: {form: healthy}
system:
  groups:
    db:
      options:
        tls: true
        requires: {openssl: openssl}
        environment:
          PREPARE: >-
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout data/server.key -out data/server.crt
            -days 365 -subj /CN=postgres && echo ssl = on >>data/postgresql.conf
        files:
          hba.conf: |
            local all all trust
            hostssl all,replication all all trust
