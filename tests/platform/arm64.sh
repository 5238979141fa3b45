#!/bin/sh
# Cross-builds squall for arm64 and tests it under qemu-user. `make check-arm64` installs the compiler and fills DIRECTORY/sysroot.
# qemu-user has no seccomp filters, so this build omits real programs. arm64_programs.sh tests them.
#   arm64.sh DIRECTORY
set -eu
cd "$(dirname "$0")/../.."
sysroot=$(cd "$1/sysroot" && pwd)
export CC="clang-22 --target=aarch64-linux-gnu --sysroot=$sysroot"
# The default CPU model has extensions that are slow to emulate.
emulator="qemu-aarch64 -cpu neoverse-n1 -L $sysroot"
PKG_CONFIG_LIBDIR=$sysroot/usr/lib/aarch64-linux-gnu/pkgconfig make --no-print-directory -j"$(nproc)" \
    BUILD="$1" CC="$CC" EMULATOR="$emulator" CFLAGS='-g0 -DEMULATED' WITH_PROCESS=no WERROR=1 all "$1/release/unit"

# The tests start these scripts, so the kernel needs no handler for arm64 programs.
mkdir -p "$1/emulated"
for program in squall unit; do
    printf '#!/bin/sh\nexec %s "%s" "$@"\n' "$emulator" "${sysroot%/*}/release/$program" >"$1/emulated/$program"
    chmod +x "$1/emulated/$program"
done
ln -sf ../release/mine.so ../release/models.flags "$1/emulated"
EMULATED=$1 tests/run --build="$1/emulated" --records="$1/tests" --timeout=7200 \
    unit golden/release docs/tutorial.md cli/plugins cli/file_calls cli/file_system
