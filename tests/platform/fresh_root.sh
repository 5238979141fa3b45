#!/bin/sh
# Runs the README's two commands on a clone of the last commit, in a new minimal Debian root that has only git, make and GCC 16 added.
# This finds packages that the Makefile forgets to install. It then builds the Debian package, and runs it in a second root, which has
# no compiler. It needs root, and micromamba for GCC. MIRROR selects another Debian mirror.
#   fresh_root.sh [RELEASE]     12 or bookworm, 13 or trixie (default)
set -eu
cd "$(dirname "$0")/../.."
case ${1:-13} in
12 | bookworm) release=bookworm ;;
13 | trixie) release=trixie ;;
*)
    echo "unknown release '$1'. Use 12 (bookworm) or 13 (trixie)" >&2
    exit 2
    ;;
esac
if [ "$(id -u)" -ne 0 ]; then
    echo 'debootstrap and chroot need root: run this with sudo' >&2
    exit 2
fi
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
root=$work/builder

# in_root COMMAND: runs a line of shell in the root. Its mounts and processes end with it.
# The root is a mount point, because tests that make private mounts need that.
in_root()
{
    # shellcheck disable=SC2016
    unshare --mount --pid --fork sh -c 'mount --bind "$1" "$1" && mount -t proc proc "$1/proc" && mount --rbind /dev "$1/dev" &&
        exec chroot "$1" env -i HOME=/root LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
        PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin sh -c "$2"' in "$root" "$1"
}

debootstrap --variant=minbase "$release" "$root" ${MIRROR:+"$MIRROR"} >/dev/null
cp /etc/hosts "$root/etc/hosts"
in_root 'apt-get update -qq'
cp -a "$root" "$work/user"
in_root 'apt-get install -y -qq --no-install-recommends git make >/dev/null'
micromamba create -y -q -p "$root/opt/gcc" --relocate-prefix /opt/gcc -c conda-forge gcc_impl_linux-64=16 >/dev/null
for tool in cc gcc; do
    printf '#!/bin/sh\nexec /opt/gcc/bin/x86_64-conda-linux-gnu-gcc --sysroot=/ "$@"\n' >"$root/usr/local/bin/$tool"
    chmod +x "$root/usr/local/bin/$tool"
done
ln -s /opt/gcc/bin/x86_64-conda-linux-gnu-gcov "$root/usr/local/bin/gcov"
git clone -q "file://$PWD" "$root/squall"
in_root 'cd /squall && make demo'
# Only the objects stay, because a second compilation would take a third of the time.
in_root 'cd /squall && rm -r build/servers build/share && find build/release -maxdepth 1 -type f -delete && make check'
in_root 'cd /squall && make deps deb'

cp "$root"/squall/build/deb/*.deb "$work/user/tmp/squall.deb"
cp tests/platform/packaged.yaml "$work/user/tmp"
root=$work/user
in_root 'apt-get install -y -qq /tmp/squall.deb >/dev/null'
in_root 'cd /tmp && squall run hello-raft --seed 1..2 && squall report hello-raft && ls out/hello-raft/report/img/*.svg'
in_root 'cd /tmp && squall run packaged.yaml --allow-processes'
