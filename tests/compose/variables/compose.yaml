# Interpolation and env files.
name: ${PROJECT:-fallback}
services:
  app:
    image: app:${TAG:?set a tag}
    init: ${INIT:-true}
    env_file:
      - first.env
      - {path: raw.env, format: raw}
      - {path: missing.env, required: false}
    environment:
      - PLAIN=$TAG-${TAG}.$
      - ESCAPED=$$TAG $${TAG} $$$TAG $1
      - DEFAULTS=${EMPTY:-a},${EMPTY-b},${NONE-c},${TAG:-d}
      - ALTERNATIVES=${EMPTY:+a},${EMPTY+b},${NONE+c},${TAG:+d}
      - REQUIRED=${EMPTY?unused}
      - NESTED=${NONE:-${ALSO_NONE:-${TAG}}x}y
      - 'JSON=${NONE:-{"a": 1}} ${TAG:-{"a": 1}}'
      - LAZY=${TAG:-${NONE:?unused}}
      - WARNED=${MISSING}
      - OWN=${COMPOSE_PROJECT_NAME} ${PWD}
      - GIVEN
      - SINGLE
      - DOUBLE
      - LINES
      - COMMENTED
      - DERIVED
      - NONE
      - SHADOWED=environment
