#!/bin/bash
# One sequence of file calls gives the results of Linux under both interposition layers, apart from these differences:
#
#   call        Linux    plugin   program  reason
#   no-parent   ENOENT   succeeds ENOENT   a plugin's missing directories are created on demand
#   host-file   succeeds ENOENT   succeeds a program loads its libraries and scripts from the host
#   proc        succeeds ENOENT   succeeds /proc is simulated only for programs
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

plugin -o calls.so -D_GNU_SOURCE -DPLUGIN "$root/tests/plugins/file_calls.c"
${CC:-cc} -std=c23 -D_GNU_SOURCE -o calls "$root/tests/plugins/file_calls.c" || exit 2

# run_calls SYSTEM
run_calls()
{
    scenario calls.yaml <<END
time: {warmup: 0s, limit: 1s}
system: $1
load: {steady: {rate: 1/s}}
seeds: 1
END
    squall run calls.yaml --allow-processes --restart -j1 >output 2>&1
    result=$?
    tr -s ' \n' ' ' <output # the message may be wrapped
    return "$result"
}

mkdir native
natively expect 0 '^34 calls, differences:\.$' -- env -C native ../calls
expect 1 '34 calls, differences: no-parent=0 host-file=-2 proc=-2\.' -- \
    run_calls '{model: ./calls.so, nodes: 1}'
expect 1 '34 calls, differences:\.' -- \
    run_calls '{model: process, nodes: 1, options: {protocol: none, command: [./calls]}}'
finish
