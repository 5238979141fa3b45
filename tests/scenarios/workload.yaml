squall: 2
name: workload
summary: A subject for breaks.py whose only check is a workload
time: {warmup: 0s, limit: 8s}
system:
  groups:
    - name: web
      model: process
      nodes: 1
      options: {protocol: none, command: [sh, -c, 'echo up >index.html; exec busybox httpd -f'], ready: {port: 80}}
    - name: test
      model: process
      nodes: 1
      options:
        protocol: none
        oneShot: true
        command: [sh, -c, 'sleep 3; busybox wget -qO- http://web-1']
faults:
  - {name: crash, kind: NodeChaos, action: kill, selector: {group: web}, at: 1s, duration: 1s}
seeds: 1
