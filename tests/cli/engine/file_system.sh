#!/bin/bash
# The file system of a plugin, and the syncs of a program, through a power loss.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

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

cat >syncing.py <<'END'
import os, sys, time
if os.path.exists('data'):
    assert open('data').read() == 'kept'
else:
    file = os.open('data', os.O_CREAT | os.O_WRONLY | getattr(os, sys.argv[1], 0))
    os.fsync(file)
    os.write(file, b'kept')
    if sys.argv[1] == 'sync-all':
        os.sync()
time.sleep(100)
END

# run_program HOW
run_program()
{
    squall run tree.yaml -j1 --restart --allow-processes --seeds 1..8 --set 'checks=[{always: process.runs}]' \
        --set "system={model: process, nodes: 1, options: {protocol: none, command: [python3, -S, ./syncing.py, $1]}}"
}

for how in O_SYNC O_DSYNC sync-all; do
    expect 0 -- run_program "$how"
done
expect 1 'AssertionError' -- run_program never
finish
