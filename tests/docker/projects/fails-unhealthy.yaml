# The check would succeed at its third try, as in order.yaml, but may fail only once.
services:
  server:
    image: box
    healthcheck: {test: 'echo >>/checks; [ $$(wc -l </checks) -gt 2 ]', interval: 3s, retries: 2}
    command: [stay]
  dependent: {image: box, depends_on: {server: {condition: service_healthy}}, command: [say started yes]}
x-error: {docker: is unhealthy, squall: process.runs}
