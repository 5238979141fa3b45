# `docker compose up --force-recreate`, which stops a container within its own grace period.
x-slow: &slow
  image: box
  volumes: [/state]
  command:
    - |
      is signalled test -e /state/signalled; is shut-down test -e /state/shut-down
      trap 'touch /state/signalled; sleep $$SHUTDOWN; touch /state/shut-down; exit' TERM; stay
services:
  server:
    image: configured
    user: root
    volumes: [state:/state, /anonymous, ./writable:/bind]
    command:
      - |
        for name in srv state anonymous owned bind; do say $$name $$(count /$$name/starts); done
        is same-host-name test $$HOSTNAME = "$$(cat /state/name)"; hostname >/state/name
        trap exit USR2; serve $$HOSTNAME; stay
  fixed-name: {image: box, hostname: fixed, command: [trap exit TERM; fact host-name hostname; stay]}
  default-grace: {<<: *slow, environment: {SHUTDOWN: 6}}
  beyond-default-grace: {<<: *slow, environment: {SHUTDOWN: 20}}
  short-grace: {<<: *slow, environment: {SHUTDOWN: 6}, stop_grace_period: 2s}
  long-grace: {<<: *slow, environment: {SHUTDOWN: 20}, stop_grace_period: 1m}
  peer:
    image: box
    command:
      - |
        up() { probe connect server 80 1000 | grep -qvE '^(E[A-Z]*|unknown-name|no-answer|silent|end-of-file)$$'; }
        await up; old=$$(ask server)
        (await test -e /connected; sleep 3; say connected yes) &
        fact open-connection probe hold server 80 /connected
        sleep 1; await up
        is old-host-name-known known $$old
        is new-host-name-known known $$(ask server)
volumes: {state: {}}
x-steps:
  - {do: recreate, after: peer/connected, at: 5,
     service: server fixed-name default-grace short-grace beyond-default-grace long-grace}
x-squall: {seconds: 45}
