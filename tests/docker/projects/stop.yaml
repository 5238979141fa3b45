# `docker compose stop` with a timeout. A service prints the signal that it gets, and whether its shutdown ends.
x-signals: &signals
  - for n in 1 2 3 10 12 15 37; do trap "say signal $$n; exit" $$n; done; say started yes; stay
services:
  default: {image: box, command: *signals}
  from-image: {image: configured, command: *signals}
  full-name: {image: configured, stop_signal: SIGUSR1, command: *signals}
  short-name: {image: box, stop_signal: INT, command: *signals}
  number: {image: box, stop_signal: '3', command: *signals}
  real-time: {image: box, stop_signal: SIGRTMIN+3, command: *signals}
  through-init: {image: box, init: true, command: *signals}
  no-handler: {image: box, command: [say started yes; stay]}
  in-time: {image: box, command: ["trap 'say signal 15; sleep 1; say shut-down yes; exit' TERM; say started yes; stay"]}
  too-slow: {image: box, command: ["trap 'say signal 15; sleep 20; say shut-down yes; exit' TERM; say started yes; stay"]}
  server: {image: box, command: ["trap exit TERM; serve server; stay"]}
  peer:
    image: box
    command:
      - |
        await answers server server
        (await test -e /connected; sleep 3; say connected yes) &
        fact open-connection probe hold server 80 /connected
x-steps:
  - {do: stop, timeout: 8, after: peer/connected, at: 5,
     service: &all default from-image full-name short-name number real-time through-init no-handler in-time too-slow server}
  - {do: start, service: *all, at: 15}
x-squall: {seconds: 20}
