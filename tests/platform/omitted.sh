#!/bin/bash
# Tests builds that omit models, as the one for arm64 does, in far less time than `make check-arm64`. It relinks the objects of a
# build without the optional models, and compiles the CPU-specific sources for arm64.
#   omitted.sh BUILD_DIRECTORY
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/lib.sh
. tests/lib.sh
built=$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
squall=$work/release/squall
log=$work/log
unset GITHUB_ACTIONS MAKEFLAGS MAKELEVEL MFLAGS

# expect STATUS PATTERN COMMAND...: the command exits with STATUS and prints a line that matches PATTERN.
expect()
{
    wanted=$1
    pattern=$2
    shift 2
    "$@" >"$log" 2>&1
    if [ $? -eq "$wanted" ] && grep -Eq -e "$pattern" "$log"; then good; else bad "$*: expected exit status $wanted and '$pattern'"; fi
}

build()
{
    make -s BUILD="$work" WITH_PROCESS=no WITH_RAFT=no "$@"
}

# Only models.o lists the models. The other objects are copied after the stamp is made, so make does not compile them again.
build "$work/release/models.flags"
(cd "$built" && find . -name '*.o' ! -path './tests/*' ! -path './planted*' ! -name models.o -exec cp --parents -t "$work/release" {} +)
expect 0 'process: .*(WITH_PROCESS|x86-64)' build "$squall"
expect 2 "'process' .*(WITH_PROCESS|x86-64)" "$squall" run tests/process/echo.yaml --allow-processes --out "$work/out"
expect 2 "'raft.*WITH_RAFT" "$squall" run scenarios/start/hello-raft.yaml --out "$work/out"
expect 0 'PASS' "$squall" run scenarios/storage/sync-off.yaml --seed 1..4 --out "$work/out"
if "$built/squall" list models | grep -q '^process '; then
    expect 0 'PASS' "$built/squall" run tests/process/echo.yaml --allow-processes --seed 1 --out "$work/programs"
    expect 0 'process\.echoes' "$squall" gate "$work/programs" --details
fi

expect 2 'GCC 16' make -n BUILD="$work" CC='cc -w -D__GNUC__=15' all

objects=$(grep -rlE --include='*.c' '__x86_64__|__aarch64__|__asm__|SYS_[a-z]|__builtin_ia32|intrin\.h|uc_mcontext' \
    sim analysis reports models tests/unit | grep -v '^sim/process/' | xargs grep -L '^#include "sim/process/' |
    sed "s|\(.*\)\.c|$work/plain/\1.o|")
# shellcheck disable=SC2086 # a list of paths without spaces
expect 0 'sim/core/fiber\.c' make BUILD="$work" MODE=plain WERROR=1 OBJCOPY=true CC='clang-22 --target=aarch64-linux-gnu' \
    CFLAGS='-g0 -isystem /usr/aarch64-linux-gnu/include' $objects

finish
