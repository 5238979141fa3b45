#!/bin/bash
# Campaigns and commands with `seedsPerBoot`: stored runs, statistics, shards, drawn options and experiments.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -o node "$root/tests/keys/node.c" || exit 2
cat >base.yaml <<'END'
squall: 2
name: groups
time: {warmup: 100ms, limit: 700ms}
system: {model: process, nodes: 1, options: {command: [./node], protocol: maelstrom, ready: {command: "true"}}}
load: {web: {rate: 60/s}}
client: {timeout: 100ms, deadline: 200ms}
checks: [{always: process.runs}]
seeds: 1..12
END
echo '{extends: base.yaml, seedsPerBoot: 4}' >groups.yaml
run=(squall run -j1 --allow-processes)
bound='thresholds={violations: ["rate < 30% @ 95%"]}'

# ---------------------------------------------------------------------------------------------- stored runs, statistics
expect_outcome 0 '.boots == 12' -- "${run[@]}" base.yaml --set "$bound" --out one
expect 0 -- "${run[@]}" groups.yaml --set seedsPerBoot=1 --out one
simulated 0 one
expect_outcome 3 '.runs == 12' '.boots == 3' '.cells[0] | is({boots: 3, boots_failed: 0})' \
    'claims("threshold").needed == 36' -- "${run[@]}" groups.yaml --set "$bound" --out one
snapshot shared grep seedsPerBoot
snapshot needed grep -E '\b9 boots'
simulated 12 one
expect 0 -- squall report one
snapshot intervals grep -Eo '\b[a-z]+ (boots|seeds)' one/report/index.html
expect_outcome 3 '.boots == 2' -- squall gate one --seed 3..6
expect_outcome 0 '.boots == 3' -- "${run[@]}" groups.yaml --seed 1,5,9 --out one
snapshot scattered grep seedsPerBoot

# ---------------------------------------------------------------------------------------------- shards, resumption
expect 0 -- "${run[@]}" groups.yaml --seed 1..6 --out resumed
expect 0 -- "${run[@]}" groups.yaml --out resumed
simulated 6 resumed
digest=$(digest_of "$log")
for shard in 1 2 3 4; do
    expect 0 -- "${run[@]}" groups.yaml --shard $shard/4 --record-only --out parts
    stored parts/shard-$shard-of-4 'SELECT count(*) = 4 * count(DISTINCT boot_seed) FROM run_boot'
done
expect 0 "${digest:?}" -- squall merge parts
expect_outcome 0 '.runs == 12' '.boots == 3' -- squall gate parts

# ---------------------------------------------------------------------------------------------- drawn options
cat >drawn.yaml <<'END'
squall: 2
name: drawn
time: {warmup: 0s, limit: 20s}
system:
  model: process
  nodes: 1
  options:
    command: [sh, -c, 'echo up; sleep 0.1; echo "mode $MODE"; exec sleep 1000']
    protocol: none
    ready: {log: up}
    forbiddenLog: {drawn: mode}
  faultModel: {options: {environment.MODE: [a, b, c, d, e, f, g, h]}}
faultMix: true
seedsPerBoot: 4
seeds: 5..8
END
expect 1 -- squall replay drawn.yaml --allow-processes --set seedsPerBoot=1 --seed 5
mode=$(sed -n 's/.*MODE=\(.\).*/\1/p' "$log")
expect 1 "!MODE=$mode" -- squall replay drawn.yaml --allow-processes --set seedsPerBoot=1 --seed 6
expect 1 "MODE=$mode" "mode $mode" -- "${run[@]}" drawn.yaml --seed 6,8
expect 1 "MODE=$mode" "mode $mode" -- typed "$(grep -om 1 'squall replay .*' "$log")"
expect 0 -- squall replay drawn.yaml --allow-processes --seed 6 --pack six.tgz
expect 1 "MODE=$mode" "mode $mode" -- squall replay six.tgz --allow-processes
expect 0 -- squall shrink drawn.yaml --allow-processes -j1 --seed 6 -o small.yaml
expect 1 '!seedsPerBoot' -- "${run[@]}" small.yaml
expect 0 -- squall corpus add drawn.yaml --allow-processes --seed 10
expect_outcome 1 '.runs == 5' '.boots == 2' '.cells[0] | is({fail: 5, boots_failed: 2})' -- "${run[@]}" drawn.yaml
expect 0 -- squall report out/drawn
snapshot report grep -Eo '[^>]*\bboots\b[^<]*' out/drawn/report/index.html
expect_outcome 0 '[.filesystems[].runs] | sort == [4, 8]' -- "${run[@]}" groups.yaml --set 'disk.varyFilesystem=[ext4, xfs]'

# ---------------------------------------------------------------------------------------------- experiments, doctor
expect 0 @no-effect seedsPerBoot -- \
    squall hysteresis groups.yaml --allow-processes -j1 --seed 1..2 --out steps --load 30/s..60/s/2 --dwell 2s \
    --set 'accept=[no-cpu-cost]'
stored steps 'SELECT count(*), count(boot_seed) FROM run LEFT JOIN run_boot USING(run_id)' '2|0'
expect 0 'seedsPerBoot\)' -- squall doctor groups.yaml --allow-processes --seed 4 -j1

finish
