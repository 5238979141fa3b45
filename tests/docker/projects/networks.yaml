# Names, and who reaches whom.
services:
  named:
    image: box
    hostname: host
    domainname: example.test
    container_name: container
    networks: {default: {aliases: [alias, alias.example.test]}}
    command:
      - |
        fact host-name hostname
        fact full-name hostname -f
        say variable $$HOSTNAME
        fact file cat /etc/hostname
        fact domain cat /proc/sys/kernel/domainname
        serve named; stay
  dotted: {image: box, hostname: dotted.example.test, command: [fact host-name hostname; serve dotted; stay]}
  web: {image: box, command: [serve web; await answers web-1 web-1; fact similar-name ask web-1; stay]}
  web-1: {image: box, command: [serve web-1; stay]}
  replicas: {image: box, scale: 3, command: [serve replica; stay]}

  client:
    image: box
    depends_on: [named, dotted, web, replicas, linker, both, back]
    command:
      - |
        await answers named named; await answers dotted dotted; await answers both both; await has_addresses replicas 3
        await answers networks-replicas-2 replica
        for name in host host.example.test container container.networks_default networks-named-1 alias alias.example.test \
            dotted.example.test linked networks-replicas-2 back back-alias both.custom; do
          fact ask-$$name ask $$name
        done
        fact replicas addresses replicas
        say first-addresses $$(for try in $$(seq 40); do
          nslookup -type=a replicas | grep '^Address: ' | head -1; done | sort -u | wc -l)
        fact reverse probe reverse named
        fact other-network probe connect 172.28.5.9 80 2000
        fact bound-to-other-network ask both 81
        fact bound-to-loopback ask both 82
  linker:
    image: box
    links: ['named:linked', web]
    extra_hosts: ['listed:192.0.2.1', 'equals=192.0.2.2', 'twice:192.0.2.3', 'twice:192.0.2.4', 'six=[2001:db8::1]']
    command:
      - |
        await answers named named; fact link ask linked
        for name in listed equals six; do fact $$name probe resolve $$name; done
        fact twice addresses twice
        stay

  both:
    image: box
    networks: {default: {}, rear: {aliases: [rear-only]}}
    command:
      - |
        fact interfaces interfaces
        fact own-addresses addresses $$HOSTNAME
        serve rear 81 rear-only; serve loopback 82 127.0.0.1; sleep 1; serve both; stay
  back:
    image: box
    networks: {rear: {aliases: [back-alias]}}
    extra_hosts: {mapped: 192.0.2.1, several: [192.0.2.2, 192.0.2.3], both: 192.0.2.4}
    command:
      - |
        await answers rear-only both
        fact bound-to-this-network ask rear-only 81
        fact network-name ask both.custom
        fact other-network ask named
        fact mapped probe resolve mapped
        fact several addresses several
        fact overrides-service probe resolve both
        stay

  fixed:
    image: box
    networks: {subnet: {ipv4_address: 172.28.5.9}}
    command: [fact address hostname -i; serve fixed; stay]
  ranged:
    image: box
    networks: [subnet]
    command:
      - |
        await answers fixed fixed
        fact fixed probe resolve fixed
        say range $$(hostname -i | cut -d. -f1-3)
        fact gateway ask 172.28.0.1

  outer: {image: box, networks: [existing, renamed], command: [serve outer; stay]}
  guest: {image: box, networks: [existing], command: [await answers outer outer; fact external ask outer.existing]}
  lodger: {image: box, networks: [renamed], command: [await answers outer outer; fact external ask outer.other]}

  none:
    image: box
    network_mode: none
    command: [fact interfaces interfaces; fact name ask named; fact address probe connect 172.28.5.9 80 2000]
  bridge:
    image: box
    network_mode: bridge
    links: [bridged, 'aliased:nickname']
    command:
      - |
        fact interfaces interfaces
        await answers bridged bridged; await answers nickname aliased
        for name in bridge named unlinked networks-bridged-1; do fact ask-$$name ask $$name; done
  bridged: {image: box, network_mode: bridge, command: [serve bridged; stay]}
  aliased: {image: box, network_mode: bridge, command: [serve aliased; stay]}
  unlinked: {image: box, network_mode: bridge, command: [fact ask-bridged ask bridged; serve unlinked; stay]}

networks:
  rear: {name: custom, internal: true}
  subnet: {ipam: {config: [{subnet: 172.28.0.0/16, ip_range: 172.28.7.0/24, gateway: 172.28.0.1}]}}
  existing: {external: true}
  renamed: {external: {name: other}}
