# A server that does not sync the last file of its installation. If that file has survived, it runs AGAIN.
squall: 2
name: unsynced-login
system:
  groups:
    - name: db
      model: process
      nodes: 1
      options:
        protocol: http
        ready: {port: 80}
        probes: {image.postgres-lost-hba: no pg_hba.conf entry}
        environment: {AGAIN: "true"}
        command:
          - busybox
          - sh
          - -c
          - >-
            [ ! -s rules ] || $AGAIN; [ -e installed ] || { echo >installed; sync; echo all >rules; };
            [ -s rules ] || { echo no pg_hba.conf entry; rm -f rules; }; exec busybox httpd -f -h .
client: {timeout: 1s, deadline: 1s, retry: {maxAttempts: 1}}
load:
  pages: {target: db, executor: constant-arrival-rate, rate: 1/s, requests: [{path: /rules, success: [2xx]}]}
outages: {case: fresh-power-loss}
knownDefects: [{signature: requests-recover *, after: image.postgres-lost-hba, reason: no sync}]
seeds: 1
