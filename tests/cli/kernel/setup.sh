#!/bin/bash
# The option `setup` and its cache.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cache=$XDG_CACHE_HOME/squall/setup
echo one >input
cat >init.py <<'END'
import os, sys, time
assert not os.path.exists("data"), "files that differ between nodes must not exist yet"
os.makedirs("data/empty")
open("data/big", "wb").write(b"a" * 10000 + bytes(9000) + b"z")
open("data/id", "w").write("from setup")
open("data/token", "w").write(os.urandom(4).hex() + open(sys.argv[1]).read() + open("seed").read())
os.link("data/big", "data/hard")
os.symlink("big", "data/soft")
os.chmod("data/token", 0o440)
os.remove("seed")
time.sleep(30)
print("first line\nlast line", flush=True)
sys.exit(int(os.environ["STATUS"]))
END
# Each boot checks the image, changes it without a sync, and is then killed by a power loss or a wipe.
cat >node.py <<'END'
import os, sys, time
assert 10 < time.monotonic() < 11 and os.stat("data/big").st_mtime < time.time()
assert sorted(os.listdir("data")) == ["big", "empty", "hard", "id", "soft", "token"] and not os.path.exists("seed")
assert open("data/id").read() == sys.argv[1] and os.stat("data/token").st_mode & 0o777 == 0o440
original = b"a" * 10000 + bytes(9000) + b"z"
assert open("data/soft", "rb").read() == original or os.path.exists("booted")
assert open("data/big", "rb").read()[4608:8192] == original[4608:8192]
assert os.path.samefile("data/big", "data/hard")
print("token", open("data/token").read().replace("\n", " "), os.path.exists("booted"), flush=True)
open("booted", "w").close()
os.sync()
file = os.open("data/hard", os.O_RDWR)
os.pwrite(file, b"b" * 4096 + b"c", 0)
os.pwrite(file, bytes(4096), 8192)
os.ftruncate(file, 12000)
assert open("data/big", "rb").read() == b"b" * 4096 + b"c" + b"a" * 4095 + bytes(3808)
time.sleep(100)
END
scenario image.yaml <<'END'
time: {warmup: 0s, limit: 3s}
system:
  model: process
  nodes: 2
  options:
    protocol: none
    setup: [python3, -S, ./init.py, ./input]
    command: [python3, -S, ./node.py, '${{index}}']
    environment: {STATUS: "0"}
    files: {seed: grain, data/id: '${{index}}'}
checks:
  - always: {invariant: process.runs}
seeds: 1..2
END
digest()
{
    squall run image.yaml --allow-processes --restart "$@" >out.txt 2>&1 && digest_of out.txt
}
same_digest()
{
    [ "$(digest "$@")" = "$cold" ]
}
images()
{
    [ "$(find "$cache" -name '*.image' | wc -l)" -eq "$1" ]
}
inode()
{
    stat -c '%i %w' "$cache"/*.image
}
replay()
{
    squall replay "$@" --allow-processes --seed 1 --program-log
}

cold=$(digest -j2)
holds 'the first campaign passes' test -n "$cold"
holds 'parallel workers store one image' images 1
stored=$(inode)
for shard in 1 2; do
    expect 0 -- env XDG_CACHE_HOME="$work/cache$shard" \
        squall run image.yaml --allow-processes -j1 --record-only --shard $shard/2 -o shard$shard
done
expect 0 "${cold:-none}" -- squall merge merged shard1 shard2
holds 'a warm cache gives the same digest' same_digest -j1
expect 0 -- squall run image.yaml --allow-processes --set disk.default.fsync=3ms --seed 1
holds 'the image is reused, also for another disk' test "$(inode)" = "$stored"
for image in "$cache"/*.image; do
    cp "$image" whole
    printf X | dd of="$image" bs=1 seek=2000 conv=notrunc 2>/dev/null
    holds 'a damaged image gives the same digest' same_digest -j1
    holds 'a damaged image is rebuilt identically' cmp whole "$image"
    truncate -s 1000 "$image"
    truncate -s 16G "$cache/old.image"
    holds 'a truncated image gives the same digest' same_digest -j1
    holds 'the size of the cache is bounded' images 1
done
expect 0 "warning: .*'setup'" "${cold:-none}" -- \
    env XDG_CACHE_HOME="$work/input" squall run image.yaml --allow-processes --restart -j1
expect 0 "warning: .*'setup'" "${cold:-none}" -- \
    env -u XDG_CACHE_HOME HOME="$work/no-home" squall run image.yaml --allow-processes --restart -j1
snapshot no-home grep "warning: .*'setup'"
holds 'a missing home directory is not created' [ ! -e "$work/no-home" ]
# Programs read the CPU's features with an instruction, so another /proc/cpuinfo is not another CPU.
sed 's/^flags.*/flags : sse2 popcnt/' /proc/cpuinfo >cpuinfo
if unshare -rm mount --bind cpuinfo /proc/cpuinfo 2>/dev/null; then
    expect 0 -- unshare -rm sh -c 'mount --bind cpuinfo /proc/cpuinfo && squall run image.yaml --allow-processes -j1 --seed 1 -o cpu'
    holds 'the same CPU gets the same image' images 1
else
    skip 'another /proc/cpuinfo' 'the host cannot create user namespaces'
fi

# A file system without room for the image, or for the rest of the result, changes no run.
if unshare -rm mount -t tmpfs none cache1 2>/dev/null; then
    small_cache() # SIZE COMMAND: runs the command in the cache, then the campaign, and lists the cache
    {
        # shellcheck disable=SC2016
        XDG_CACHE_HOME=$work/cache1 unshare -rm sh -ec 'mount -t tmpfs -o "size=$0" none cache1
            (mkdir -p cache1/squall/setup && cd cache1/squall/setup && eval "$1")
            squall run image.yaml --allow-processes --restart -j1
            echo files: $(ls -A cache1/squall/setup)' "$@"
    }
    expect 0 "warning: .*'setup'" "${cold:-none}" '^files: lock old$' -- small_cache 8k 'echo >old'
    # The sparse file promises space that its removal does not free, so the write itself fails.
    expect 0 "warning: .*'setup'" "${cold:-none}" '^files: lock$' -- small_cache 8k 'truncate -s 1M old'
    expect 0 "${cold:-none}" '^files: [0-9a-f]+.image lock$' -- small_cache 1m 'head -c 1M /dev/zero >old'
else
    skip 'a full cache' 'the host cannot create user namespaces'
fi

# No process holds a large disk twice, and runs hold only the pages that they read.
scenario large.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 3
  options:
    protocol: none
    setup: [python3, -Sc, 'f = open("big", "wb"); [f.write(b"x" * 65536) for _ in range(2048)]; f.close()']
    command: [sh, -ec, 'test "$(tail -c 3 big)" = xxx; echo >>big; sleep 9']
checks:
  - always: {invariant: process.runs}
seeds: 1..2
END
peak_mib_below()
{
    XDG_CACHE_HOME=$work/cache-large python3 -c 'import resource, subprocess, sys
subprocess.run("squall run large.yaml --allow-processes --restart -j1".split(), check=True)
sys.exit(resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss >> 10 >= int(sys.argv[1]))' "$1" >out.txt
}
holds 'setup holds 128 MiB of data once' peak_mib_below 200
holds 'three nodes do not load the cached data' peak_mib_below 80
large=$(echo cache-large/squall/setup/*.image)
printf Y | dd of="$large" bs=1 seek=100M conv=notrunc 2>/dev/null
holds 'a run survives damage deep in the image' peak_mib_below 200
holds 'that damage is repaired' cmp -n 1 -i 100M:0 "$large" <(echo x)
rm -r cache-large

# A host file that only setup reads invalidates the image and the stored runs.
sed -i 's|, ./input]|]|; s|STATUS: "0"|&, INPUT: ./input|' image.yaml
sed -i 's|sys.argv\[1\]|os.environ["INPUT"]|' init.py
expect 0 -- squall run image.yaml --allow-processes -j1
echo two >input
expect 0 @changed-input "input'" -- squall run image.yaml --allow-processes -j1
simulated 2 out/image
expect 0 'n2 .*token [0-9a-f]{8}two grain False' -- replay image.yaml
# shellcheck disable=SC2016
expect 0 'two rice' -- replay image.yaml --set system.options.files='{seed: rice, data/id: "${{index}}"}'

# The image is durable, and a wiped node gets it again.
cp image.yaml faults.yaml
cat >>faults.yaml <<'END'
faults:
  - {name: power, kind: NodeChaos, action: power-loss, selector: {node: n1}, at: 1s, duration: 100ms}
  - {name: wipe, kind: NodeChaos, action: wipe, selector: {node: n2}, at: 2s, duration: 100ms}
END
expect 0 '^ *1\.1.* n1 .*token .* True' '^ *2\.1.* n2 .*token .* False' -- replay faults.yaml

rm -r "$cache"
expect_outcome 1 'signatures[] | test("exited with status 3")' '.cells[0].gone == 0' -- \
    squall run image.yaml --allow-processes -j1 --set system.options.environment='{STATUS: 3, INPUT: ./input}'
shows '[|] first line' '[|] last line'
holds 'a failure is not cached' images 0
expect 1 'process.runs: .*setup' -- squall run image.yaml --allow-processes -j1 --set disk.default.capacity=8KiB
snapshot small-disk cause process.runs
sed 's|setup: .*|setup: [sleep, "1000"]|' image.yaml >stuck.yaml
expect 1 'process.runs: .*setup .* 10 ' -- squall run stuck.yaml --allow-processes -j1
sed 's|setup: .*|setup: [no-such-program]|' image.yaml >missing.yaml
expect 2 @invalid-option "setup: .*'no-such-program'" -- squall run missing.yaml --allow-processes
# shellcheck disable=SC2016
sed 's|setup: .*|setup: [echo, "${{name}}"]|' image.yaml >named.yaml
expect 2 @invalid-option setup -- squall check named.yaml
snapshot placeholder
finish
