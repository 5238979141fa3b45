#!/bin/bash
# Tests real programs on arm64, in a guest under QEMU's software emulation. `make check-arm64-programs` fills DIRECTORY/sysroot for the
# cross compiler, and DIRECTORY/root with Debian's programs. A part is an argument of arm64_example.sh or arm64_features.sh, or
# a topic of tests/cli. The examples run again on another kernel, and must give the same digests.
#   arm64_programs.sh DIRECTORY [PART...]
# Variables: ARM64_CPU (neoverse-n1), ARM64_KERNELS (6.12 6.1) and DIFFERENTIAL_* (tests/cli/kernel/differential.sh).
set -eu
directory=$(realpath "$1")
shift
cd "$(dirname "$0")/../.."
examples='redis etcd postgres compose'
features='interpreter cpu spin stacks debugger deadlocks go rust races coverage measured refusals'
parts=${*:-differential programs_threads $features $examples}
root=$(realpath "$directory/root")
sysroot=$(realpath "$directory/sysroot")
files=("$directory"/programs/release/{squall,squall-load,libvoidstar.so,mine.so})
[[ $parts != *interpreter* ]] || files+=("$directory/programs/release/unit")
guest=tests/platform/guest.sh
export DIFFERENTIAL_SEQUENCES=${DIFFERENTIAL_SEQUENCES:-20}
read -r first_kernel second_kernel <<<"${ARM64_KERNELS:-6.12 6.1}"

build()
{
    PKG_CONFIG_LIBDIR=$sysroot/usr/lib/aarch64-linux-gnu/pkgconfig make --no-print-directory -j"$(nproc)" BUILD="$directory/programs" \
        CC="clang-22 --target=aarch64-linux-gnu --sysroot=$sysroot" CFLAGS=-g1 WERROR=1 "${files[@]}"
}

# Does what the scripts of the packages would have done.
configure_root()
{
    cp "$root/usr/share/base-passwd/passwd.master" "$root/etc/passwd"
    cp "$root/usr/share/base-passwd/group.master" "$root/etc/group"
    echo '127.0.0.1 localhost' >"$root/etc/hosts"
    ln -sf mawk "$root/usr/bin/awk"
    ln -sf gcc "$root/usr/bin/cc"
    ln -sf redis-check-rdb "$root/usr/bin/redis-server"
    mkdir -p "$root/usr/local/bin"
    ln -sfr "$root"/usr/lib/postgresql/*/bin/* "$root/usr/local/bin/"
    python3 -m compileall -q -s "$root" -p / -x '/test' "$root"/usr/lib/python3*
}

add_checkout()
{
    rm -rf "$root/squall"
    mkdir -p "$root/squall/build/release"
    git ls-files -z --cached --others --exclude-standard | tar -c --null --files-from=- --ignore-failed-read | tar -x -C "$root/squall"
    cp "${files[@]}" "$root/squall/build/release/"
}

# boot KERNEL PART...: the guest's results go to DIRECTORY/linux-KERNEL.
boot()
{
    local kernel out=$directory/linux-$1
    kernel=$($guest kernel arm64 "$1") || return
    rm -rf "$out"
    GUEST_SECONDS=${GUEST_SECONDS:-14400} GUEST_MEMORY=4G $guest run "$directory/root.img" "$kernel" "${ARM64_CPU:-neoverse-n1}" "$out" <<END
$(export -p | sed -n 's/^declare -x \(DIFFERENTIAL_\)/export \1/p')
export TMPDIR=/tmp
cd /squall
status=0
for part in ${*:2}; do
    echo "== \$part on Linux $1"
    case \$part in
    ${examples// /|}) set -- tests/platform/arm64_example.sh "\$part" "/out/\$part" ;;
    ${features// /|}) set -- tests/platform/arm64_features.sh "\$part" ;;
    # tests/cli/shared has libraries that are named after topics. Only a topic calls finish.
    *) set -- "\$(grep -lx finish tests/cli/*/"\$part.sh")" ;;
    esac
    script=\$1 && shift
    /bin/bash "\$script" build/release/squall build/release/mine.so "\$@" || status=1
done
exit \$status
END
}

build
configure_root
add_checkout
$guest image arm64 "$root" "$directory/root.img"

status=0
# shellcheck disable=SC2086 # lists of words
boot "$first_kernel" $parts || status=$?
again=$(for part in $parts; do [[ " $examples " != *" $part "* ]] || echo "$part"; done | xargs)
if [ -n "$again" ] && [ -n "$second_kernel" ]; then
    # shellcheck disable=SC2086
    boot "$second_kernel" $again || status=$?
    for part in $again; do
        if [ -s "$directory/linux-$first_kernel/$part" ] && diff "$directory"/linux-{"$first_kernel","$second_kernel"}/"$part"; then
            echo "$part: equal digests"
        else
            echo "$part: FAIL the digests differ, or are missing"
            status=1
        fi
    done
fi
exit "$status"
