# The keys that choose the program, its user and its environment.
services:
  built: {build: ./site}
  built-long: {build: {context: ./site, dockerfile: Other, args: [A=1]}}
  command-text: {image: configured, platform: linux/amd64, command: "fact words words a 'b c' \"d e\" f\\ g $$HOME ''"}
  entrypoint-text: {image: configured, entrypoint: "case fact words words 'a b'"}
  entrypoint-list: {image: configured, entrypoint: [case, fact, words, words, a b], command: [c, d e]}
  entrypoint-empty: {image: configured, entrypoint: [], command: [echo, '@ program=echo']}
  command-empty: {image: configured, command: []}

  environment-list:
    image: configured
    env_file: service.env
    environment: [REPLACED=list, EMPTY=, UNSET, FROM_PROJECT, EQUALS=a=b, HOME=/elsewhere]
    user: root
    working_dir: /new/directory
    command: [fact variables variables; fact user id; fact directory pwd; fact directory-owner owner .]
  environment-map:
    image: configured
    environment: {REPLACED: map, KEPT: null, FROM_PROJECT: null, NUMBER: 1.10, TRUTH: true, DEFAULT: '${UNSET:-default}'}
    user: app:mail
    working_dir: /created
    command: [fact variables variables; fact user id; fact directory-owner owner .; fact write-directory create file]
  user-number:
    image: box
    user: '1000'
    group_add: [mail, 4000]
    command: &identity [fact user id; say home $$HOME; fact capabilities status CapEff; fact write-root create /file]
  user-unlisted: {image: box, user: '1234', command: *identity}
  user-and-group: {image: box, user: '1234:5678', group_add: [staff], command: *identity}

  init:
    image: box
    init: true
    command:
      - |
        say parent $$PPID
        fact first-process cat /proc/1/comm
        sh -c 'sleep 0.1 & echo $$! >/orphan'; await test ! -e /proc/$$(cat /orphan); say reaps-orphans yes
        trap 'say forwards-signals yes; exit' USR1; kill -USR1 1; sleep 20 & wait

  profile-active: {image: box, profiles: [other, active], command: [say started yes]}
  profile-inactive: {image: box, profiles: [other], command: [say started yes]}
  scale: {image: box, scale: 2, command: [say started yes]}
  scale-zero: {image: box, scale: 0, command: [say started yes]}
  replicas: {image: box, deploy: {replicas: 2}, command: [say started yes]}

  # The recording machine needs at least 2 CPUs.
  cpus: {image: box, cpus: 0.5, command: &cpus ['is one-cpu test $$(nproc) = 1']}
  cpu-limit: {image: box, deploy: {resources: {limits: {cpus: '2'}}}, command: *cpus}
  cpuset: {image: box, cpuset: '0', command: *cpus}

  terminal: {image: box, tty: true, command: &terminal [is terminal test -t 1; fact input probe read -; say term $$TERM]}
  open-input: {image: box, stdin_open: true, command: *terminal}
  shell:
    image: box
    tty: true
    stdin_open: true
    command: ['(sleep 3; say keeps-running yes; say end yes) & exec sh']
