# .env selects the profile `metrics`.
services:
  app:
    image: app
    depends_on: {debugger: {condition: service_started, required: false}}
  exporter: {image: exporter, profiles: [metrics]}
  debugger: {image: debugger, profiles: [debug, tools], volumes: ["dumps:/dumps"]}
volumes:
  dumps:
