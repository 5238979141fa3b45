#!/bin/bash
# No command damages a user's file. The first part is generated from the option tables, so it covers new options.
# shellcheck disable=SC2016
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

broken_plugin
mkdir mine
cat >mine/base.yaml <<'END'
time: {warmup: 0s, limit: 1s}
system: {model: sqlite-single, nodes: 1, options: {journal: wal, synchronous: "off"}}
END
cat >mine/store.yaml <<'END'
squall: 2
name: store
extends: base.yaml
load: {web: {rate: 100/s, workload: {recordCount: 200, updateProportion: 90%}}}
faults: [{name: outage, kind: NodeChaos, action: power-loss, at: 500ms, duration: 100ms}]
checks: [{always: {invariant: no-lost-acked-write}}]
seeds: 1
END
cat >mine/measured.yaml <<'END'
squall: 2
name: measured
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 1, cpuTime: measured, options: {protocol: none, command: [sleep, 10]}}
END
cp tiny.yaml mine/other.yaml
cp mine.so mine/plugin.so
printf '{\n  "name": "x",\n  "squall": 1\n}\n' >mine/other.json
iconv -t UTF-16 tiny.yaml >mine/wide.txt
expect 1 -- squall run -q -j1 mine/store.yaml
cp out/store/results.sqlite mine/copy.db
ln -s ../out/store/results.sqlite mine/link.txt
victims='out/store/results.sqlite mine/copy.db mine/link.txt mine/store.yaml mine/other.yaml mine/other.json mine/wide.txt
    mine/plugin.so'
sums()
{
    cksum mine/*
}
intact=$(sums)

# ---------------------------------------------------------------------------------------------- every option
# arguments_of COMMAND: arguments that make it work, from its usage line.
arguments_of()
{
    case $(squall "$1" --help | sed -n '1s/.*OPTION...\] *//p') in
    'OLD NEW') echo out/store out/store ;;
    SCENARIO\|RESULTS) echo mine/store.yaml --seed 1 ;;
    *SCENARIO*) echo mine/store.yaml ;;
    *) echo out/store ;;
    esac
}

# One line per option that takes a path: "COMMAND KIND OPTION".
for command in $(squall --help | sed -n 's/^  \([a-z][a-z-]*\) .*/\1/p'); do
    squall "$command" --help | sed -En "s/^ {2,6}(-., )?(--[a-z-]+)\[?=([^ ]*).*/\2 \3/p" | while read -r option value; do
        case $value in
        'NAME[=FILE]') echo "$command file $option=json=" ;;
        *FILE*) echo "$command file $option=" ;;
        *DIR*) echo "$command directory $option=" ;;
        esac
    done
done >options
for known in 'run file --format' 'trace file --output' 'replay file --record' 'report directory --out'; do
    holds "the option tables have $known" grep -q "^$known" options
done

# Options whose FILE is only read, as "COMMAND OPTION=" separated by '|'.
readers="|$(printf '%s --cpu-recording=|' replay trace history diff pinpoint shrink)import --curl=|import --openapi=|"
while read -r command kind option; do
    # shellcheck disable=SC2046
    set -- squall "$command" $(arguments_of "$command")
    if [ "$kind" = directory ]; then
        "$@" "${option}mine/copy.db" >"$log" 2>&1
        holds "$command $option keeps a file" [ "$(sums)" = "$intact" ]
        continue
    fi
    case $readers in *"|$command $option|"*) continue ;; esac
    if [ "$option" = --save-cpu-recording= ]; then
        has_programs || continue
        set -- squall replay mine/measured.yaml --seed 1 --allow-processes
    fi
    [ "$command" != run ] || set -- "$@" --out scratch -j1
    rm -f written
    "$@" "${option}written" >"$log" 2>&1
    [ -s written ] || bad "$command $option wrote nothing: extend arguments_of, or list it in readers"

    # A second call replaces that file through a link, and the mode stays.
    chmod 640 written
    ln -sf written link
    inode=$(stat -c %i written)
    expect_status=$("$@" "${option}link" >"$log" 2>&1; echo $?)
    holds "$command $option keeps links and modes" [ "$(stat -c %a written) $(readlink link)" = '640 written' ]
    holds "$command $option replaces its own output" [ "$(stat -c %i written)" != "$inode" ]

    # A failed write keeps the old content.
    echo old >written
    (ulimit -f 0 && "$@" "${option}written" 2>&1; echo "status $?") | cat >"$log"
    grep -q '^status 5' "$log" || bad "$command $option: a failed write is not exit 5"
    holds "$command $option keeps the file when a write fails" [ "$(cat written)" = old ]

    echo old >appended
    "$@" "${option}/dev/fd/3" 3>>appended >"$log" 2>&1
    holds "$command $option writes to a descriptor" [ "$? $(head -n 1 appended)" = "$expect_status old" ]
    holds "$command $option appends to it" [ "$(wc -c <appended)" -gt 20 ]

    for victim in $victims; do
        expect 2 "'$victim'" -- env SQUALL_DIAGNOSTICS=refusal.json "$@" "$option$victim"
        grep -Eq '"id":"protected-(file|input)"' refusal.json || bad "$command $option: $victim is refused for another reason"
    done
    case $* in
    *store.yaml*) expect 2 @protected-input -- "$@" "${option}mine/base.yaml" ;;
    esac
    holds "$command $option keeps all files" [ "$(sums)" = "$intact" ]
done <options
holds 'no temporary file is left' [ -z "$(find . -name '*.part*')" ]

# ---------------------------------------------------------------------------------------------- special cases
expect 2 @protected-file "'fresh/results.sqlite'" '!PASS' -- squall run tiny.yaml --out fresh --format json=fresh/results.sqlite
snapshot reserved-name
echo '# my seeds' >mine/regressions.txt
expect 2 @protected-input -- squall run mine/store.yaml --format tap=mine/regressions.txt
ln mine/base.yaml hard.txt
expect 2 @protected-input -- squall trace mine/store.yaml -o hard.txt
expect 0 -- squall shrink -q -j1 mine/store.yaml -o small.yaml
expect 2 @protected-input -- squall shrink -q -j1 small.yaml -o small.yaml
expect 0 'request: update' -- sh -c 'squall trace out/store -o /dev/stdout | cat'
mkfifo pipe
timeout 30 cat pipe >piped &
expect 0 -- squall trace out/store -o pipe
wait $!
holds 'a named pipe stays one, and gets the output' sh -c '[ -p pipe ] && grep -q "request: update" piped'
ln -s later.txt dangling
expect 0 -- squall trace out/store -o dangling
holds 'a dangling link gets its target' sh -c '[ -L dangling ] && [ -s later.txt ]'

expect 0 'File too large' -- sh -c '(ulimit -f 0; squall new ci-gate 2>&1) | cat'
holds 'a failed new leaves no file' [ ! -e ci-gate.yaml ]
expect 0 -- squall new ci-gate
rm out/latest
echo notes >out/latest
expect 0 -- squall run -q -j1 tiny.yaml --seed 1
holds 'a file named out/latest stays' [ "$(cat out/latest)" = notes ]

# A run that hangs inside a plugin still leaves its recording.
expect 1 'error, hang' -- squall replay broken.yaml --seed 1 --set system.options.how=loop \
    --set load.steady.workload.recordCount=4 --record hung.record
holds 'the recording of a hung run is kept' [ -s hung.record ]

echo 'print("a node")' >node.py
scenario program.yaml <<'END'
system: {model: process, nodes: 1, options: {command: [python3, ./node.py]}}
load: {web: {rate: 1/s}}
END
expect 2 @protected-input "'node.py'" -- squall run program.yaml --allow-processes --format json=node.py

finish
