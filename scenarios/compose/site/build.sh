#!/bin/sh
# Builds the images site-nginx and site-redis from the installed programs, into the OCI layout `images` beside this script.
set -eu
cd "$(dirname "$0")"
umask 022
files=$(mktemp -d)
trap 'rm -rf "$files"' EXIT
chmod 755 "$files"
mkdir -p "$files/etc/nginx" "$files/var/lib/nginx"
cat >"$files/etc/nginx/nginx.conf" <<'END'
daemon off;
pid /tmp/nginx.pid;
events {}
http { access_log off; include /etc/site.conf; }
END
../make-image.sh -d "$files" -c '"Cmd": ["nginx", "-e", "stderr", "-c", "/etc/nginx/nginx.conf"]' images site-nginx nginx
../make-image.sh -c '"Entrypoint": ["redis-server", "--protected-mode", "no"], "WorkingDir": "/data"' images site-redis redis-server
