#!/bin/sh
# Builds the image redis from the installed Redis, into the OCI layout `images` beside this script.
set -eu
cd "$(dirname "$0")"
../../compose/make-image.sh images redis redis-server redis-cli busybox
