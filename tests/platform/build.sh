#!/bin/bash
# Tests what the Makefile promises on any host: it waits for apt's locks, clears whole unions, hardens the readers of images
# and bundles, and links a squall that needs nothing from the compiler's directory.
#   build.sh BUILD_DIRECTORY
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/lib.sh
. tests/lib.sh
built=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
log=$work/log
unset MAKEFLAGS MAKELEVEL MFLAGS

# apt gets a state of its own without any source, so it needs neither root nor the network.
mkdir -p "$work"/{bin,empty,lists/partial,archives/partial,dpkg}
touch "$work/dpkg/status"
printf '#!/bin/sh\nexec "$@"\n' >"$work/bin/sudo"
chmod +x "$work/bin/sudo"
cat >"$work/apt.conf" <<END
Dir::State "$work"; Dir::State::status "$work/dpkg/status"; Dir::Cache "$work"; Dir::Log "$work";
Dir::Etc "$work/empty"; Dir::Etc::Parts "$work/empty"; Dir::Etc::SourceParts "$work/empty"; Dir::Etc::SourceList "/dev/null";
END

private_apt()
{
    APT_CONFIG=$work/apt.conf PATH=$work/bin:$PATH timeout 60 .ci/apt.sh "$@"
}

# waits LOCK ARGUMENT...: apt.sh says that it waits, and succeeds once the lock is free.
waits()
{
    coproc holder { python3 -c 'import fcntl, sys; fcntl.lockf(lock := open(sys.argv[1], "w"), fcntl.LOCK_EX); print(flush=True); input()' "$work/$1"; }
    local release=${holder[1]}
    read -r <&"${holder[0]}"
    private_apt "${@:2}" 2> >(grep -m 1 '^waiting' >"$work/said"; echo >&"$release"; cat) && grep -q "$1" "$work/said"
    local status=$?
    wait
    return $status
}

holds 'it waits for the lock of the lists' waits lists/lock update
holds 'it waits for the lock of dpkg' waits dpkg/lock-frontend install -y
holds 'it waits for the lock of the archives' waits archives/lock clean
private_apt install -y no-such-package >"$log" 2>&1
if [ $? -eq 1 ] && grep -q no-such-package "$log"; then good; else bad 'another error of apt ends it'; fi

cat >"$work/union.c" <<'END'
[[gnu::noinline]] static long last_of(volatile long *words) { const long last = words[3]; words[3] = 1; return last; }
[[gnu::noinline]] static long fresh(void) { union { int first; long words[4]; } value = {0}; return last_of(value.words); }
int main(void) { return (int)(fresh() & 0) + (int)fresh(); }
END
for flags in CFLAGS_ALL CFLAGS_PROGRAM; do
    holds "$flags clears a whole union" make -s --eval "union:; \$(CC) \$($flags) -o $work/union $work/union.c && $work/union" union
done

for reader in sim/image/run_bundle_read sim/input/yaml; do
    [ ! -e "$built/$reader.o" ] || holds "$reader.c has a stack protector" grep -q __stack_chk_fail "$built/$reader.o"
done

# This compiler adds an RPATH in the same way as conda-forge's.
cc -dumpspecs | sed -n '/^\*link_command:/,/^$/ { s|%{T\*}|& -rpath /compiler/lib|; p }' >"$work/rpath.specs"
cp -a "$built" "$work/release"
rm -f "$work/release"/{squall,libvoidstar.so,mine.so}
holds 'it links with that compiler' make -s BUILD="$work" CC="cc -specs=$work/rpath.specs" all
holds 'that compiler adds an RPATH' grep -q /compiler/lib "$work/release/mine.so"
for file in "$work/release"/{squall,libvoidstar.so}; do
    [ ! -e "$file" ] || holds "${file##*/} has no RPATH" test -z "$(readelf -d "$file" | grep /compiler/lib)"
done
finish
