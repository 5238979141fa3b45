#!/bin/bash
# Runs a shell script on another kernel and CPU: a Debian cloud kernel under QEMU's software emulation. It needs no root, KVM or
# initramfs, and the guest has no network. ARCHITECTURE is amd64 or arm64.
#   guest.sh kernel ARCHITECTURE VERSION     Prints the path of Linux 5.10, 6.1 or 6.12. The first call fetches it with apt.
#   guest.sh modules ARCHITECTURE VERSION ROOT   Adds that kernel's modules for file systems and virtio disks to the directory ROOT.
#   guest.sh copy ROOT FILE...               Copies the host's files into ROOT at the same paths, with the libraries that they load.
#   guest.sh image ARCHITECTURE ROOT IMAGE   Adds BusyBox and /init to the directory ROOT, and makes a disk image of it.
#   guest.sh run IMAGE KERNEL CPU [OUT]      Boots, runs the script on standard input as root, and exits with its status. The guest's
#                                            directory /out is then copied to OUT. The image stays unchanged.
# The exit status is 77 if the kernel or QEMU is unavailable, and 125 if the guest did not finish the script.
# Variables: GUEST_CACHE (build/guests), GUEST_MEMORY (2G), GUEST_SECONDS (1800), GUEST_APPEND (more kernel parameters),
# GUEST_OPTIONS (more options of QEMU) and MIRROR (Debian's).
set -euo pipefail
cache=${GUEST_CACHE:-$(dirname "$0")/../../build/guests}
mirror=${MIRROR:-http://deb.debian.org/debian}
PATH=$PATH:/usr/sbin:/sbin
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

unavailable()
{
    echo "guest.sh: $1 is unavailable" >&2
    exit 77
}

# private_apt COMMAND ARGUMENT...: apt with a state directory of its own, so that the host's packages stay unchanged.
private_apt()
{
    "$1" -qq -o Dir::State="$work" -o Dir::State::status="$work/status" -o Dir::Cache="$work" -o Dir::Etc::SourceList="$work/sources.list" \
        -o Dir::Etc::SourceParts=- -o APT::Architecture="$architecture" -o APT::Architectures="$architecture" \
        -o APT::Sandbox::User="$(id -un)" -o Acquire::Languages=none "${@:2}"
}

# read_indexes SUITE...: a suite that the mirror lacks is no error, because another one may have the package.
read_indexes()
{
    local suite
    mkdir -p "$work/lists/partial" "$work/archives/partial"
    touch "$work/status"
    for suite; do
        case $suite in
        *-security) echo "deb $mirror-security $suite main" ;;
        *) echo "deb $mirror $suite main" ;;
        esac
    done >"$work/sources.list"
    private_apt apt-get update >&2 || true
}

# extract PACKAGE PATTERN FILE: FILE appears only when it is complete. The package stays in FILE.deb.
extract()
{
    (cd "$work" && private_apt apt-get download "$1" >&2) &&
        dpkg-deb --fsys-tarfile "$work/$1"_*.deb | tar -xO --wildcards "$2" >"$3.$$" &&
        mv "$work/$1"_*.deb "$3.deb" && mv "$3.$$" "$3"
}

kernel()
{
    local architecture=$1 file=$cache/linux-$2-$1 release meta package
    case $2 in
    5.10) release=bullseye meta=linux-image-cloud-$1 ;;
    6.1) release=bookworm meta=linux-image-cloud-$1 ;;
    6.12) release=bookworm meta=linux-image-6.12-cloud-$1 ;;
    *) usage ;;
    esac
    if [ ! -s "$file" ] || [ ! -s "$file.deb" ]; then
        command -v apt-get >/dev/null || unavailable apt
        read_indexes "$release" "$release-security"
        package=$(private_apt apt-cache depends "$meta" | sed -n 's/.*Depends: \(linux-image-.*\)/\1/p') || true
        { [ -n "$package" ] && extract "$package" './boot/vmlinuz-*' "$file"; } || unavailable "Linux $2 for $1"
    fi
    realpath "$file"
}

modules()
{
    local file
    file=$(kernel "$1" "$2")
    mkdir -p "$3"
    dpkg-deb --fsys-tarfile "$file.deb" |
        tar -x -C "$3" --wildcards '*/modules.builtin' '*/kernel/'{fs/xfs,fs/btrfs,lib,crypto,drivers/block,drivers/virtio}
}

copy()
{
    local root
    mkdir -p "$1"
    root=$(realpath "$1")
    shift
    { realpath -s "$@" && { ldd "$@" 2>/dev/null || true; } | sed -n 's|^\t[^/]*\(/.*\) (0x.*|\1|p'; } | sort -u |
        (cd / && xargs -d '\n' cp -RL --preserve=mode,timestamps --parents -t "$root")
    # The guest has no ld.so.cache, so its dynamic linker searches only the default directories.
    mkdir -p "$root/usr/lib"
    { ldd "$@" 2>/dev/null || true; } | sed -En '\#=> (/usr)?/lib#d; s|.* => (/.*) \(0x.*|\1|p' | sort -u |
        xargs -r -d '\n' ln -sf -t "$root/usr/lib"
}

image()
{
    local architecture=$1 root=$2 busybox=$cache/busybox-$1
    if [ ! -s "$busybox" ]; then
        read_indexes bookworm
        extract busybox-static '*/bin/busybox' "$busybox" || unavailable "BusyBox for $1"
    fi
    mkdir -p "$root"/{dev,guest,out,proc,sys,tmp,var/tmp}
    install -m 755 "$busybox" "$root/guest/busybox"
    # The second disk brings the script in, and takes /out back. The pipe hides the console, so that no program sees a terminal.
    cat >"$root/init" <<'END'
#!/guest/busybox sh
/guest/busybox mount -t proc proc /proc
/guest/busybox --install -s /guest
export PATH=/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin:/guest HOME=/tmp LANG=C.UTF-8
mount -t sysfs sysfs /sys
mount -t devtmpfs devtmpfs /dev
mkdir -p /dev/shm /dev/pts
mount -t devpts devpts /dev/pts
for directory in /dev/shm /var/tmp; do mount -t tmpfs tmpfs $directory; done
ln -s /proc/self/fd /dev/fd
ip link set lo up
[ -b /dev/nvme0n1p1 ] && exchange=/dev/nvme0n2 || exchange=/dev/nvme0n1
until [ -b $exchange ]; do sleep 0.1; done
head -c "$job_bytes" $exchange >/guest/job.sh
{ /guest/sh /guest/job.sh </dev/null 2>&1; echo $? >/status; } | cat
tar -cf $exchange -C / status out
sync $exchange
reboot -nf
END
    chmod +x "$root/init"
    rm -f "$3"
    # The file is sparse, so free space costs nothing.
    mke2fs -q -t ext4 -O ^has_journal -d "$root" "$3" "$(($(du -sm "$root" | cut -f1) * 5 / 4 + 4096))M" >/dev/null
    # Linux 6.12 numbers the disks in any order. A partition table, whose only partition covers the whole disk, identifies this one.
    python3 -c 'import os, struct, sys
with open(sys.argv[1], "r+b") as disk:
    disk.seek(440)
    disk.write(struct.pack("<I6xB3xII48xH", 1, 0x83, 0, os.path.getsize(sys.argv[1]) // 512, 0xaa55))' "$3"
}

run()
{
    local emulator=qemu-system-x86_64 machine=q35 console=ttyS0
    [[ $2 != *arm64 ]] || emulator=qemu-system-aarch64 machine=virt console=ttyAMA0
    command -v $emulator >/dev/null || unavailable $emulator
    cat >"$work/exchange"
    local job_bytes options
    read -ra options <<<"${GUEST_OPTIONS:-}"
    job_bytes=$(wc -c <"$work/exchange")
    truncate -s 1G "$work/exchange"
    timeout --foreground "${GUEST_SECONDS:-1800}" $emulator -machine $machine -accel tcg -cpu "$3" -m "${GUEST_MEMORY:-2G}" \
        -nodefaults -nic none -display none -serial stdio -no-reboot -kernel "$2" -device nvme,serial=guest \
        -drive "file=$1,format=raw,if=none,id=root,snapshot=on" -device nvme-ns,drive=root \
        -drive "file=$work/exchange,format=raw,if=none,id=exchange,cache=unsafe" -device nvme-ns,drive=exchange "${options[@]}" \
        -append "console=$console root=PARTUUID=00000001-01 rootwait rw init=/init loglevel=1 panic=-1 mitigations=off \
                 cryptomgr.notests no_timer_check job_bytes=$job_bytes ${GUEST_APPEND:-}" </dev/null 2>&1 | sed -u "s/\r//; /TCG doesn't support/d" || true
    tar -xf "$work/exchange" -C "$work" --no-same-owner status out 2>/dev/null || true
    if [ ! -s "$work/status" ]; then
        echo 'guest.sh: the guest did not finish the script' >&2
        exit 125
    fi
    [ $# -lt 4 ] || cp -RT "$work/out" "$4"
    exit "$(cat "$work/status")"
}

usage()
{
    sed -n '2,/^set /s/^# \?//p' "$0" >&2
    exit 2
}

mkdir -p "$cache"
case ${1:-}:$# in
kernel:3) kernel "$2" "$3" ;;
modules:4) modules "${@:2}" ;;
copy:[12]) usage ;;
copy:*) copy "${@:2}" ;;
image:4) image "${@:2}" ;;
run:[45]) run "${@:2}" ;;
*) usage ;;
esac
