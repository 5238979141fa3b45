# A mount point is missing inside a read-only bind mount.
services:
  server: {image: box, volumes: ['./site:/site:ro', './writable:/site/missing'], command: [stay]}
x-error: {docker: read-only file system, squall: unreadable-file}
