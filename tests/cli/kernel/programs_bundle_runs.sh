#!/bin/bash
# Other runs from a bundle: the commands that search, files that the bundle lacks, private files, and bundles of release 0.4.0.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

umask 022
mkdir -p scratch project/{listed,unlisted}
export TMPDIR=$PWD/scratch
for file in read examined untouched listed/entry unlisted/{read,entry}; do echo "secret-${file##*/}" >"project/$file"; done
chmod 600 project/examined
chmod 6755 project/read
cat >project/node.yaml <<END
squall: 2
name: node
time: {warmup: 0s, limit: 100ms}
system:
  model: process
  nodes: 1
  options:
    command: [/bin/sh, -c, 'cd $PWD/project; eval "\$STEP"; test -s examined && read a <read <unlisted/read; echo listed/*; exit 3']
    environment: {STEP: ':'}
    protocol: none
load: {app: {rate: 1/s}}
checks: [{always: process.runs}]
END
step=system.options.environment.STEP

# A status call is no read, and private contents make a private bundle.
expect 0 -- squall replay project/node.yaml --allow-processes --seed 77777 --pack node.tgz
expect 0 "^listed$PWD/project/examined$" -- tar -tf node.tgz
holds 'unread contents are not packed' sh -c '! gzip -dc node.tgz | grep -aq secret-e'
expect 0 -- squall replay project/node.yaml --allow-processes --set "$step=read a <examined" --pack private.tgz
holds 'the private file is named among the files, and again as private' test "$(grep -c '/project/examined$' "$log")" = 2
expect 0 '^644 node' '^600 private' -- stat -c '%a %n' node.tgz private.tgz
rm -r project
expect 1 'bits seen$' -- squall replay node.tgz --allow-processes --program-log --set "$step=test -u read -a -g read && echo bits \${0+seen}"
# The files are unpacked while the shell waits for its input.
unpacked_modes()
{
    for _ in $(seq 600); do
        grep -q 'shell.is.up' shell.txt && break
        sleep 0.1
    done
    find scratch -path '*/project/read' -printf '%m\n' >modes
}
: >shell.txt
{ echo 'echo "shell" is up'; unpacked_modes; } | squall replay node.tgz --allow-processes --set "$step=sleep 9" --shell >>shell.txt 2>&1
holds 'no unpacked file has a set-ID bit' test "$(sort -u modes)" = 755

# Results, printed commands and shrunk scenarios outlive the unpacked files.
expect 2 @processes-not-allowed -- squall run node.tgz
expect_outcome 1 -- squall run node.tgz --allow-processes --quick --jobs 2
stored out/node "SELECT count(*) FROM run WHERE seed='$(printf 0x%016x 77777)' AND verdict='fail'"
expect_replay 1 .identical -- typed "$(grep -om 1 'squall replay node.tgz.*' "$log")"
expect_replay 1 '.identical and .failure_recurred' -- squall replay out/node --allow-processes
expect 0 -- squall report out/node
expect 0 -- squall shrink out/node --allow-processes --max-runs 10 -o small.yaml
expect 1 -- typed "$(grep '^squall replay' "$log")"
expect 1 -- squall run small --allow-processes
expect_replay 1 .identical -- squall replay out/node-shrunk --allow-processes
expect 0 -- squall pinpoint node.tgz --allow-processes --continuations 2
expect 0 77777 -- squall doctor node.tgz --allow-processes
# Equal scenarios with other files share no runs.
expect 3 -- squall run node.tgz --allow-processes --seed 1 --set "$step=read a <examined" --out other
expect 1 -- squall run private.tgz --allow-processes --seed 1 --out other
expect 2 @conflicting-options -- squall run lossy.yaml node.tgz --allow-processes
expect 2 @conflicting-options -- squall replay out/node --allow-processes --pack again.tgz
expect 2 @not-text -- squall check node.tgz
expect 2 @wrong-file-kind -- squall report node.tgz
expect 2 @wrong-file-kind -- squall diff out/node lossy.yaml --allow-processes

# Each step needs a file that the bundle lacks.
for case in 'examined:read a <examined' 'listed/entry:read a <listed/entry' 'untouched:test -e untouched' \
    'unlisted:echo unlisted/*'; do
    expect_replay 3 '.verdict == "unknown" and .reason == "incomplete-bundle"' -- \
        squall replay node.tgz --allow-processes --set "$step=${case#*:}"
    shows "/project/${case%%:*}/?'"
done
expect_replay 3 '.reason == "incomplete-bundle"' -- squall replay node.tgz --allow-processes --set time.cpuLimit=1s \
    --set 'system.options.forbiddenLog={bad: FATAL}' --set "$step=read a <untouched || echo FATAL; while :; do :; done"
expect 1 -- squall replay node.tgz --allow-processes --set "$step=test -s listed/entry && test ! -e never-there -a ! -e unlisted/no"
lacking=(node.tgz --allow-processes --set "$step=read a <examined")
expect_outcome 3 '.claims[.answer.claim] | is({topic: "incomplete-bundle"}) and (.observed | contains("/project/examined"))' \
    'none(.claims[] | select(.status == 1 or .status == 99))' -- \
    squall run "${lacking[@]}" --seed 1..2 --set 'thresholds={success: ["rate > 99%"]}' --out lacking
for command in shrink pinpoint doctor; do
    expect 3 @incomplete-bundle /project/examined -- squall "$command" "${lacking[@]}"
done
expect 3 @incomplete-bundle '/project/.*untouched' -- squall run node.tgz --allow-processes --set 'system.options.setup=[./untouched]'
mv node.tgz moved.tgz
expect 2 @unreadable-file 'node\.tgz' -- squall replay out/node --allow-processes
holds 'the commands leave nothing behind' test -z "$(find scratch -mindepth 1)"

# The released bundles have a built-in model, and a tiny program that fails after it has read a file of the host or of its image.
# With their own release and engine, another digest would give the status 4.
for bundle in "$root"/tests/released/*/*.tgz; do
    [[ $bundle == */model.tgz ]] || is_x86 "$bundle" || continue
    expect_replay 1 '.failure_recurred and .nondeterministic == false' -- squall replay "$bundle" --allow-processes
done
# A released recording of CPU time is followed in its bundle. As a file, it is read whole, even if it no longer applies.
for recording in "$root"/tests/released/*/*.cpu; do
    is_x86 "$recording" || continue
    expect_replay 1 '.cpu_recording == "followed"' -- squall replay "${recording%.cpu}.tgz" --allow-processes
    expect 1 @outdated-recording -- squall replay "${recording%.cpu}.tgz" --allow-processes --cpu-recording "$recording"
done
finish
