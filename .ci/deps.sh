#!/bin/sh
# Installs the named Debian packages that are missing: nothing to do when all is there.
set -eu
missing=''
for package in "$@"; do
    status=$(dpkg-query -W -f '${Status}' "$package" 2>/dev/null || true)
    [ "$status" = 'install ok installed' ] || missing="$missing $package"
done
[ -n "$missing" ] || exit 0
echo "installing:$missing"
apt=$(dirname "$0")/apt.sh
"$apt" update
# shellcheck disable=SC2086
"$apt" install -y --no-install-recommends $missing
