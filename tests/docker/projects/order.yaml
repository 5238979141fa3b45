# Dependencies and health checks. The services leave files in a volume, which `last` finds when it starts.
x-service: &service {image: box, volumes: [marks:/marks]}
services:
  job: {<<: *service, command: [sleep 2; touch /marks/job]}
  slow: {<<: *service, command: [say end yes; sleep 1000; touch /marks/slow]}

  test-text:
    <<: *service
    user: app
    working_dir: /tmp
    environment: {OWN: own}
    healthcheck: {test: 'echo $$(id -u) $$PWD $$OWN >/tmp/seen', interval: 1s}
    command: [await test -s /tmp/seen; fact check-gets cat /tmp/seen; stay]
  test-list:
    <<: *service
    healthcheck: {test: [CMD, test, -e, /marks/test-list], interval: 1s, retries: 100}
    command: [sleep 3; touch /marks/test-list; stay]
  # The check fails twice.
  retries:
    <<: *service
    healthcheck: {test: [CMD-SHELL, 'echo >>/marks/retries; [ $$(wc -l </marks/retries) -gt 2 ]'], interval: 1s, retries: 3}
    command: [stay]
  # The first check hangs. No second check comes in the hour after the one that succeeds.
  timeout:
    <<: *service
    healthcheck:
      test: 'echo >>/marks/timeout; [ $$(wc -l </marks/timeout) -gt 1 ] || exec sleep 1000'
      timeout: 3s
      interval: 1h
      start_period: 2m
      start_interval: 1s
    command: [stay]
  # The check fails three times, which `retries` would not allow.
  start-period:
    <<: *service
    healthcheck:
      test: 'echo >>/marks/start-period; [ $$(wc -l </marks/start-period) -gt 3 ]'
      retries: 1
      interval: 1h
      start_period: 2m
      start_interval: 500ms
    command: [stay]

  image-check: {image: checked, command: [await test -e /checks; say checked yes; stay]}
  disabled: {image: checked, healthcheck: {disable: true}, command: &unchecked [sleep 3; is checked test -e /checks]}
  test-none: {image: checked, healthcheck: {test: [NONE]}, command: *unchecked}
  long-interval: {image: checked, healthcheck: {interval: 20s}, command: [sleep 3; is checked test -e /checks; stay]}

  inactive: {<<: *service, profiles: [other]}
  last:
    <<: *service
    depends_on:
      job: {condition: service_completed_successfully}
      slow: {condition: service_started}
      test-text: {condition: service_healthy}
      test-list: {condition: service_healthy}
      retries: {condition: service_healthy}
      timeout: {condition: service_healthy}
      start-period: {condition: service_healthy}
      image-check: {condition: service_healthy, required: true}
      inactive: {condition: service_started, required: false}
    command:
      - |
        fact marks ls /marks
        is retried test $$(wc -l </marks/retries) -ge 3
        fact checks-with-timeout wc -l </marks/timeout
        fact checks-in-start-period wc -l </marks/start-period
volumes: {marks: {}}
x-squall: {seconds: 5}
