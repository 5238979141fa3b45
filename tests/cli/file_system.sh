#!/bin/sh
# The file system of a plugin, through a power loss.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/lib.sh"

plugin -o right.so -D_GNU_SOURCE "$root/tests/plugins/file_system.c"
plugin -o wrong.so -D_GNU_SOURCE -DSYNCED='"other"' "$root/tests/plugins/file_system.c"
cat >tree.yaml <<'END'
squall: 2
name: tree
time: {warmup: 0s, limit: 3s}
system: {model: ./right.so, nodes: 1}
faults: [{name: power, kind: NodeChaos, action: power-loss, at: 1s, duration: 500ms}]
checks: [{always: model.always}]
seeds: 1..20
END

# run_on FILESYSTEM PLUGIN
run_on()
{
    squall run tree.yaml -j1 --restart --set "disk.default.filesystem=$1" --set "system.model=./$2.so"
}

for filesystem in posix ext4 xfs btrfs; do
    expect 0 -- run_on "$filesystem" right
done
expect 1 'has_text' -- run_on posix wrong
expect 0 -- run_on ext4 wrong
finish
