squall: 2
name: cached-first-boot
time: {warmup: 0s, limit: 4s}
system:
  model: process
  nodes: 1
  options: {protocol: none, cacheFirstBoot: true, command: [sh, -c, '[ -e data ] || echo unsynced >data; exec busybox httpd -f -p 80']}
faults: [{name: power, kind: NodeChaos, action: power-loss, mode: all, at: 1s, duration: 1s}]
checks: [always: process.runs]
seeds: 1
