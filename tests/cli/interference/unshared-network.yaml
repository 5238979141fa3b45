squall: 2
name: unshared-network
# The table of sockets lacks the listener of the other container.
time: {warmup: 0s, limit: 2s}
system:
  groups:
    - name: app
      model: process
      nodes: 1
      options: {protocol: none, pod: app, restartPolicy: Never, oneShot: true, command: [sh, -c, 'sleep 1; cat /proc/net/tcp']}
    - name: server
      model: process
      nodes: 1
      options: {protocol: none, pod: app, container: sidecar, command: [busybox, httpd, -f, -p, '8080']}
seeds: 1
