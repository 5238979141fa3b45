#!/bin/sh
# Runs apt-get as root, and waits while another program holds one of its locks, as unattended upgrades do after a boot.
# apt's own option DPkg::Lock::Timeout waits only for dpkg's lock, and not for those of the lists and the archives.
#   apt.sh ARGUMENT...
set -eu
as_root=''
if [ "$(id -u)" -ne 0 ]; then
    command -v sudo >/dev/null || { echo "sudo is not installed. Run this as root: apt-get $*" >&2; exit 2; }
    as_root=sudo
fi
reported=''
until errors=$($as_root env LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -qq "$@" 2>&1 >/dev/null); do
    if ! holder=$(echo "$errors" | grep -m 1 '^E: Could not get lock'); then
        echo "$errors" >&2
        exit 1
    fi
    [ "$holder" = "$reported" ] || echo "waiting for apt: ${holder#E: }" >&2
    reported=$holder
    sleep 1
done
[ -z "$errors" ] || echo "$errors" >&2
