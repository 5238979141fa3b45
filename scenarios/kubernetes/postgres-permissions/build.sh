#!/bin/sh
# Builds the image postgres from the installed PostgreSQL, into the OCI layout `images` beside this script.
set -eu
cd "$(dirname "$0")"
for directory in /usr/lib/postgresql/*/bin; do PATH=$directory:$PATH; done
postgres=$(command -v postgres) || { echo 'build.sh: postgres is not installed' >&2 && exit 1; }
version=$(basename "${postgres%/bin/postgres}")
umask 022
files=$(mktemp -d)
trap 'rm -rf "$files"' EXIT
chmod 755 "$files"
# initdb needs these files. PostgreSQL looks for its modules beside the directory of its programs.
library=/usr/lib/postgresql/$version/lib share=/usr/share/postgresql/$version
mkdir -p "$files/usr/local/lib"
cp "$library/plpgsql.so" "$library/dict_snowball.so" "$files/usr/local/lib"
cp -RL --parents "$share"/*.* "$share"/extension/plpgsql* "$share/timezonesets" "$share/tsearch_data" "$files"
../../compose/make-image.sh -d "$files" -c '"StopSignal": "SIGINT"' images postgres postgres initdb busybox
