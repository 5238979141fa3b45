services:
  cache:
    command: --save 60
