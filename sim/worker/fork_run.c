/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Only one of a process and its twins computes at a time. The waiting process wakes periodically,
 * because the pool treats a process that uses no CPU time as blocked, and because it must detect a
 * blocked twin. */
#include "sim/worker/fork_run.h"

#include "analysis/result_flat.h"
#include "sim/base/base.h"
#include "sim/host/fs/fs.h"
#include "sim/worker/machine.h"
#include "sim/worker/patience.h"
#include "sim/worker/socket.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define WAKE_MS 200

void fork_run_exit_with_parent(pid_t parent)
{
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (getppid() != parent) { /* the parent has already exited */
        _exit(0);
    }
}

/* Waits until the process has sent something, or has ended. False: it is blocked. */
static bool wait_for(pid_t pid, int socket, int64_t cpu_limit_ns)
{
    struct pollfd poll_for = {socket, POLLIN, 0};
    struct patience patience = {0};
    int64_t looked_ns = real_wall_ns();
    while (poll(&poll_for, 1, WAKE_MS) <= 0) {
        const int64_t now_ns = real_wall_ns();
        if (now_ns - looked_ns >= PATIENCE_TICK_NS) {
            looked_ns = now_ns;
            if (patience_is_over(&patience, pid, cpu_limit_ns)) {
                return false;
            }
        }
    }
    return true;
}

static _Noreturn void answer(int socket, const struct run_result *result)
{
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    result_encode(result, &bytes);
    if (socket_write(socket, &bytes.count, sizeof(bytes.count))) {
        socket_write(socket, bytes.items, bytes.count);
    }
    _exit(0);
}

static bool receive(int socket, struct run_result *result)
{
    struct err err = {0};
    uint32_t size = 0;
    if (!socket_read(socket, &size, sizeof(size))) {
        return false;
    }
    void *bytes = malloc(size);
    if (bytes == NULL) {
        machine_refused("out of memory (%u bytes of a result)", size);
    }
    const bool is_fine =
        socket_read(socket, bytes, size) && result_decode(result, bytes, size, &err);
    free(bytes);
    return is_fine;
}

bool fork_run(fork_run_fn *go_on, void *context, uint32_t way, int64_t cpu_limit_ns,
              struct run_result *result)
{
    int pair[2];
    int status = 0;
    const pid_t parent = getpid();
    fflush(stdout);
    fflush(stderr);
    if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) != 0) {
        return false;
    }
    const pid_t pid = fork();
    if (pid == 0) {
        struct run_result own;
        fork_run_exit_with_parent(parent);
        close(pair[0]);
        fs_map_after_fork();
        result_init(&own);
        go_on(context, way, &own);
        answer(pair[1], &own);
    }
    close(pair[1]);
    const bool is_answered =
        pid > 0 && wait_for(pid, pair[0], cpu_limit_ns) && receive(pair[0], result);
    close(pair[0]);
    if (pid > 0) {
        kill(pid, SIGKILL);
        while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
        }
    }
    if (!is_answered && WIFEXITED(status) && WEXITSTATUS(status) == MACHINE_REFUSED) {
        result->verdict = VERDICT_ERROR;
    }
    return is_answered;
}
