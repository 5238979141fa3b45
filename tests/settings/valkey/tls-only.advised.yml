squall: 2
extends: tls-only.yaml
name: valkey-tls-only-advised
summary: The load connects with TLS, and needs no certificate
system:
  groups:
    db:
      options:
        tls: true
        arguments: {db-1: &optional [--tls-auth-clients, optional], db-2: *optional, db-3: *optional}
