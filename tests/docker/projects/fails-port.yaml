# Two replicas publish one port of the host.
services:
  server: {image: box, scale: 2, ports: ['8081:80'], command: [stay]}
x-error: {docker: port is already allocated, squall: conflicting-keys}
