/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Only one of a process and its twins computes at a time. The waiting process wakes periodically,
 * because the pool treats a process that uses no CPU time as blocked, and because it must detect a
 * blocked twin. */
#include "sim/worker/fork_run.h"

#include "analysis/run/result_flat.h"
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
static bool wait_for(pid_t pid, const struct fork_job *job, int socket)
{
    const int requests = job->snapshot != NULL ? snapshot_socket(job->snapshot) : -1;
    struct pollfd polls[] = {{socket, POLLIN, 0}, {requests, POLLIN, 0}};
    struct patience patience = {0};
    int64_t looked_ns = real_wall_ns();
    while (polls[0].revents == 0) {
        if (poll(polls, ARRAY_COUNT(polls), WAKE_MS) > 0 && polls[1].revents != 0) {
            snapshot_serve(job->snapshot);
        }
        const int64_t now_ns = real_wall_ns();
        if (now_ns - looked_ns >= PATIENCE_TICK_NS) {
            looked_ns = now_ns;
            if (patience_is_over(&patience, pid, job->cpu_limit_ns)) {
                return false;
            }
        }
    }
    return true;
}

static bool send_bytes(int socket, const struct vec *bytes)
{
    return socket_write(socket, &bytes->count, sizeof(bytes->count)) &&
           socket_write(socket, bytes->items, bytes->count);
}

/* `bytes` changes only if all of them arrive. */
static bool receive_bytes(int socket, struct vec *bytes)
{
    uint32_t size = 0;
    if (!socket_read(socket, &size, sizeof(size))) {
        return false;
    }
    void *data = malloc((size_t)size + 1);
    if (data == NULL) {
        machine_refused("out of memory (%u bytes of a result)", size);
    }
    const bool is_whole = socket_read(socket, data, size);
    if (is_whole) {
        vec_clear(bytes);
    }
    if (is_whole && size > 0) {
        vec_append_all(bytes, data, size);
    }
    free(data);
    return is_whole;
}

[[noreturn]] static void run_twin(const struct fork_job *job, int socket)
{
    struct run_result result;
    struct vec encoded;
    if (job->snapshot != NULL) {
        snapshot_adopt(job->snapshot);
    } else {
        fs_map_after_fork();
    }
    result_init(&result);
    job->go_on(job->context, job->way, &result);
    vec_init(&encoded, 1, UINT32_MAX);
    result_encode(&result, &encoded);
    if (send_bytes(socket, &encoded) && (job->bytes == NULL || send_bytes(socket, job->bytes)) &&
        job->account != NULL) {
        socket_write(socket, job->account, sizeof(*job->account));
    }
    _exit(0);
}

static bool receive(const struct fork_job *job, int socket, struct run_result *result)
{
    struct err err = {0};
    struct vec encoded;
    vec_init(&encoded, 1, UINT32_MAX);
    const bool is_fine =
        receive_bytes(socket, &encoded) &&
        (job->bytes == NULL || receive_bytes(socket, job->bytes)) &&
        (job->account == NULL || socket_read(socket, job->account, sizeof(*job->account))) &&
        result_decode(result, encoded.items, encoded.count, &err);
    vec_release(&encoded);
    return is_fine;
}

bool fork_run(const struct fork_job *job, struct run_result *result)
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
        fork_run_exit_with_parent(parent);
        close(pair[0]);
        run_twin(job, pair[1]);
    }
    close(pair[1]);
    const bool is_answered =
        pid > 0 && wait_for(pid, job, pair[0]) && receive(job, pair[0], result);
    close(pair[0]);
    if (pid > 0) {
        kill(pid, SIGKILL);
        while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
        }
    }
    if (!is_answered && WIFEXITED(status) && WEXITSTATUS(status) == MACHINE_REFUSED) {
        result_set_error(result, result->seed, "refused");
    }
    return is_answered;
}
