# Does my HTTP service keep my writes?
squall: 2
name: http-service
summary: An HTTP service on SQLite keeps its writes through a power loss
description: >
  Does a small HTTP key-value service keep acknowledged writes through a power loss? Yes, because
  SQLite syncs each write before the response. Replace the service with your own.
labels: {class: durability, tier: server}
time: {warmup: 0s, limit: 4s}

system:
  groups:
    - name: web
      model: process
      nodes: 1
      options:
        protocol: none
        requires: {python3: python3, openssl: openssl}
        command: [python3, ./http_service.py]  # your service
        environment: {SYNCHRONOUS: full}
        # Runs once, before all runs. The key is used by the port 8443.
        setup: [openssl, req, -x509, -newkey, ed25519, -nodes, -subj, /CN=web, -keyout, key.pem, -out, cert.pem]
        ready: {port: 8443}

    - name: app
      model: process
      nodes: 1
      options:
        protocol: client
        requires: {python3: python3}
        command: [python3, ./http_client.py]  # adapt its requests to your API
        environment:
          URL: http://web-1:8080  # with TLS: https://web-1:8443

load:
  writes: {rate: 20/s, target: app, workload: {recordCount: 20, updateProportion: 80%, valueFormat: text}}

faults:
  - {name: blackout, kind: NodeChaos, action: power-loss, at: 2s, duration: 500ms}

checks:
  - always: {invariant: no-lost-acked-write}
  - always: {consistency: linearizable}

thresholds:
  success: ["rate > 50%"]

seeds: 1..5
