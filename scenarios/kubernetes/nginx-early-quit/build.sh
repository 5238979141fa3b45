#!/bin/sh
# Builds the image nginx from the installed nginx, into the OCI layout `images` beside this script.
set -eu
cd "$(dirname "$0")"
../../compose/make-image.sh -c '"Cmd": ["nginx", "-e", "stderr"], "StopSignal": "SIGQUIT"' images nginx nginx busybox
