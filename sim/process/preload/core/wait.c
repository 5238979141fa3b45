/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * wait4(2) and waitid(2), on the process table in the shared memory. */
#include "sim/process/preload/core/kernel.h"

#include <sys/resource.h>
#include <sys/wait.h>

#define LINUX_OPTIONS (__WNOTHREAD | __WCLONE | __WALL)

struct query {
    idtype_t type;
    int32_t id;
    uint32_t options;
    struct rusage *usage; /* may be NULL */
};

static bool matches(const struct shm_process *child, const struct query *query)
{
    const bool is_clone = child->exit_signal != SIGCHLD;
    return child->state != PROCESS_FREE && child->parent == process_self() &&
           (query->type == P_ALL ||
            query->id == (query->type == P_PID ? child->pid : child->group)) &&
           ((query->options & __WALL) != 0 || is_clone == ((query->options & __WCLONE) != 0));
}

static uint32_t option_for(int event)
{
    switch (event) {
    case CLD_EXITED:
    case CLD_KILLED:
        return WEXITED;
    case CLD_STOPPED:
        return WSTOPPED;
    case CLD_CONTINUED:
        return WCONTINUED;
    default:
        return 0;
    }
}

/* The oldest matching child with an event, or NULL. `has_child`: any child can still have one. */
static struct shm_process *find_event(const struct query *query, bool *has_child)
{
    struct shm_process *found = NULL;
    *has_child = false;
    for (uint32_t index = 0; shm_has_process(shm, index); index++) {
        struct shm_process *child = &shm->process[index];
        if (!matches(child, query)) {
            continue;
        }
        *has_child = *has_child || child->state == PROCESS_LIVE;
        if ((option_for(child->event) & query->options) != 0 &&
            (found == NULL || child->pid < found->pid)) {
            found = child;
        }
    }
    return found;
}

/* Returns 0 or -errno. With WNOHANG and no event, all of `info` is 0. */
static long wait_for(const struct query *query, siginfo_t *info)
{
    bool has_child = false;
    long result = 0;
    struct shm_process *child = find_event(query, &has_child);
    memset(info, 0, sizeof(*info));
    while (child == NULL && has_child && result == 0 && (query->options & WNOHANG) == 0) {
        thread_self()->was_woken = 0;
        result = scheduler_wait(SHM_NEVER, shm->events);
        child = find_event(query, &has_child);
    }
    if (child == NULL) {
        return has_child ? restartable(result) : -ECHILD;
    }
    SHM_ASSERT(child != own_process() && child->pid > 0);
    const int64_t cpu_ns = child->cpu_ns + child->children_cpu_ns;
    info->si_signo = SIGCHLD;
    info->si_code = child->event;
    info->si_pid = child->pid;
    info->si_uid = child->user.users.real;
    info->si_status = child->event_status;
    if (query->usage != NULL) {
        *query->usage =
            (struct rusage){.ru_utime = {cpu_ns / NS_PER_S, cpu_ns % NS_PER_S / NS_PER_US}};
    }
    if ((query->options & WNOWAIT) == 0) {
        child->event = 0;
        if (child->state == PROCESS_ZOMBIE) {
            child->state = PROCESS_FREE;
            own_process()->children_cpu_ns += cpu_ns;
        }
    }
    return 0;
}

static int status_of(const siginfo_t *info)
{
    SHM_ASSERT(option_for(info->si_code) != 0);
    switch (info->si_code) {
    case CLD_EXITED:
        return W_EXITCODE(info->si_status, 0);
    case CLD_STOPPED:
        return W_STOPCODE(info->si_status);
    case CLD_CONTINUED:
        return 0xffff;
    default:
        return info->si_status;
    }
}

long sys_wait4(const long *arg)
{
    const int32_t pid = (int32_t)arg[0];
    struct query query = {P_PID, pid, (uint32_t)arg[2] | WEXITED, POINTER(struct rusage, arg[3])};
    siginfo_t info;
    if (((uint32_t)arg[2] & ~(WNOHANG | WUNTRACED | WCONTINUED | LINUX_OPTIONS)) != 0) {
        return -EINVAL;
    }
    if (pid == INT32_MIN) {
        return -ESRCH;
    }
    if (pid <= 0) {
        query.type = pid == -1 ? P_ALL : P_PGID;
        query.id = pid == 0 ? own_process()->group : -pid;
    }
    const long result = wait_for(&query, &info);
    if (info.si_pid != 0 && arg[1] != 0) {
        *POINTER(int, arg[1]) = status_of(&info);
    }
    return result < 0 ? result : info.si_pid;
}

long sys_waitid(const long *arg)
{
    struct query query = {(idtype_t)arg[0], (int32_t)arg[1], (uint32_t)arg[3],
                          POINTER(struct rusage, arg[4])};
    const uint32_t events = WEXITED | WSTOPPED | WCONTINUED;
    siginfo_t info;
    if ((query.options & ~(events | WNOHANG | WNOWAIT | LINUX_OPTIONS)) != 0 ||
        (query.options & events) == 0 || query.type > P_PGID ||
        (query.type == P_PID && query.id <= 0) || (query.type == P_PGID && query.id < 0)) {
        return -EINVAL;
    }
    if (query.type == P_PGID && query.id == 0) {
        query.id = own_process()->group;
    }
    const long result = wait_for(&query, &info);
    if (result == 0 && arg[2] != 0) {
        *POINTER(siginfo_t, arg[2]) = info;
    }
    return result;
}
