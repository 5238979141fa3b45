#!/bin/bash
# Stored runs and the cache of `setup` notice each change of the host's files that a program can see.
# Every kind of access meets every kind of change in a directory of its own. Reuse must give the digests of new runs.
# shellcheck source=tests/cli/lib.sh disable=SC2016
. "$(dirname "$0")/../lib.sh"
export XDG_CACHE_HOME=$work/cache

declare -A accesses=(
    [read]='read -r line <$0/current/file; echo $line'
    [status]='stat -L -c "%a %F %s" $0/current/file'
    [link]='readlink $0/current/alias'
    [execute]='test -x $0/current/file; echo $?'
    [enter]='cd -P $0/current && pwd'
    [list]='echo $0/current/*'
    [types]='find $0/current/ -type d'
    [probe]='ls -dL $0/current/absent/below $0/current/absent'
)
declare -A changes=(
    [size]='echo longer >v1/file'
    [mode]='chmod u-x v1/file'
    [outer-link]='ln -sfn v2 release'
    [last-link]='ln -sfn ./file v1/alias'
    [link-to-file]='rm v1/alias && cp v1/file v1/alias'
    [entry-type]='rm v1/other && mkdir v1/other'
    [new-file]=': >v1/absent'
    [new-link]='ln -s absent v1/absent'
    [removal]='rm v1/file'
)

mkdir -p fixture/v1
(cd fixture && umask 022 && echo old >v1/file && chmod 755 v1/file && : >v1/other && ln -s file v1/alias && cp -a v1 v2 &&
    ln -s v1 release && ln -s release current)
# cell NAME OUTPUT SCRIPT END: adds a configuration to the sweep.
cell()
{
    cp -a fixture "$1"
    names+="$1, "
    values+="[sh, -c, 'exec >$2 2>&1; $3; $4', $PWD/$1], "
}
# write FILE OPTION
write()
{
    scenario "$1" <<END
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, 'cat seen; read -r _'], expectedExit: {status: 1}}}
accept: [untested-service]
sweep: {labels.case: [$names], system.options.$2: [$values]}
zip: {case: [labels.case, system.options.$2]}
seeds: 1
END
    names='' values=''
}
names='' values=''
for change in "${!changes[@]}"; do
    for access in "${!accesses[@]}"; do
        cell "$access.$change" '&1' "${accesses[$access]}" 'exit 1'
    done
done
write command.yaml command
setup_changes=(mode outer-link entry-type)
for change in "${setup_changes[@]}"; do
    cell "setup.$change" seen "$(printf '(%s); ' "${accesses[@]}") :" :
done
write setup.yaml setup

# digests NAME [OPTION...]: writes a line "ACCESS.CHANGE DIGEST" for each configuration.
digests()
{
    local name=$1 file
    shift
    for file in command setup; do
        expect 0 -- squall run -q --jobs 1 --recheck 0 --allow-processes $file.yaml "$@"
        sqlite3 -batch -init /dev/null out/$file/results.sqlite 'SELECT label, trace_hash FROM run JOIN cell USING(cell_id)'
    done >"$name.rows"
    sed -E 's/^[^|]*case=([a-z.-]+).*\|/\1 /' "$name.rows" | sort >"$name"
}
digests before
for directory in *.*/; do
    (cd "$directory" && eval "${changes[$(basename "${directory#*.}")]}")
done
digests reused
rm -r cache
digests fresh --restart
holds 'reuse gives the digests of new runs' diff reused fresh
comm -13 before fresh | cut -d' ' -f1 >changed
for name in "${!accesses[@]}"; do
    holds "the access $name sees a change" grep -q "^$name\." changed
done
for name in "${!changes[@]}" "${setup_changes[@]/#/setup.}"; do
    holds "an access sees the change $name" grep -Eq "(^|\.)$name$" changed
done

# Times and the group's write permission are invisible, so they cause no rerun.
touch ./*.mode/v1/file ./*.mode/v1
chmod g+w ./*.mode/v1/file
expect 0 '!@changed-input' -- squall run -q --jobs 1 --recheck 0 --allow-processes command.yaml
simulated 0 out/command

# The dynamic linker searches before squall's library starts.
mkdir first second
echo 'int answer(void) { return ANSWER; }' >library.c
echo 'int answer(void); int main(void) { return answer(); }' >main.c
${CC:-cc} -shared -fPIC -DANSWER=0 -o second/libanswer.so library.c &&
    ${CC:-cc} -o main main.c -Lsecond -lanswer "-Wl,-rpath,$PWD/first:$PWD/second" || exit 2
scenario linker.yaml <<END
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, options: {protocol: none, command: [sh, -c, '$PWD/main && exec sleep 9']}}
seeds: 1
END
expect 0 -- squall run -q --allow-processes linker.yaml
${CC:-cc} -shared -fPIC -DANSWER=1 -o first/libanswer.so library.c
expect 1 @changed-input -- squall run -q --allow-processes linker.yaml
finish
