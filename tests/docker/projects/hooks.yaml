# Commands that Compose runs in a container. Each appends to a file, which the next start prints.
services:
  server:
    image: configured
    environment: {OWN: own}
    post_start:
      - {command: [sh, -c, 'sleep 3; echo first $$(id -u) $$PWD $$OWN $$ADDED >>/owned/log'], environment: {ADDED: map}}
      - command: sh -c 'echo second $$(id -u) $$PWD $$ADDED >>/owned/log; touch /marks/hook'
        user: root
        working_dir: /run
        environment: [ADDED=list]
    pre_stop: &pre-stop
      - {command: [sh, -c, 'echo third $$(id -u) $$PWD $$ADDED >>/owned/log'], environment: {ADDED: map}}
      - command: sh -c 'echo fourth $$(id -u) $$PWD $$ADDED >>/owned/log'
        user: root
        working_dir: /run
        environment: [ADDED=list]
    volumes: [marks:/marks]
    command:
      - |
        say log "$$(xargs </owned/log)"; : >/owned/log
        trap 'echo signal >>/owned/log; exit' USR2
        await grep -q second /owned/log; say hooks-of-start-$$(count /owned/starts) ended; stay
  stopped:
    image: configured
    pre_stop: *pre-stop
    command:
      - |
        say log "$$(xargs </owned/log)"; : >/owned/log
        trap 'echo signal >>/owned/log; exit' USR2; stay
  dependent: {image: box, depends_on: [server], volumes: [marks:/marks], command: [is after-hooks test -e /marks/hook]}
volumes: {marks: {}}
x-steps:
  - {do: recreate, service: server, after: server/hooks-of-start-1, at: 2}
  - {do: stop, timeout: 5, service: stopped, at: 10}
  - {do: start, service: stopped, at: 20}
