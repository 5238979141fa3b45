name: ignored
services:
  db:
    image: db:${DB_TAG}
    build: {}
    environment: [DB_TAG, SHARED]
    volumes: ["./conf:/conf", "data:/data"]
volumes:
  data:
