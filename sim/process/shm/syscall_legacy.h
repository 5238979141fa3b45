/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * arm64 lacks the system calls that newer ones have replaced, such as open(2), and those for x86
 * hardware. There, their rows of syscalls.def get numbers from a gap in Linux's table. */
#ifndef SQUALL_PROCESS_SYSCALL_LEGACY_H
#define SQUALL_PROCESS_SYSCALL_LEGACY_H

#include <sys/syscall.h>

#ifdef __NR_open
#define SYSCALL_GAP_END 0
#else
#define SYSCALL_GAP_END 403
enum {
    SYS__sysctl = 340,
    SYS_access,
    SYS_afs_syscall,
    SYS_alarm,
    SYS_arch_prctl,
    SYS_chmod,
    SYS_chown,
    SYS_creat,
    SYS_create_module,
    SYS_dup2,
    SYS_epoll_create,
    SYS_epoll_ctl_old,
    SYS_epoll_wait,
    SYS_epoll_wait_old,
    SYS_eventfd,
    SYS_fork,
    SYS_futimesat,
    SYS_get_kernel_syms,
    SYS_get_thread_area,
    SYS_getdents,
    SYS_getpgrp,
    SYS_getpmsg,
    SYS_inotify_init,
    SYS_ioperm,
    SYS_iopl,
    SYS_lchown,
    SYS_link,
    SYS_lstat,
    SYS_mkdir,
    SYS_mknod,
    SYS_modify_ldt,
    SYS_open,
    SYS_pause,
    SYS_pipe,
    SYS_poll,
    SYS_putpmsg,
    SYS_query_module,
    SYS_readlink,
    SYS_rename,
    SYS_rmdir,
    SYS_security,
    SYS_select,
    SYS_set_thread_area,
    SYS_signalfd,
    SYS_stat,
    SYS_symlink,
    SYS_sysfs,
    SYS_time,
    SYS_tuxcall,
    SYS_unlink,
    SYS_uselib,
    SYS_ustat,
    SYS_utime,
    SYS_utimes,
    SYS_vfork,
    SYS_vserver,
};
#endif
#define SYSCALL_GAP_START 295

/* True if the number is in that gap, so that a program cannot make the call. */
static inline bool syscall_is_absent(long number)
{
    return number >= SYSCALL_GAP_START && number < SYSCALL_GAP_END;
}

#endif
