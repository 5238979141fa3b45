# The keys that configure the kernel: the seccomp profile, settings, resource limits and devices.
services:
  confined: {image: box, command: &ring [fact io-uring probe ring 4; fact empty-io-uring probe ring 0]}
  unconfined: {image: box, security_opt: [seccomp=unconfined], command: *ring}
  unconfined-colon: {image: box, security_opt: ['seccomp:unconfined'], command: *ring}

  settings-default:
    image: box
    user: app
    command: &settings
      - |
        for name in core/somaxconn ipv4/tcp_keepalive_time ipv4/ip_local_port_range; do fact $${name#*/} cat /proc/sys/net/$$name; done
        fact bind-low-port probe bind 0.0.0.0 599
        fact bind-high-port probe bind 0.0.0.0 600
        fact bind-foreign-address probe bind 192.0.2.1 8000
  settings-map:
    image: box
    user: app
    sysctls: {net.core.somaxconn: 77, net.ipv4.ip_local_port_range: 40000 40099, net.ipv4.ip_unprivileged_port_start: 600}
    command: *settings
  settings-list:
    image: box
    user: app
    sysctls: [net.ipv4.tcp_keepalive_time=45, net.ipv4.ip_nonlocal_bind=1]
    command: *settings
  settings-root:
    image: box
    sysctls: {net.core.somaxconn: 77}
    command: [fact write create /proc/sys/net/core/somaxconn]

  limits-number:
    image: box
    ulimits: {nofile: 100, stack: 1048576, memlock: 65536, core: 0}
    command: &limits
      - |
        both() { ulimit -S $$1; ulimit -H $$1; }
        fact files both -n; fact stack both -s; fact locked both -l; fact core both -c
        fact highest-file probe files 500
        is raise-to-150 ulimit -S -n 150
        fact highest-file-later probe files 500
        is raise-hard-limit ulimit -H -n 201
  limits-map:
    image: box
    ulimits:
      nofile: {soft: 64, hard: 200}
      stack: {soft: 2097152, hard: -1}
      memlock: {soft: 32768, hard: 131072}
      core: {soft: 4096, hard: 8192}
    command: *limits

  # A real watchdog could reset the recording machine. Docker gets /dev/null in its place, so only the files are compared.
  # engine.py removes all DOCKER_ variables from the environment.
  devices-none:
    image: box
    command: &devices [is watchdog test -c /dev/watchdog; is watchdog0 test -c /dev/watchdog0]
  devices-short: {image: box, devices: ['${DOCKER_WATCHDOG:-/dev/null}:/dev/watchdog'], command: *devices}
  devices-long:
    image: box
    devices: [{source: '${DOCKER_WATCHDOG:-/dev/null}', target: /dev/watchdog0, permissions: rw}]
    command: *devices
x-squall: {system: {compose: {variables: {DOCKER_WATCHDOG: /dev/watchdog}}}}
