#!/bin/bash
# Tests squall outside its checkout: installed under a prefix, and as a Debian package checked by
# lintian. `whole` also tests it in an empty root and from a clone, which needs root, debootstrap
# and about ten minutes. Each case runs a scenario by name, reads the report, builds a store, opens
# the manual, and uninstalls.
#   package.sh SQUALL [whole]
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/lib.sh
. tests/lib.sh
root=$PWD
mode=${2:-light}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
log=$work/log
unset GITHUB_ACTIONS MAKEFLAGS MAKELEVEL MFLAGS

# begins PLACE RUNNER: what people do first. RUNNER runs a line of shell in an empty folder there.
# shellcheck disable=SC2016
begins()
{
    holds "$1: run a scenario by its name" "$2" 'squall run hello-raft --seed 1..2'
    holds "$1: report" "$2" 'squall report hello-raft && ls out/hello-raft/report/index.html out/hello-raft/report/img/*.svg'
    holds "$1: a first scenario" "$2" 'squall new lost-writes; squall run lost-writes.yaml; test $? -eq 1'
    holds "$1: its schema" "$2" 'test -s "$(sed -n "1s/.*schema=//p" lost-writes.yaml)"'
    holds "$1: build the example" "$2" 'cp "$(dirname "$(command -v squall)")/../share/doc/squall/examples/echo.c" . &&
        cc $(pkg-config --cflags squall) -shared -fPIC -o echo.so echo.c &&
        squall run lost-writes.yaml --set "system={model: ./echo.so, nodes: 1}"; test $? -eq 1'
    holds "$1: manual" "$2" 'man squall | grep -q COMMAND && man squall-run | grep -q -- --baseline && man squall-scenario | grep -q readProportion'
}

below_prefix()
{
    mkdir -p "$work/empty"
    (cd "$work/empty" && env -i HOME="$work" LC_ALL=C.UTF-8 PATH="$work/prefix/bin:/usr/bin:/bin" MANPATH="$work/prefix/share/man" \
        PKG_CONFIG_PATH="$work/prefix/share/pkgconfig" sh -c "$1")
}

in_root()
{
    # shellcheck disable=SC2016
    unshare --mount --pid --fork sh -c 'mount -t proc proc "$1/proc" && exec chroot "$1" env -i HOME=/root LC_ALL=C.UTF-8 \
        DEBIAN_FRONTEND=noninteractive PATH=/usr/sbin:/usr/bin:/sbin:/bin sh -c "mkdir -p /tmp/empty && cd /tmp/empty && $2"' in "$work/root" "$1"
}

# What a package manager keeps for itself is no trace of a package.
list_root()
{
    (cd "$work/root" && find . \( -path ./proc -o -path ./tmp -o -path ./var/cache -o -path ./var/log -o -path ./var/lib/dpkg -o \
        -path ./var/lib/apt \) -prune -o -print | sort)
}

holds 'make install' make SQUALL="$1" install PREFIX="$work/prefix"
begins 'below a prefix' below_prefix
holds 'the links of the installed manual work' tests/docs/docs.py --links "$work/prefix"
holds 'make uninstall' make SQUALL="$1" uninstall PREFIX="$work/prefix"
holds 'uninstall leaves no file' test -z "$(find "$work/prefix" ! -type d)"

if command -v dh >/dev/null && command -v lintian >/dev/null; then
    holds 'make deb' make SQUALL="$1" deb
    holds 'lintian finds no error' lintian --allow-root --profile debian --fail-on error build/deb/*.deb
    holds 'the package is for this architecture' test "$(dpkg-deb -f build/deb/*.deb Architecture)" = "$(dpkg --print-architecture)"
    holds 'its dependencies are installed' dpkg-checkbuilddeps -d "$(dpkg-deb -f build/deb/*.deb Depends)" build/deb/squall/debian/control
    if "$1" list models | grep -q '^raft '; then
        holds 'it refuses a newer series of libraft' sh -c 'dpkg-deb -f build/deb/*.deb Depends | grep -q "libraft[^ ]* (<< "'
    fi
    holds 'the links of the packaged manual work' tests/docs/docs.py --links build/deb/squall/debian/squall
else
    skip 'the Debian package' 'debhelper or lintian is not installed'
fi

has_root()
{
    [ "$(id -u)" -eq 0 ] && command -v debootstrap >/dev/null && ls build/deb/*.deb >/dev/null 2>&1
}

if [ "$mode" = whole ] && has_root; then
    holds 'an empty root' debootstrap --variant=minbase "$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)" "$work/root"
    holds 'what squall only recommends and suggests' in_root 'apt-get update &&
        apt-get install -y --no-install-recommends gcc libc6-dev pkg-config man-db gnuplot-nox'
    list_root >"$work/before"
    cp build/deb/*.deb "$work/root/tmp/squall.deb"
    holds 'install the package' in_root 'apt-get install -y /tmp/squall.deb'
    begins 'in an empty root' in_root
    holds 'remove the package' in_root 'apt-get purge -y --autoremove squall'
    list_root >"$work/after"
    holds 'it leaves no trace' diff "$work/before" "$work/after"
elif [ "$mode" = whole ]; then
    skip 'the package in an empty root' 'it needs root, debootstrap and the package'
fi

if [ "$mode" = whole ]; then
    holds 'clone' git clone -q "file://$root" "$work/clone"
    holds 'make install in a clone' make -C "$work/clone" -j2 install PREFIX="$work/prefix"
    begins 'from a clone' below_prefix
fi
finish
