# Published ports, as other containers reach them through the host.
services:
  server:
    image: box
    ports: ['8081:80', {target: 81, published: '8082', protocol: tcp}, '127.0.0.1:8083:80', '8090-8091:80-81', 80]
    expose: [80]
    command: [serve second 81; serve unpublished 82; sleep 1; serve first; stay]
  client:
    image: box
    extra_hosts: ['host.docker.internal:host-gateway']
    command:
      - |
        await answers server first
        fact published-port-of-container ask server 8081
        fact unpublished-port-of-container ask server 82
        for port in 8081 8082 8083 8091 80; do fact host-$$port ask host.docker.internal $$port; done
