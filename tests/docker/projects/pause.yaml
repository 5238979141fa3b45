# A paused container's kernel still accepts connections.
services:
  server: {image: box, command: [serve server; stay]}
  peer:
    image: box
    command:
      - |
        await answers server server; say before yes
        while [ $$(probe connect server 80 4000) = server ]; do sleep 1; done
        fact open-port probe connect server 80 1000
        fact closed-port ask server 81
        fact afterwards probe connect server 80 60000
x-steps:
  - {do: pause, service: server, after: peer/before, at: 2}
  - {do: unpause, service: server, after: peer/closed-port, at: 12}
x-squall: {seconds: 15}
