#!/bin/sh
# Builds the image local-minio from the installed MinIO, into the OCI layout `images` beside this script.
# `make servers-all` puts MinIO into build/servers/bin.
set -eu
cd "$(dirname "$0")"
../make-image.sh images local-minio minio busybox curl
