/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Process ids, groups, sessions and credentials. A process has one user id and one group id, which
 * do not depend on the host's user. It is unprivileged, so it cannot change them. */
#include "sim/process/preload/core/kernel.h"

#include <linux/capability.h>
#include <sys/prctl.h>

long sys_getpid(const long *arg)
{
    (void)arg;
    return own_process()->pid;
}

long sys_getppid(const long *arg)
{
    const uint32_t parent = own_process()->parent;
    (void)arg;
    SHM_ASSERT(parent == SHM_PROCESSES || shm->process[parent].state == PROCESS_LIVE);
    return parent == SHM_PROCESSES ? INIT_PID : shm->process[parent].pid;
}

long sys_gettid(const long *arg)
{
    (void)arg;
    return thread_self()->tid;
}

/* ------------------------------------------------------------------------- groups and sessions */

/* Any process of the group, or NULL. */
static const struct shm_process *member_of(int32_t group)
{
    for (uint32_t index = 0; index < SHM_PROCESSES; index++) {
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

long sys_getpgrp(const long *arg)
{
    (void)arg;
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
    if (index != process_self() && process->has_executed != 0 &&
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

long sys_setsid(const long *arg)
{
    struct shm_process *process = own_process();
    (void)arg;
    /* A process that squall starts leads a group only so that kill(0, ...) reaches no other. */
    const bool may_lead = process->is_launched != 0 && process->session != process->pid;
    if (member_of(process->pid) != NULL && !may_lead) {
        return -EPERM;
    }
    process->session = process->group = process->pid;
    return process->pid;
}

/* --------------------------------------------------------------------------------- credentials */

static long get_three_ids(const long *arg, uint32_t id)
{
    for (int i = 0; i < 3; i++) {
        *POINTER(uint32_t, arg[i]) = id;
    }
    return 0;
}

/* Checks the arguments of setuid(2), setreuid(2), setresuid(2) or their versions for groups. */
static long set_ids(const long *arg, int count, uint32_t own)
{
    SHM_ASSERT(own != UINT32_MAX);
    for (int i = 0; i < count; i++) {
        if ((int)arg[i] != -1 && (uint32_t)arg[i] != own) {
            return -EPERM;
        }
    }
    return count == 1 && (int)arg[0] == -1 ? -EINVAL : 0;
}

long sys_getuid(const long *arg)
{
    (void)arg;
    return credentials_self().user;
}

long sys_getresuid(const long *arg)
{
    return get_three_ids(arg, credentials_self().user);
}

long sys_setuid(const long *arg)
{
    return set_ids(arg, 1, credentials_self().user);
}

long sys_setreuid(const long *arg)
{
    return set_ids(arg, 2, credentials_self().user);
}

long sys_setresuid(const long *arg)
{
    return set_ids(arg, 3, credentials_self().user);
}

long sys_getgid(const long *arg)
{
    (void)arg;
    return credentials_self().group;
}

long sys_getresgid(const long *arg)
{
    return get_three_ids(arg, credentials_self().group);
}

long sys_setgid(const long *arg)
{
    return set_ids(arg, 1, credentials_self().group);
}

long sys_setregid(const long *arg)
{
    return set_ids(arg, 2, credentials_self().group);
}

long sys_setresgid(const long *arg)
{
    return set_ids(arg, 3, credentials_self().group);
}

long sys_getgroups(const long *arg)
{
    return (int)arg[0] < 0 ? -EINVAL : 0;
}

long sys_unprivileged(const long *arg)
{
    (void)arg;
    return -EPERM;
}

/* The number of data blocks for the version in the header of capget(2), or -errno. */
static long capability_blocks(struct __user_cap_header_struct *header)
{
    if (header->version == _LINUX_CAPABILITY_VERSION_1) {
        return 1;
    }
    if (header->version == _LINUX_CAPABILITY_VERSION_2 ||
        header->version == _LINUX_CAPABILITY_VERSION_3) {
        return 2;
    }
    header->version = _LINUX_CAPABILITY_VERSION_3;
    return -EINVAL;
}

long sys_capget(const long *arg)
{
    const long blocks = capability_blocks(POINTER(struct __user_cap_header_struct, arg[0]));
    if (arg[1] != 0 && blocks > 0) {
        memset(POINTER(void, arg[1]), 0, (size_t)blocks * sizeof(struct __user_cap_data_struct));
    }
    return arg[1] == 0 || blocks > 0 ? 0 : blocks;
}

long sys_capset(const long *arg)
{
    const long blocks = capability_blocks(POINTER(struct __user_cap_header_struct, arg[0]));
    const struct __user_cap_data_struct *data = POINTER(struct __user_cap_data_struct, arg[1]);
    for (long i = 0; i < blocks; i++) {
        if ((data[i].effective | data[i].permitted | data[i].inheritable) != 0) {
            return -EPERM;
        }
    }
    return blocks > 0 ? 0 : blocks;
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

static long control_ambient_set(const long *arg)
{
    if (arg[1] == PR_CAP_AMBIENT_CLEAR_ALL) {
        return arg[2] == 0 ? 0 : -EINVAL;
    }
    if (arg[1] < PR_CAP_AMBIENT_IS_SET || arg[1] > PR_CAP_AMBIENT_LOWER ||
        (unsigned long)arg[2] > CAP_CHECKPOINT_RESTORE) {
        return -EINVAL;
    }
    return arg[1] == PR_CAP_AMBIENT_RAISE ? -EPERM : 0;
}

long sys_prctl(const long *arg)
{
    const enum call_class class = flag_class(FLAGS_PRCTL, arg[0]);
    if (class != CLASS_SIMULATED) {
        return class == CLASS_PASSED ? REAL(SYS_prctl, arg[0], arg[1], arg[2], arg[3], arg[4])
                                     : flag_check(FLAGS_PRCTL, arg[0]);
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
    case PR_CAPBSET_READ:
        return (unsigned long)arg[1] <= CAP_CHECKPOINT_RESTORE ? 1 : -EINVAL;
    case PR_CAP_AMBIENT:
        return control_ambient_set(arg);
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
    case PR_SET_SPECULATION_CTRL:
        return -ENXIO;
    default:
        return -EPERM;
    }
}
