#!/bin/sh
# Builds the image shop-redis from the installed Redis, into the OCI layout `images` beside this script.
set -eu
cd "$(dirname "$0")"
../make-image.sh -c '"Entrypoint": ["redis-server", "--protected-mode", "no"], "WorkingDir": "/data"' \
    images shop-redis redis-server redis-cli
