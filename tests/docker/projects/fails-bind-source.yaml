# The long syntax does not create a missing source if it is told not to.
services:
  server:
    image: box
    volumes: [{type: bind, source: ./missing, target: /data, bind: {create_host_path: false}}]
    command: [stay]
x-error: {docker: bind source path does not exist, squall: unreadable-file}
