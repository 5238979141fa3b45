/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a command in a child process for --bisect, because both the option parser and crashing code
 * under test end the process themselves. */
#include "sim/cli/replay/bisect.h"

#include "sim/cli/cli.h"

#include <errno.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define CANNOT_JUDGE 125

bool bisect_is_asked(char **argv)
{
    bool is_asked = false;
    for (; *argv != NULL && strcmp(*argv, "--") != 0; argv++) {
        is_asked = is_asked || strcmp(*argv, "--bisect") == 0;
    }
    return is_asked;
}

int bisect_run(int argc, char **argv, int (*command)(int argc, char **argv))
{
    fflush(stdout);
    const pid_t pid = fork();
    if (pid == 0) {
        int count = 0;
        for (int i = 0; i < argc; i++) {
            argv[count] = argv[i];
            count += strcmp(argv[i], "--bisect") != 0 ? 1 : 0;
        }
        argv[count] = NULL;
        const int status = command(count, argv);
        _exit(fflush(stdout) == 0 ? status : EXIT_INTERNAL);
    }
    int ended = 0;
    pid_t waited;
    do {
        waited = pid > 0 ? waitpid(pid, &ended, 0) : -1;
    } while (waited < 0 && pid > 0 && errno == EINTR);
    const int status = waited > 0 && WIFEXITED(ended) ? WEXITSTATUS(ended) : EXIT_INTERNAL;
    const bool is_judged =
        status == EXIT_HELD || status == EXIT_CHECK_FAILED || status == EXIT_INTERRUPTED;
    return is_judged ? status : CANNOT_JUDGE;
}
