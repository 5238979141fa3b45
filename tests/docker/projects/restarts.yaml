# Restart policies. Each service prints the numbers of its starts, and stays at the fourth.
# squall fails a run in which a service ends permanently while the deployment starts, so such a first start lasts longer.
x-fails: &fails ['n=$$(count /starts); say start $$n; [ $$n = 4 ] && stay; exit 1']
x-ends: &ends ['n=$$(count /starts); say start $$n; [ $$n = 1 ] && sleep 8; [ $$n = 4 ] && stay; exit 1']
x-succeeds: &succeeds ['n=$$(count /starts); say start $$n; [ $$n = 4 ] && stay; exit 0']
services:
  default: {image: box, command: *ends}
  never: {image: box, restart: 'no', command: *ends}
  always: {image: box, restart: always, command: *succeeds}
  unless-stopped: {image: box, restart: unless-stopped, command: *fails}
  on-failure: {image: box, restart: on-failure, command: *fails}
  on-failure-success: {image: box, restart: on-failure, command: *succeeds}
  on-failure-server: {image: box, restart: on-failure, command: ['say start $$(count /starts); httpd -p 9000; sleep 2; exit 0']}
  on-failure-limit: {image: box, restart: 'on-failure:1', command: *ends}
  condition-any: {image: box, restart: 'no', deploy: {restart_policy: {condition: any}}, command: *succeeds}
  condition-none: {image: box, restart: always, deploy: {restart_policy: {condition: none}}, command: *ends}
  attempts:
    image: box
    deploy: {restart_policy: {condition: on-failure, max_attempts: 2, delay: 1h, window: 1ms}}
    command: *ends

  # It exits slowly, as while it waits for a database.
  slow: {image: box, restart: always, command: ['n=$$(count /starts); say start $$n; [ $$n = 2 ] && stay; sleep 2; exit 1']}
  survivors:
    image: box
    restart: always
    tmpfs: [/run]
    command:
      - |
        say files $$(count /starts) && say tmpfs $$(count /run/starts) && say shm $$(count /dev/shm/starts)
        is edited-hosts grep -q edited /etc/hosts; echo 192.0.2.1 edited >>/etc/hosts
        [ $$(wc -l </starts) = 2 ] && stay; exit 1
x-squall:
  system:
    healedExits: tolerate
    groups:
      default: &expected {options: {expectedExit: {status: 1}}}
      never: *expected
      on-failure-limit: *expected
      condition-none: *expected
      attempts: *expected
      on-failure-server: {options: {expectedExit: {status: 0}}}
