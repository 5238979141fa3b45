#!/bin/bash
# Builds the parent commit (tests/runner/change.py) in build/parent, and writes its name to the file `commit` there.
# It starts from the objects of the current build, which must be up to date, so it compiles only what the change has touched.
#   parent.sh BUILD_DIRECTORY
set -euo pipefail
cd "$(dirname "$0")/../.."
commit=$(tests/runner/change.py)
parent=$PWD/build/parent
[ "$(cat "$parent/commit" 2>/dev/null)" != "$commit" ] || exit 0
rm -rf "$parent"
mkdir -p "$parent/build/release"
git archive "$commit" | tar -x -C "$parent"
# squall gives the servers beside its build a fixed path, which their digests depend on.
ln -s ../../servers "$parent/build/servers"
[ ! -e config.mk ] || cp config.mk "$parent"
find "$parent" -exec touch -h -d @1 {} +
(cd "$1" && find . \( -name '*.[od]' -o -name models.flags \) ! -path './tests/*' ! -path './planted*' \
    -exec cp -p --parents -t "$parent/build/release" {} +)
mapfile -t changed < <(git diff --name-only --no-renames "$commit")
make -s -C "$parent" deps # it may need a library that the change has replaced
make -s -C "$parent" "${changed[@]/#/--what-if=}" all
echo "$commit" >"$parent/commit"
