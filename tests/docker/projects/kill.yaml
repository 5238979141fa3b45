# `docker compose kill` and `start`, as a peer sees them.
services:
  server:
    image: box
    restart: always
    tmpfs: [/run]
    command:
      - |
        trap 'say signalled yes' TERM
        say files $$(count /starts) && say tmpfs $$(count /run/starts)
        is same-host-name test $$HOSTNAME = "$$(cat /name)"; hostname >/name
        serve server; stay
  peer:
    image: box
    command:
      - |
        await answers server server
        address=$$(probe resolve server)
        (await test -e /connected; say connected yes) &
        fact open-connection probe hold server 80 /connected
        gone() { ! known server; }; await gone; sleep 3
        fact name-while-down ask server
        fact address-while-down probe connect $$address 80 1500
        fact address-later probe connect $$address 80 90000
        say waited yes
        await answers server server
        fact address-after-start ask $$address
x-steps:
  - {do: kill, service: server, after: peer/connected, at: 2}
  - {do: start, service: server, after: peer/waited, at: 105}
x-squall: {seconds: 110}
