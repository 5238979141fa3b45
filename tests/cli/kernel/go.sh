#!/bin/bash
# Go programs as nodes: tests/process/runtime.go, built with each installed Go.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >runtime.yaml <<'END'
squall: 2
name: runtime
time: {warmup: 0s, limit: 1s}
system:
  model: process
  nodes: 2
  options: {command: [./runtime], arguments: {n2: serve}, environment: {PEER: n2}, protocol: none}
load: {all: {rate: 1/s}}
accept: [untested-load]
checks: [{always: {invariant: process.runs}}]
END

# output ARGUMENT...: the program's output and the digest.
output()
{
    squall replay runtime.yaml --allow-processes --log=all --no-syscalls "$@"
}

differs()
{
    [ "$(grep -o "ok $1 .*" first)" != "$(grep -o "ok $1 .*" other)" ]
}

# try GO CGO_ENABLED: without cgo, the program is static.
try()
{
    holds "$1 builds the program" env CGO_ENABLED="$2" "$1" build -o runtime "$root/tests/process/runtime.go"
    expect 0 'ok clock 2026-01-01T00:00' 'ok garbage' 'ok nil .*nil pointer dereference' 'ok signal user defined signal 1' \
        'ok loop' 'ok exec child of runtime' \
        'ok files entry 64000000 ' 'ok network hello from 10\.0\.0\.2:7000' -- output --seed 1
    cp "$log" first
    output --seed 1 >again 2>&1
    holds "$1: a seed gives the same output and digest again" diff first again
    output --seed 2 >other 2>&1
    for name in map entropy select; do
        holds "$1: the case $name depends on the seed" differs $name
    done
}

{ echo "$PATH" | tr : '\n'; printf '%s\n' /usr/lib/go-*/bin /usr/local/go/bin; } | while read -r directory; do
    [ ! -x "$directory/go" ] || readlink -f "$directory/go"
done | sort -u >compilers
if [ ! -s compilers ]; then
    skip "$topic" 'Go is not installed'
    finish
    exit
fi
while read -r go <&3; do
    try "$go" 0
    [ "$("$go" env CGO_ENABLED)" = 0 ] || try "$go" 1
done 3<compilers
finish
