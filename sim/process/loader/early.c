/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The system calls of the dynamic linker, before the library has started. It may read and map
 * files of the host. If it needs anything else, such as a library on the node's disk or an error
 * message, the program starts again as a hosted program. Nothing has had an effect by then. */
#include "sim/process/loader/loader.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/uio.h>
#include <ucontext.h>

#define STACK_BYTES 65536

static long restart_hosted(void)
{
    RESIDENT->handoff.is_hosted = true;
    handoff_write(&RESIDENT->handoff, initial.variable);
    REAL(SYS_execve, ARG(initial.loader), ARG(initial.words), ARG(initial.variables));
    loader_fail(START_NO_MEMORY);
}

/* The library reports it as an input. */
static void keep_path(const char *path)
{
    for (uint32_t at = RESIDENT->paths_size; at < RESIDENT_PATHS; at++, path++) {
        RESIDENT->paths[at] = *path;
        if (*path == '\0') {
            RESIDENT->paths_size = at + 1;
            return;
        }
    }
}

static long look_up(long number, const struct syscall_args *args, const char *path)
{
    if (path[0] != '/' && path[0] != '\0' && !RESIDENT->handoff.is_exec) {
        return -ENOENT; /* an empty entry of a search path is common, and means "." */
    }
    const bool is_simulated = (path[0] != '/' && path[0] != '\0') ||
                              text_begins(path, "/squall-node/") || text_begins(path, "/proc/") ||
                              text_begins(path, "/sys/") || text_begins(path, "/dev/");
    const long result = is_simulated ? restart_hosted() : real_syscall(number, args);
    if (path[0] == '/' && (result < 0 || text_begins(path, "/etc/ld.so."))) {
        keep_path(path);
    }
    return result;
}

/* The dynamic linker expands $ORIGIN with /proc/self/exe. */
static long read_link(const char *path, char *target, long size)
{
    char link[32] = "/proc/self/fd/";
    if (!text_begins(path, "/proc/self/exe")) {
        return restart_hosted();
    }
    resident_write_number(link + sizeof("/proc/self/fd"), RESIDENT->handoff.program);
    const long length = REAL(SYS_readlink, ARG(link), ARG(target), size);
    return length > 0 && text_begins(target, "/memfd:") ? restart_hosted() : length;
}

static long checked(long result)
{
    if (RESIDENT->space.refused_bytes != 0) {
        loader_fail(START_NO_MEMORY);
    }
    return result;
}

static long map(const long *arg)
{
    struct space *space = &RESIDENT->space;
    const bool is_own = space_is_linker_cache(arg);
    const long place = arg[0] == LIBRARY_ADDRESS ? MAP_FIXED : 0;
    const long result =
        space_map(space, is_own ? SPACE_OWN : SPACE_PROGRAM,
                  (const long[]){arg[0], arg[1], arg[2], arg[3] | place, arg[4], arg[5]});
    if (result == -EPERM && (arg[2] & PROT_EXEC) != 0) {
        loader_fail(START_NO_EXECUTE);
    }
    return checked(result);
}

static long number_file(long error, long status)
{
    if (error == 0) {
        resident_number_file(POINTER(struct stat, status));
    }
    return error;
}

/* libc derives the default size of a thread's stack from it. */
static long get_stack_limit(struct rlimit *limit)
{
    *limit = (struct rlimit){RESIDENT->handoff.stack_limit, RLIM_INFINITY};
    return 0;
}

/* A missing library is a host error if squall has started the program. */
static long write_error(const struct iovec *parts, long count)
{
    if (RESIDENT->handoff.is_exec) {
        restart_hosted();
    }
    for (long i = 0; i < count; i++) {
        loader_explain(parts[i].iov_base, parts[i].iov_len);
    }
    return -EBADF;
}

static long handle(long number, const struct syscall_args *args)
{
    const long *arg = args->arg;
    switch (number) {
    case SYS_read:
    case SYS_pread64:
    case SYS_lseek:
    case SYS_close:
    case SYS_uname:
        return real_syscall(number, args);
    case SYS_mmap:
        return map(arg);
    case SYS_munmap:
        return checked(space_unmap(&RESIDENT->space, arg));
    case SYS_mprotect:
        return space_protect(&RESIDENT->space, arg);
    case SYS_mremap:
        return checked(space_remap(&RESIDENT->space, arg));
    case SYS_brk:
        return checked(space_break(&RESIDENT->space, arg));
    case SYS_set_tid_address:
        RESIDENT->clear_tid = (uint64_t)arg[0];
        return RESIDENT->handoff.tid;
    case SYS_set_robust_list:
        RESIDENT->robust_list = (uint64_t)arg[0];
        return 0;
    case SYS_fstat:
        return number_file(real_syscall(number, args), arg[1]);
    case SYS_openat:
        return (arg[2] & ~(O_CLOEXEC | O_DIRECTORY | O_NONBLOCK)) != O_RDONLY
                   ? restart_hosted()
                   : look_up(number, args, POINTER(const char, arg[1]));
    case SYS_newfstatat:
        return number_file(look_up(number, args, POINTER(const char, arg[1])), arg[2]);
    case SYS_stat:
        return number_file(look_up(number, args, POINTER(const char, arg[0])), arg[1]);
    case SYS_access:
        return look_up(number, args, POINTER(const char, arg[0]));
    case SYS_readlink:
        return read_link(POINTER(const char, arg[0]), POINTER(char, arg[1]), arg[2]);
    case SYS_readlinkat:
        return read_link(POINTER(const char, arg[1]), POINTER(char, arg[2]), arg[3]);
    case SYS_prlimit64:
        return arg[0] == 0 && arg[1] == RLIMIT_STACK && arg[2] == 0
                   ? get_stack_limit(POINTER(struct rlimit, arg[3]))
                   : restart_hosted();
    case SYS_getrandom:
        memset(POINTER(void, arg[0]), 'r', (size_t)arg[1]);
        return arg[1];
    case SYS_rseq: /* the kernel would write the number of the real CPU into memory */
        return -ENOSYS;
    case SYS_writev:
        return write_error(POINTER(const struct iovec, arg[1]), arg[2]);
    case SYS_exit_group:
        write_error(NULL, 0);
        loader_fail(START_NO_LIBRARY);
    default:
        return restart_hosted();
    }
}

static void on_trap(int signal, siginfo_t *info, void *argument)
{
    mcontext_t *machine = &((ucontext_t *)argument)->uc_mcontext;
    const struct syscall_args args = arch_call_args(machine);
    (void)signal;
    arch_set_result(machine, handle(arch_call_number(info), &args));
}

/* A crash of the program or its dynamic linker repeats, and then has the default action. */
static void on_crash(int signal, siginfo_t *info, void *argument)
{
    const uintptr_t place = arch_instruction_pointer(&((ucontext_t *)argument)->uc_mcontext);
    (void)signal, (void)info;
    if (place >= OWN_START && place < SHM_ADDRESS) {
        loader_fail(START_BUG);
    }
}

static bool install(int signal, void (*handler)(int, siginfo_t *, void *), long flags)
{
    const long action[] = {ARG(handler), SA_SIGINFO | SA_ONSTACK | SA_RESTORER | flags,
                           ARG(arch_signal_return), 0};
    return REAL(SYS_rt_sigaction, signal, ARG(action), 0, sizeof(uint64_t)) == 0;
}

void early_begin(void)
{
    static _Alignas(16) char area[STACK_BYTES];
    const stack_t stack = {.ss_sp = area, .ss_size = sizeof(area)};
    if (REAL(SYS_sigaltstack, ARG(&stack)) != 0 || !install(SIGSYS, on_trap, SA_NODEFER) ||
        !install(SIGSEGV, on_crash, SA_RESETHAND) || !install(SIGILL, on_crash, SA_RESETHAND)) {
        loader_fail(START_BUG);
    }
}
