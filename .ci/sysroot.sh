#!/bin/sh
# Unpacks Debian's libraries for another architecture into DIRECTORY, for a cross compiler and qemu-user.
# apt uses the host's sources but a state directory of its own, so the host's packages stay unchanged. It needs no root.
#   sysroot.sh [--whole] DIRECTORY ARCHITECTURE PACKAGE...
# --whole also unpacks programs and data, for the root of a virtual machine. No package's script is run.
set -eu
# qemu-user prefers every file of the sysroot to the host's, so only libraries and headers are unpacked.
omitted='etc var bin sbin usr/bin usr/sbin usr/share' merged=lib
if [ "$1" = --whole ]; then
    omitted='usr/share/doc usr/share/info usr/share/locale usr/share/man' merged='bin lib sbin'
    shift
fi
mkdir -p "$1"
root=$(cd "$1" && pwd)
architecture=$2
shift 2
[ "$(cat "$root/packages" 2>/dev/null)" != "$architecture $*" ] || exit 0
echo "unpacking for $architecture: $*"
state=$(mktemp -d)
trap 'rm -rf "$state"' EXIT
chmod 755 "$state"
mkdir -p "$state/lists/partial" "$state/archives/partial"
touch "$state/status"

private_apt()
{
    apt-get -qq -o Dir::State="$state" -o Dir::State::status="$state/status" -o Dir::Cache="$state" \
        -o APT::Architecture="$architecture" -o APT::Architectures="$architecture" "$@"
}

private_apt update
private_apt install -y --download-only --no-install-recommends "$@"
for directory in $merged; do
    mkdir -p "$root/usr/$directory"
    ln -sfn "usr/$directory" "$root/$directory"
done
for directory in $omitted; do echo "./$directory"; done >"$state/omitted"
for package in "$state"/archives/*.deb; do
    dpkg-deb --fsys-tarfile "$package" | tar -x -C "$root" --keep-directory-symlink --anchored --exclude-from="$state/omitted"
done
# An absolute link would point into the host.
find "$root" -type l -lname '/*' | while read -r link; do
    ln -sfnr "$root$(readlink "$link")" "$link"
done
echo "$architecture $*" >"$root/packages"
