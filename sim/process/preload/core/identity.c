/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Process ids, groups and sessions, and the other attributes of prctl(2). */
#include "sim/process/preload/core/kernel.h"

#include <linux/seccomp.h>
#include <sys/prctl.h>

long sys_getpid(const long *)
{
    return own_process()->pid;
}

int32_t task_parent_pid(const struct shm_process *process)
{
    const uint32_t parent = process->parent;
    SHM_ASSERT(parent == SHM_PROCESSES || shm->process[parent].state == PROCESS_LIVE);
    return parent != SHM_PROCESSES ? shm->process[parent].pid : shm->has_image ? 0 : INIT_PID;
}

long sys_getppid(const long *)
{
    return task_parent_pid(own_process());
}

long sys_gettid(const long *)
{
    return thread_self()->tid;
}

/* ------------------------------------------------------------------------- groups and sessions */

/* Any process of the group, or NULL. */
static const struct shm_process *member_of(int32_t group)
{
    for (uint32_t index = 0; shm_has_process(shm, index); index++) {
        if (shm->process[index].state != PROCESS_FREE && shm->process[index].group == group) {
            return &shm->process[index];
        }
    }
    return NULL;
}

long sys_getpgid(const long *arg)
{
    const uint32_t index = task_find_process(arg[0]);
    return index != SHM_PROCESSES    ? shm->process[index].group
           : (int)arg[0] == INIT_PID ? INIT_PID
                                     : -ESRCH;
}

long sys_getpgrp(const long *)
{
    return own_process()->group;
}

long sys_getsid(const long *arg)
{
    const uint32_t index = task_find_process(arg[0]);
    return index != SHM_PROCESSES    ? shm->process[index].session
           : (int)arg[0] == INIT_PID ? INIT_PID
                                     : -ESRCH;
}

long sys_setpgid(const long *arg)
{
    const uint32_t index = task_find_process(arg[0]);
    if ((int)arg[1] < 0 || ((int)arg[1] == 0 && (int)arg[0] < 0)) {
        return -EINVAL;
    }
    if (index == SHM_PROCESSES ||
        (index != process_self() && shm->process[index].parent != process_self())) {
        return -ESRCH;
    }
    struct shm_process *process = &shm->process[index];
    if (index != process_self() && process->exec_calls != 0 &&
        process->session == own_process()->session) {
        return -EACCES;
    }
    const int32_t group = (int)arg[1] != 0 ? (int)arg[1] : process->pid;
    const struct shm_process *member = group == process->pid ? process : member_of(group);
    if (process->session != own_process()->session || process->session == process->pid ||
        member == NULL || member->session != process->session) {
        return -EPERM;
    }
    process->group = group;
    return 0;
}

long sys_setsid(const long *)
{
    struct shm_process *process = own_process();
    /* A process that squall starts leads a group only so that kill(0, ...) reaches no other. */
    const bool may_lead = process->is_launched != 0 && process->session != process->pid;
    if (member_of(process->pid) != NULL && !may_lead) {
        return -EPERM;
    }
    process->session = process->group = process->pid;
    return process->pid;
}

/* --------------------------------------------------------------------------------------- prctl */

void task_set_name(struct shm_thread *thread, const char *name)
{
    char copy[SHM_TASK_NAME] = "";
    struct shm_process *process = &shm->process[thread->process];
    memcpy(copy, name, strnlen(name, sizeof(copy) - 1));
    memcpy(thread->name, copy, sizeof(copy));
    if (thread->tid == process->pid) {
        memcpy(process->name, copy, sizeof(copy));
    }
}

long sys_prctl(const long *arg)
{
    if (flag_class(FLAGS_PRCTL, arg[0]) != CLASS_SIMULATED) {
        return flag_check(FLAGS_PRCTL, arg[0]);
    }
    switch ((int)arg[0]) {
    case PR_SET_NAME:
        task_set_name(thread_self(), POINTER(const char, arg[1]));
        return 0;
    case PR_GET_NAME:
        memcpy(POINTER(char, arg[1]), thread_self()->name, SHM_TASK_NAME);
        return 0;
    case PR_SET_PDEATHSIG:
        if ((unsigned long)arg[1] > SHM_SIGNAL_MAX) {
            return -EINVAL;
        }
        own_process()->orphan_signal = (int32_t)arg[1];
        return 0;
    case PR_GET_PDEATHSIG:
        *POINTER(int, arg[1]) = own_process()->orphan_signal;
        return 0;
    case PR_GET_TID_ADDRESS:
        *POINTER(uint64_t, arg[1]) = thread_self()->clear_tid;
        return 0;
    case PR_SET_CHILD_SUBREAPER:
        own_process()->is_subreaper = arg[1] != 0;
        return 0;
    case PR_GET_CHILD_SUBREAPER:
        *POINTER(int, arg[1]) = own_process()->is_subreaper;
        return 0;
    case PR_SET_DUMPABLE:
        if ((unsigned long)arg[1] > 1) {
            return -EINVAL;
        }
        own_process()->is_undumpable = arg[1] == 0;
        return 0;
    case PR_GET_DUMPABLE:
        return own_process()->is_undumpable ? 0 : 1;
    case PR_SET_THP_DISABLE:
        own_process()->is_thp_disabled = arg[1] != 0;
        return 0;
    case PR_GET_THP_DISABLE:
        return own_process()->is_thp_disabled ? 1 : 0;
    case PR_SET_TIMERSLACK:
        thread_self()->settings.timer_slack_ns = arg[1] > 0 ? arg[1] : 0;
        return 0;
    case PR_GET_TIMERSLACK:
        return time_slack_ns();
    case PR_GET_SECCOMP:
        return SECCOMP_MODE_FILTER;
    case PR_SET_SPECULATION_CTRL:
        return -ENXIO;
    default:
        return credentials_control(arg);
    }
}
