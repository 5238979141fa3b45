# Mounts that several containers use.
services:
  # The file lists the reader first, but the writer's container is created first.
  reader:
    image: configured
    user: root
    depends_on: {writer: {condition: service_completed_successfully}}
    volumes: [first:/seeded, 'data:/data:ro', alias:/alias, './site/public:/public:ro', './writable:/writable']
    command:
      - |
        fact filled-by cat /seeded/image
        fact volume probe read /data/file
        fact volume-write create /data/file
        fact same-name probe read /alias/file
        fact bind probe read /writable/page
        fact subdirectory probe read /public/page
  writer:
    image: box
    volumes: [first:/seeded, data:/data, named:/named, ./site:/site, ./writable:/writable, /anonymous]
    tmpfs: [/run]
    command:
      - for path in /data/file /named/file /site/public/page /writable/page /anonymous/file /run/file; do echo new >$$path; done
  heir:
    image: box
    depends_on: {writer: {condition: service_completed_successfully}}
    volumes_from: [writer]
    command: &inherited
      - fact files cat /data/file /anonymous/file /writable/page; fact tmpfs probe read /run/file; fact write create /data/other
  frozen-heir:
    image: box
    depends_on: {writer: {condition: service_completed_successfully}}
    volumes_from: ['writer:ro']
    command: *inherited

  # Each replica leaves a file in each mount, and counts the files once the other replica has done the same.
  replicas:
    image: box
    scale: 2
    volumes: [common:/common, memory:/memory, /anonymous]
    command: &replicas
      - |
        touch /anonymous/$$HOSTNAME /memory/$$HOSTNAME /common/$$HOSTNAME
        for try in $$(seq 60); do [ $$(ls /common | wc -l) = 2 ] && break; sleep 0.5; done
        for name in common memory anonymous; do say $$name $$(ls /$$name | wc -l); done
        stay
  # The number of replicas comes from the command line or the scenario.
  scaled: {image: box, volumes: [scaled:/common, scaled-memory:/memory, /anonymous], command: *replicas}

volumes:
  first:
  data:
  named: {name: one-volume}
  alias: {name: one-volume}
  common:
  scaled:
  memory: {driver_opts: {type: tmpfs, device: tmpfs}}
  scaled-memory: {driver_opts: {type: tmpfs, device: tmpfs, o: size=1m}}
x-squall: {seconds: 40}
x-scale: {scaled: 2}
