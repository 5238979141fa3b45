squall: 2
name: keepalived-two-holders
summary: A partition gives two keepalived nodes the same virtual address
description: >
  Does an isolated keepalived master give up its virtual address? No. The backup hears no more
  advertisements and takes the address after 3.6 s, while the master keeps it. In the fix, both
  nodes track a script that pings the gateway. The isolated node then enters the FAULT state and
  deletes the address.
labels: {class: availability, tier: server, recommended: "yes"}
time: {warmup: 0s, limit: 20s}

system:
  groups:
    - name: gateway
      model: process
      nodes: 1
      options: {protocol: none, command: [sleep, infinity]}
    - name: balancer
      model: process
      nodes: 2
      options:
        protocol: none
        requires: {keepalived: keepalived, ping: iputils-ping, ip: iproute2}
        environment: {CHECK: /bin/true}
        files:
          keepalived.conf: |
            vrrp_script gateway {
              script "/bin/sh /squall-node/check.sh"
              interval 1
              timeout 2
            }
            vrrp_instance front {
              state BACKUP
              interface eth0
              virtual_router_id 7
              priority 10${{index}}
              advert_int 1
              track_script {
                gateway
              }
              virtual_ipaddress {
                10.0.0.100/8
              }
            }
          check.sh: $CHECK
        command: [keepalived, --dont-fork, --log-console, --no-syslog, --vrrp, --use-file, /squall-node/keepalived.conf,
                  --pid, /squall-node/keepalived.pid, --vrrp_pid, /squall-node/vrrp.pid]

faults:
  - {name: isolate, kind: NetworkChaos, action: partition, selector: {node: balancer-2}, at: 6s, duration: 8s}
sweep:
  system.groups.balancer.options.environment.CHECK: [/bin/true, ping -c 1 -W 0.5 gateway-1]

checks:
  - always: {invariant: process.runs}
  - always: {name: backup-takes-over, command: 'ip address | grep 10.0.0.100', selector: {node: balancer-1}, at: 12s}
  - always: {name: one-holder, command: '! ip address | grep 10.0.0.100', selector: {node: balancer-2}, at: 12s}
  - always: {name: address-answers, command: 'ping -c 1 10.0.0.100', selector: {group: gateway}, at: 12s}
  - always: {name: backup-steps-down, command: '! ip address | grep 10.0.0.100', selector: {node: balancer-1}, at: 19500ms}
expect: {violated: [one-holder], cells: [CHECK=/bin/true]}
seeds: 1..3
captions:
  CHECK=/bin/true: no gateway check
  CHECK=ping -c 1 -W 0.5 gateway-1: gateway check
  one-holder: the isolated node kept the virtual address
