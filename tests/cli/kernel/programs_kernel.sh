#!/bin/bash
# Signals, processes, time and the system call table of `model: process`.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

${CC:-cc} -D_GNU_SOURCE -o kernel "$root/tests/process/kernel.c" -pthread || exit 2
cat >kernel.yaml <<'END'
squall: 2
name: kernel
time: {warmup: 0s, limit: 3s}
system: {model: process, nodes: 1, options: {command: [./kernel, stay], protocol: none, cpus: 2}}
load: {app: {rate: 1/s}}
accept: [untested-load]  # the load only keeps the run going
checks: [{always: process.runs}]
seeds: 1..3
END
expect 0 'as on Linux' -- ./kernel
expect 0 'n1 +as on Linux' -- squall replay kernel.yaml --allow-processes --seed 1 --log node=n1
expect 0 '!NONDETERMINISM' -- squall run kernel.yaml --allow-processes -j1 --recheck 100% --out here

# The same run from another directory, with another stack limit.
mkdir a-much-longer-name-of-a-directory
cp kernel kernel.yaml a-much-longer-name-of-a-directory
digest=$(squall replay kernel.yaml --allow-processes --seed 1 | grep -Eo 'digest [0-9a-f]{16}')
expect 0 "${digest:-no digest}" -- \
    sh -c 'cd a-much-longer* && ulimit -s 4096 && squall replay kernel.yaml --allow-processes --seed 1'

# program STATEMENTS [OPTION...]: runs a C program that sleeps afterwards.
program()
{
    printf '#include <unistd.h>\nint main(void) { %s; for (;;) pause(); }\n' "$1" >small.c
    shift
    ${CC:-cc} -o small small.c || exit 2
    squall run kernel.yaml --allow-processes -j1 --seeds 1 --restart --set 'system.options.command=[./small]' "$@"
}
expect 0 'refused-call: syscall_999' -- program 'if (syscall(999) != -1) return 1'
# Setup makes two calls, and the run repeats one of them. Only the other has a longer message.
expect_outcome 0 '[claims("unmet").observed | length] | length == 2 and .[0] != .[1]' -- \
    program 'syscall(999); if (access("done", F_OK) != 0) return syscall(998) + 1 + symlink(".", "done")' \
    --set 'system.options.setup=[./small]'
expect 0 -- program 'if (getuid() != 65534 || setuid(0) == 0) return 1'
expect 1 'process.runs.* 11 \(SIGSEGV\)' -- program '*(volatile int *)8 = 1'
expect 0 '!refused-call' -- squall run kernel.yaml --allow-processes -j1 --seeds 1 \
    --set 'system.options.command=[sh, -ec, "mkdir d; touch d/f; cp -a d e; install -m 600 d/f g; sleep 9"]'
expect 1 'process.runs' -- program 'for (;;) continue'

cat >numbers.c <<'END'
#include "sim/process/shm/syscall_table.h"
int main(void)
{
    int rows[SYSCALL_COUNT] = {0};
#define SYSCALL(name, class, note) rows[SYS_##name]++;
#include "sim/process/shm/syscalls.def"
    for (int number = 0; number < SYSCALL_COUNT; number++) {
        if (rows[number] != (number <= 336 || number >= 424)) return 1; /* x86-64 skips the others */
    }
    return 0;
}
END
if is_x86 numbers.c; then
    ${CC:-cc} -I"$root" -o numbers numbers.c || exit 2
    holds 'every system call has exactly one row' ./numbers
fi

# A call that succeeds and does nothing can break a program, so the reference must explain each one.
cat >ignored.c <<'END'
#include <stdio.h>
#include <string.h>
static int failures;
static void check(const char *name, const char *class, const char *note)
{
    if (strcmp(class, "IGNORED") == 0 && strchr(note, ' ') == NULL) failures += puts(name) >= 0;
}
int main(void)
{
#define IGNORED(name, note) check(#name, "IGNORED", note);
#define FLAG(set, constant, class, note) check(#constant, #class, note);
#include "sim/process/shm/syscalls.def"
    return failures;
}
END
${CC:-cc} -I"$root" -o ignored ignored.c || exit 2
holds 'every ignored call and flag has a note with the reason' ./ignored

finish
