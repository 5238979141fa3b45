#!/bin/bash
# `squall replay --pack`: a bundle replays without the original files, and a damaged or hostile one is refused.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -D_GNU_SOURCE -O1 -iquote "$root" -o bin/like-docker "$root/tests/process/like_docker.c" \
    "$root/sim/cli/doctor/container_filter.c" || exit 2
mkdir -p scratch victim damaged project/data/{inner/deep,listed/directory}
${CC:-cc} -D_GNU_SOURCE -O1 -o project/program "$root/tests/process/bundled.c" || exit 2
export TMPDIR=$PWD/scratch
(
    cd project/data || exit 2
    echo outer >text
    echo inner >inner/text
    echo odd >$'odd \xff name'
    echo unread-secret | tee unseen >listed/unread
    ln text hard
    ln listed/unread listed/twin
    ln -s inner/text relative
    ln -s "$PWD/inner/text" absolute
    ln -s inner/deep down
    ln -s missing dangling
    ln -s loop loop
    ln -s /dev/null null
    ln -s ../unseen listed/link
    cp ../program helper
)
printf '#!/bin/sh\necho prepared >prepared\n' >project/setup.sh
chmod +x project/setup.sh
cat >project/base.yaml <<'END'
squall: 2
time: {warmup: 0s, limit: 100ms}
system:
  model: process
  nodes: 1
  options: {command: [./program, ./data], setup: [./setup.sh], protocol: none, expectedExit: {status: [0]}}
load: {app: {rate: 1/s}}
checks: [{always: process.runs}]
seeds: 1
END
printf 'squall: 2\nname: node\nextends: base.yaml\nsweep: {system.options.cpus: [1, 2]}\n' >project/node.yaml
same='.identical and .failure_recurred and .digest == .stored.digest'

# Results give the run, and the result of `setup` is cached.
expect 1 -- squall run project/node.yaml --allow-processes --jobs 1
expect 0 '/project/data/inner/text$' -- squall replay out/node --allow-processes --pack results.tgz
expect_replay 0 '.verdict == "fail"' -- squall replay project/node.yaml --cell cpus=2 --set time.limit=90ms --allow-processes \
    --program-log --pack node.tgz
shows 'down/../text: 6 inner' 'child .*/project/data/helper'
digest=$(jq -r .digest "$json")
expect 0 "^files$PWD/project/base.yaml$" "^listed$PWD/project/data/listed/unread$" -- tar -tf node.tgz
holds 'a file that was only listed stays private' sh -c '! gzip -dc node.tgz | grep -aq unread-secret'
expect 2 @conflicting-options -- squall replay project/node.yaml --allow-processes --until 1ms --pack other.tgz
expect 2 @conflicting-options -- squall replay node.tgz --allow-processes --pack other.tgz
expect 2 -- squall replay project/node.yaml --allow-processes --pack project/base.yaml
expect 4 -- squall replay project/node.yaml --allow-processes --expect-hash 0123456789abcdef --pack other.tgz
# The host's /proc leads to a file that no record names, so the verification fails.
expect 4 @different-digest -- squall replay project/node.yaml --allow-processes --pack other.tgz --set \
    "system.options.command=[/bin/sh, -c, 'exec 3<$PWD/project/data; read line </dev/fd/3/unseen; echo \$line']"
holds 'a failed --pack writes nothing' test ! -e other.tgz

# The programs of --exec become a part of the bundle.
expect 0 -- squall replay project/node.yaml --allow-processes --set "system.options.command=[sleep, '1']" --exec 'cat prepared' \
    --pack tools.tgz

# Images, Compose files, variables and bind mounts.
"$root/scenarios/compose/make-image.sh" project/images box busybox
mkdir project/seed
echo mounted >project/seed/text
echo WORD=interpolated >project/.env
cat >project/compose.yaml <<'END'
services:
  box: {image: box, command: [sh, -c, 'echo ${WORD} $$(cat /seed/text); exit 3'], volumes: [./seed:/seed]}
END
cat >project/shop.yaml <<'END'
squall: 2
name: shop
time: {warmup: 0s, limit: 100ms}
system: {compose: {files: [compose.yaml], imagePath: [./images]}}
checks: [{always: process.runs}]
seeds: 1
END
expect 0 '/project/\.env$' '/project/seed/text$' -- squall replay project/shop.yaml --allow-processes --pack shop.tgz

# Plugins, one of which crashes, and a built-in model.
broken_plugin
expect 0 -- squall replay echo.yaml --seed 3 --pack echo.tgz
unsanitized expect 0 -- squall replay broken.yaml --set load.steady.workload.recordCount=4 --pack broken.tgz
expect 0 -- squall replay lossy.yaml --seed 2 --pack lossy.tgz

# The replaying machine lacks every file, and has one that the run did not find.
rm -r project out mine.so broken.so ./*.yaml
mkdir -p project/data
echo new >project/data/missing
export XDG_CACHE_HOME=$PWD/other-cache
in_container=(env LSAN_OPTIONS=detect_leaks=0 like-docker) # the leak checker needs ptrace
expect_replay 1 "$same" ".digest == \"$digest\"" -- "${in_container[@]}" squall replay node.tgz --allow-processes
expect_replay 1 "$same" -- squall replay results.tgz --allow-processes
expect_replay 1 "$same" -- "${in_container[@]}" squall replay shop.tgz --allow-processes --program-log
shows 'interpolated mounted'
expect 0 '^prepared' -- squall replay tools.tgz --allow-processes --until 50ms --exec 'cat prepared'
expect_replay 1 "$same" '.seed == "0x0000000000000003"' -- squall replay echo.tgz
unsanitized expect_replay 1 '.failure_recurred' -- squall replay broken.tgz
expect_replay 1 "$same" -- squall replay lossy.tgz
expect_replay 0 '.verdict == "stopped"' '.identical' -- squall replay lossy.tgz --until 1s
expect_replay 0 '.stored == null' -- squall replay lossy.tgz --set system.options.synchronous=full
expect 0 'no-lost-acked-write' -- squall trace lossy.tgz
expect 2 @processes-not-allowed -- squall replay node.tgz
expect 2 'mine\.so' -- squall replay echo.tgz --no-plugins

printf 'squall: 2\n' >victim/precious
python3 "$root/tests/process/damage_bundle.py" node.tgz damaged "$PWD/victim" || exit 2
before=$(stat -c '%n %s %a %h %y' victim victim/*)
expect_replay 1 "$same" -- squall replay rebuilt.tar --allow-processes
expect_replay 4 'is({identical: false, cause: "unknown"})' '[.differences[].kind] - ["instruction"] == ["kernel"]' -- \
    squall replay other-kernel.tar --allow-processes
expect 2 @other-architecture riscv64 -- squall replay other-architecture.tar --allow-processes
# The same difference is expected of another engine or release.
differs='.identical == false and .nondeterministic == false and .failure_recurred and .differences[0].kind == "squall"'
expect_replay 1 "$differs" -- squall replay other-release.tar --allow-processes
expect_replay 1 "$differs" -- squall replay other-engine.tar --allow-processes --expect-hash "$digest"
expect 4 @bundle-version -- squall replay other-engine.tar --allow-processes --expect-hash 0123456789abcdef
expect 0 @bundle-version -- squall trace other-engine.tar --allow-processes
expect 4 '!@bundle-version' @unknown-cause -- squall trace other-digest.tar --allow-processes
expect 1 @changed-cpu -- squall replay other-cpu.tar --allow-processes
# A flipped bit may change only the archive's padding, and the run is then the same.
is_refused()
{
    SQUALL_DIAGNOSTICS=$diagnostics squall replay "$1" --allow-processes --format json >"$json"
    case $? in
    1) jq -e "$same" "$json" ;;
    2) has_diagnostic @damaged-bundle || has_diagnostic @invalid-bundle || has_diagnostic @bundle-version ;;
    *) false ;;
    esac
}
for file in damaged/*; do
    kind=$(basename "${file%.*}")
    if [ "$kind" = any ]; then
        holds "$file is refused" is_refused "$file"
    else
        expect 2 "@$kind" $'!\e' -- squall replay "$file" --allow-processes
    fi
done
expect 2 "$(squall --version)" -- squall replay "$(echo damaged/bundle-version.* | cut -d' ' -f1)"
holds 'nothing outside has changed' test "$before" = "$(stat -c '%n %s %a %h %y' victim victim/*)"
holds 'the replays leave nothing behind' test -z "$(find scratch other-cache -mindepth 1 2>/dev/null | tee -a /dev/stderr)"
finish
