services:
  cache:
    image: cache:${CACHE_TAG}
    volumes: ["./dump:/dump"]
