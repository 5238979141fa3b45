# Included projects have their own directories and variables.
include:
  - db/compose.yaml
  - {path: [db/cache.yaml, db/cache.override.yaml], project_directory: ., env_file: cache.env}
services:
  app:
    image: app:${DB_TAG:-unseen}
    depends_on: [db, cache]
  db:
    environment: {ADDED: "yes"}
