#!/bin/bash
# The digests of images and bind mounts in results: reuse of runs and of setup, replay, shards and reports.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

mkdir -p project/layer project/conf elsewhere
# build VERSION: rebuilds the image `app`.
build()
{
    echo "$1" >project/layer/version
    "$root/scenarios/compose/make-image.sh" -d project/layer project/images app busybox
}
build 1 || exit 2
echo 1 >project/conf/expected
cat >project/s.yaml <<'EOF'
squall: 2
name: s
time: {warmup: 0s, limit: 5s}
seeds: 1..2
system:
  model: process
  nodes: 1
  options:
    protocol: none
    oneShot: true
    image: ./images:app
    mounts: {/conf: ./conf}
    setup: [cp, /version, /copy]
    command: [cmp, /copy, /conf/expected]
EOF
run()
{
    squall run project/s.yaml --allow-processes --jobs 1 --recheck 0% "$@"
}
replay()
{
    squall replay project/s.yaml --allow-processes --seed 1 --format json "$@"
}
# remember FILTER: prints a value of the last outcome.
remember()
{
    jq ".outcomes[0] | $1" "$json"
}
stored_runs()
{
    sqlite3 out/s/results.sqlite 'SELECT group_concat(run_id || " " || shard_id) FROM run_cost'
}

expect_outcome 0 '.images | length == 1' '.images[0].name | endswith("/images:app")' '.mounts[0].path == "/conf"' -- run
first=$(remember '.images[0].digest') mount=$(remember '.mounts[0].digest') runs=$(stored_runs)
shows "${first:1:19}"
holds 'the digest is that of the configuration' grep -q diff_ids "project/images/blobs/sha256/${first:8:64}"

# Times, the umask and squall's own results do not change a bind mount.
chmod 600 project/conf/expected
touch -d 2001-01-01 project/conf/expected
mkdir project/conf/out && cp -a out/s out/latest project/conf/out/
expect 0 '!@changed-image' -- run
holds 'the runs are reused' [ "$(stored_runs)" = "$runs" ]
expect_json 0 '.identical' '.differences == []' -- replay

# A change that the run does not read is listed too.
touch project/conf/unread
expect_json 0 '.identical' ".differences | length == 1 and (.[0] | is({kind: \"mount\", stored: $mount}))" -- replay
rm project/conf/unread

# The run passes if it gets the old result of setup.
build 2
expect_json 1 '.identical == false and .nondeterministic == false' \
    ".differences | length == 1 and (.[0] | is({kind: \"image\", stored: $first}))" -- replay
expect 1 @changed-image -- run
echo 2 >project/conf/expected
expect_outcome 0 ".images[0].digest != $first and .mounts[0].digest != $mount" -- run
second=$(remember '.images[0].digest')

expect 1 @unreadable-file -- run --out missing --set 'system.options.mounts={/conf: ./absent}'
holds 'a missing bind mount is not created' [ ! -e project/absent ]

# The paths of a base scenario are relative to that file.
printf 'squall: 2\nname: child\nextends: ../project/s.yaml\n' >elsewhere/child.yaml
expect_outcome 0 ".images[0].digest == $second" -- squall run elsewhere/child.yaml --allow-processes --jobs 1 --seed 1

for shard in 1 2; do
    expect 0 -- run --shard $shard/2 --record-only --out shards
done
rm -r project/images project/conf "$XDG_CACHE_HOME"
expect 0 -- squall check project/s.yaml
expect 0 -- squall merge merged shards/shard-*
expect_outcome 0 ".images[0].digest == $second" -- squall gate merged
expect 0 -- squall report merged -o report
holds 'the report has the digest' grep -q "${second:1:71}" report/*.html
expect 2 @missing-image -- run
finish
