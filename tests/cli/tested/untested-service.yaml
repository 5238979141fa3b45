squall: 2
name: untested-service
# control: system.groups.worker.options.environment.ON_ERROR=continue
time: {warmup: 0s, limit: 3s}
system:
  groups:
    - {name: web, model: process, nodes: 1, options: {protocol: none, command: [./web.sh], ready: {port: 80}}}
    - name: worker
      model: process
      nodes: 1
      options:
        protocol: none
        oneShot: auto
        after: {web: ready}
        environment: {ON_ERROR: break}
        command: [sh, -c, 'while sleep 0.5; do busybox wget -qO- http://web-1 || $ON_ERROR; done']
faults: [{name: crash, kind: NodeChaos, action: kill, selector: {group: web}, at: 1s, duration: 1s}]
checks: [always: {name: serves, selector: {group: web}, command: "busybox wget -qO- http://web-1"}]
seeds: 1
