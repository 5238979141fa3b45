squall: 2
name: liveness-restart-loop
summary: A liveness probe kills a service again and again while it replays its log
description: >
  Does a service with a liveness probe recover from a crash? Not if the probe allows only for a
  normal start. After a crash, the service computes for a few seconds to replay its log. The probe
  kills it first, which is another crash. Less load does not help, so the failure is permanent. The
  service recovers if its start may take 30 s, as with a startup probe in Kubernetes.
labels: {class: metastable, tier: server}
time: {warmup: 0s, limit: 16s}

system:
  cpuTime: measured
  cpuReference: 20ms  # scales the time of any host to a machine with this benchmark result
  groups:
    - name: web
      model: process
      nodes: 1
      options:
        protocol: http
        port: 8080
        requires: {/usr/bin/python3: python3, curl: curl}
        setup: [/usr/bin/python3, ./log_service.py, create]
        # A supervisor that probes twice per second, and doubles its delay after each restart.
        command:
          - sh
          - -c
          - |
            probe() { sleep 0.5; curl -fs -m 1 -o /dev/null http://127.0.0.1:8080/; }
            delay=1
            while :; do
              /usr/bin/python3 "$0" &
              echo $! >service.pid
              for _ in $(seq $STARTUP_PROBES); do
                if probe; then
                  while probe; do :; done
                  break
                fi
              done
              echo "the probe failed, restarting in $delay s"
              kill -KILL $! 2>/dev/null
              wait
              sleep $delay
              delay=$((delay * 2))
            done
          - ./log_service.py
        environment: {STARTUP_PROBES: 1}
        ready: {port: 8080}
        commands: {crash: kill -KILL $(cat service.pid)}

load:
  users: {rate: 50/s, arrivals: uniform}

client: {timeout: 500ms, deadline: none, retry: {maxAttempts: 1}}

faults:
  - {name: crash, kind: AppChaos, signal: crash, at: 2s}

metastability: {trigger: crash, within: 12s, for: 2s, probe: {kind: shed, to: 10%, for: 5s}}

sweep:
  system.groups.web.options.environment.STARTUP_PROBES: [1, 60]

expect:
  verdicts: {permanent: [STARTUP_PROBES=1], stable: all}
seeds: 1
