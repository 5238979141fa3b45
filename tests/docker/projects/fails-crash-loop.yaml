# A dependency exits five times while Compose waits for its health.
services:
  server:
    image: box
    restart: always
    healthcheck: {test: test -e /up, interval: 1s, retries: 100}
    command: ['[ $$(count /starts) -gt 5 ] && touch /up && stay; exit 1']
  dependent: {image: box, depends_on: {server: {condition: service_healthy}}, command: [say started yes]}
x-error: {docker: is unhealthy, squall: process.runs}
