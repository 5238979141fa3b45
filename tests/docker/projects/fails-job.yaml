# A job that another service awaits exits with an error.
services:
  job: {image: box, command: [exit 3]}
  dependent: {image: box, depends_on: {job: {condition: service_completed_successfully}}, command: [say started yes]}
x-error: {docker: exit 3, squall: process.runs}
