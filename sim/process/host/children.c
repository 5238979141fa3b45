/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node may be running, so the socket is used with raw system calls, which nothing interposes. */
#include "sim/process/host/children.h"

#include "sim/process/shm/shm_base.h"

#include <errno.h>
#include <signal.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* A request, and with the last two members its response. */
struct wait_call {
    idtype_t type;
    pid_t id;
    int options;
    bool is_found;
    siginfo_t info;
};

static int parent_socket = -1;

static void wait_here(struct wait_call *call)
{
    do {
        call->is_found =
            waitid(call->type, (id_t)call->id, &call->info, WEXITED | call->options) == 0;
    } while (!call->is_found && errno == EINTR);
}

static bool transfer(long number, int socket, struct wait_call *call)
{
    return TEMP_FAILURE_RETRY(syscall(number, socket, call, sizeof(*call))) == sizeof(*call);
}

bool children_wait(idtype_t type, pid_t id, siginfo_t *info, int options)
{
    struct wait_call call = {.type = type, .id = id, .options = options};
    wait_here(&call);
    if (!call.is_found && parent_socket >= 0) {
        const bool is_served =
            transfer(SYS_write, parent_socket, &call) && transfer(SYS_read, parent_socket, &call);
        SHM_ASSERT(is_served);
    }
    *info = call.info;
    return call.is_found;
}

/* The number of a group without processes may belong to another program by now. */
void children_end_group(pid_t group)
{
    siginfo_t info;
    if (group > 0 && children_wait(P_PGID, group, &info, WNOHANG | WNOWAIT)) {
        kill(-group, SIGKILL);
        while (children_wait(P_PGID, group, &info, 0)) {
        }
    }
}

/* CPUCLOCK_VIRT and CPUCLOCK_SCHED of Linux. libc only offers the second, with an extra call. */
enum process_clock { PROCESS_CLOCK_USER = 1, PROCESS_CLOCK_TOTAL = 2 };

static int64_t read_clock(enum process_clock clock, pid_t pid)
{
    struct timespec used = {0, 0};
    syscall(SYS_clock_gettime, (clockid_t)(~(uint32_t)pid << 3 | clock), &used);
    return used.tv_sec * INT64_C(1000000000) + used.tv_nsec;
}

int64_t children_cpu_ns(pid_t pid)
{
    return read_clock(PROCESS_CLOCK_TOTAL, pid);
}

int64_t children_user_ns(pid_t pid)
{
    return read_clock(PROCESS_CLOCK_USER, pid);
}

void children_delegate(int socket)
{
    SHM_ASSERT(parent_socket < 0);
    parent_socket = socket;
}

void children_serve(int socket)
{
    struct wait_call call = {.is_found = false};
    if (transfer(SYS_read, socket, &call)) {
        wait_here(&call);
        transfer(SYS_write, socket, &call);
    }
}
