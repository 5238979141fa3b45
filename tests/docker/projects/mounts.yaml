# The mounts of one container. On Docker, the host's files belong to root.
services:
  read-only:
    image: box
    read_only: true
    tmpfs: /run
    volumes: [/anonymous]
    command:
      - |
        for path in /file /tmp/file /run/file /anonymous/file /dev/shm/file /etc/hosts; do
          fact write$$(echo $$path | tr / -) create $$path
        done

  tmpfs:
    image: box
    tmpfs: [/run, /new, /owned, '/options:exec,mode=1770,uid=1000,gid=50,size=1m', '/frozen:ro']
    volumes:
      - {type: tmpfs, target: /seeded}
      - {type: tmpfs, target: /long, tmpfs: {size: 2m, mode: 0o700}}
      - {type: tmpfs, target: /long-frozen, read_only: true}
    shm_size: 8m
    command:
      - |
        for name in run new owned options seeded long; do
          fact $$name-owner owner /$$name
          fact $$name-execute execute_in /$$name
        done
        fact hides-image probe read /seeded/file
        fact options-size kibibytes /options
        fact options-overfill probe write /options/large 1100
        fact long-size kibibytes /long
        fact frozen create /frozen/file
        fact long-frozen create /long-frozen/file
        fact shm-size kibibytes /dev/shm
        fact shm-overfill probe write /dev/shm/large 9000

  volumes:
    image: box
    user: app
    volumes:
      - owned:/owned
      - empty:/new/directory
      - frozen:/srv:ro
      - {type: volume, target: /seeded}
      - {type: volume, source: long, target: /tmp, read_only: true}
      - device:/device
    command:
      - |
        fact copied owner /owned /owned/file
        fact copied-write create /owned/new
        fact empty owner /new /new/directory
        fact empty-write create /new/directory/file
        fact anonymous cat /seeded/file
        fact frozen cat /srv/old/file
        fact frozen-write create /srv/file
        fact long-write create /tmp/file
        fact device cat /device/page

  uncopied:
    image: box
    volumes: [{type: volume, source: uncopied, target: /owned, volume: {nocopy: true}}, 'uncopied-short:/seeded:nocopy']
    command: [fact owner owner /owned; fact long probe read /owned/file; fact short probe read /seeded/file]

  binds:
    image: box
    volumes:
      - ./site:/site:ro
      - ./writable:/seeded
      - ./plain.txt:/etc/plain
      - ./private.key:/key:ro
      - ./program.sh:/program:ro
      - /dev/null:/srv/old/file
      - {type: bind, source: ./site, target: /long, read_only: true, bind: {propagation: rprivate}}
      - {type: tmpfs, target: /site/public}
    command:
      - |
        fact content cat /site/page /etc/plain /long/public/page
        fact listing ls /seeded
        fact owners owner /site /site/page
        fact private-file owner /key
        fact program probe execute /program
        fact frozen create /site/new
        fact long-frozen create /long/new
        fact nested create /site/public/new
        fact writable create /seeded/new
        touch /etc/new; fact replace-file probe rename /etc/new /etc/plain
        is device test -c /srv/old/file

  binds-of-user:
    image: box
    user: app
    volumes:
      - ./missing:/missing
      - {type: bind, source: ./absent, target: /absent, bind: {create_host_path: true}}
      - ./site:/site:ro
    secrets: [private, plain]
    command:
      - |
        fact missing owner /missing
        fact missing-write create /missing/file
        fact absent-write create /absent/file
        fact existing owner /site/page
        fact existing-read probe read /site/page
        fact private-secret probe read /run/secrets/private
        fact plain-secret probe read /run/secrets/plain

  # These facts do not depend on who runs the test.
  host-permissions:
    image: box
    user: '43210'
    volumes: ['./private.key:/key:ro', ./foreign:/foreign]
    secrets: [private]
    command:
      - |
        fact private-file stat -c %a /key
        fact private-secret probe read /run/secrets/private
        fact write create /foreign/file

  configs:
    image: box
    configs: [file, content, variable, {source: file, target: /etc/deep/file}, {source: content, target: /seeded/file}]
    secrets: [plain, variable, {source: plain, target: renamed}, {source: variable, target: /etc/absolute}]
    command:
      - |
        for path in /file /content /variable /etc/deep/file /seeded/file /run/secrets/plain /run/secrets/variable \
            /run/secrets/renamed /etc/absolute; do
          say file$$(echo $$path | tr / -) "$$(cat $$path) $$(owner $$path) $$(create $$path)"
        done

volumes:
  owned: {driver: local}
  empty:
  frozen:
  long:
  uncopied:
  uncopied-short:
  device: {driver_opts: {type: none, o: bind, device: '${PWD}/device'}}
configs:
  file: {file: ./plain.txt}
  content: {content: 'from ${FROM_PROJECT}'}
  variable: {environment: FROM_PROJECT}
secrets:
  plain: {file: ./plain.txt}
  private: {file: ./private.key}
  variable: {environment: FROM_PROJECT}
x-squall: {system: {groups: {host-permissions: {options: {hostPermissions: true}}}}}
