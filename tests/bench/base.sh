#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
#
# Compares the current squall with that of an earlier commit, which is built in a temporary worktree
# under the build directory. Both run that commit's benchmarks and scenarios in turn, and the lowest
# time of each counts. Valgrind counts instructions, which do not depend on machine load.
#
# Usage: base.sh FOLDER COMMIT    FOLDER has today's `bench`.
# Environment: ROUNDS (3), CC, BENCHES ("seeds phold-1k phold-64k phold-1m").
set -eu
cd "$(dirname "$0")/../.."
mkdir -p "$1"
folder=$(cd "$1" && pwd)
commit=$(git rev-parse --verify --quiet "$2^{commit}") || {
    echo "base.sh: there is no commit '$2'" >&2
    exit 2
}
rounds=${ROUNDS:-3}
work=$folder/base
out=$(mktemp -d)
trap 'git worktree remove --force "$work" 2>/dev/null || true; rm -rf "$out"' EXIT
trap 'exit 130' INT TERM

echo "building $2 ..."
git worktree remove --force "$work" 2>/dev/null || true
git worktree add --quiet --detach "$work" "$commit"
# Its own settings: those of the make that calls are for today's.
env -u MAKEFLAGS -u MAKELEVEL make -C "$work" -j2 BUILD=build CC="${CC:-cc}" build/release/bench >"$out/build.log" 2>&1 || {
    tail -n 20 "$out/build.log" >&2
    exit 1
}

# measure old|new PROGRAM BENCH: notes the ns of its first row.
measure() {
    (cd "$work" && "$2" "$3") | awk 'NR == 2 { print $2 }' >>"$out/$1"
}

# count PROGRAM BENCH: its instructions. Random addresses would change some of them.
count() {
    (cd "$work" && setarch -R valgrind --tool=cachegrind --cache-sim=no --cachegrind-out-file=/dev/null "$@" 2>&1) |
        sed -n 's/.*I *refs: *//p' | tr -d ,
}

row() {
    awk -v name="$1" -v unit="$2" -v old="$3" -v new="$4" 'BEGIN {
        printf "%-12s %14.1f %14.1f %-16s %6.2f\n", name, old, new, unit, old / new }'
}

printf '%-12s %14s %14s %-16s %s\n' '' "$2" today '' 'times as fast'
for bench in ${BENCHES:-seeds phold-1k phold-64k phold-1m}; do
    : >"$out/old"
    : >"$out/new"
    round=0
    while [ "$round" -lt "$rounds" ]; do
        measure old "$work/build/release/bench" "$bench"
        measure new "$folder/bench" "$bench"
        round=$((round + 1))
    done
    row "$bench" ns "$(sort -n "$out/old" | head -n 1)" "$(sort -n "$out/new" | head -n 1)"
    if [ "$bench" = seeds ]; then
        count "$folder/bench" seeds >"$out/new" &
        old=$(count "$work/build/release/bench" seeds)
        wait
        row '' 'instructions' "$old" "$(cat "$out/new")"
    fi
done
