#!/bin/sh
# Builds the image etcd from the installed etcd and etcdctl, into the OCI layout `images` beside this script.
set -eu
cd "$(dirname "$0")"
../../compose/make-image.sh -c '"Entrypoint": ["etcd"]' images etcd etcd etcdctl
