#!/bin/bash
# Programs that break the bookkeeping of `model: process` must not trigger squall's assertions.
# shellcheck source=tests/cli/lib.sh
. "$(dirname "$0")/../lib.sh"

cat >unruly.c <<'END'
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>
int main(int count, char **words)
{
    const int file = socket(AF_INET, SOCK_STREAM, 0);
    if (strcmp(words[count - 1], "raw-fork") == 0) { /* both close a socket that has one reference */
        if (_Fork() == 0) {
            close(file);
            _exit(0);
        }
        wait(NULL);
        close(file);
    } else { /* the console is closed before the node has read its first message */
        close(0);
        close(1);
        usleep(500000);
    }
    fputs("survived\n", stderr);
    return 0;
}
END
${CC:-cc} -D_GNU_SOURCE -o unruly unruly.c || exit 2

for how in raw-fork close-console; do
    scenario unruly.yaml <<END
time: {warmup: 0s, limit: 1s}
system: {model: process, nodes: 2, options: {protocol: maelstrom, command: [./unruly, $how]}}
load: {steady: {rate: 50/s}}
seeds: 1
END
    expect_outcome 1 'signatures[] | startswith("process.runs exited with status 0")' \
        'any(.findings[].message; endswith("survived"))' -- \
        squall run unruly.yaml --allow-processes --restart -j1
done
finish
