# Dependencies that fail, but are not required.
services:
  unhealthy: {image: box, healthcheck: {test: 'false', interval: 1s, retries: 1}, command: [stay]}
  failed: {image: box, command: [exit 1]}
  after-unhealthy:
    image: box
    depends_on: {unhealthy: {condition: service_healthy, required: false}}
    command: [say started yes]
  after-failed:
    image: box
    depends_on: {failed: {condition: service_completed_successfully, required: false}}
    command: [say started yes]
