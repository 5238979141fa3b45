/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Follows the system calls of glibc's dynamic linker, which is recognized by its addresses. They
 * show which libraries it loads, and whether it fails to start the program. */
#include "sim/process/preload/core/kernel.h"

#include <sys/mman.h>
#include <unistd.h>

#define NODE_DIRECTORY "/squall-node/"

bool linker_is_starting;
/* It has looked for a library on the node's disk, so a fault may have caused its failure. */
static bool has_used_disk;
/* The start of the library that it is mapping, or 0. */
static uintptr_t library;

bool linker_is_caller(void)
{
    const ucontext_t *context = private_self()->context;
    const uint64_t caller = context != NULL ? arch_instruction_pointer(&context->uc_mcontext) : 0;
    return caller >= RESIDENT->glibc_linker.start && caller < RESIDENT->glibc_linker.end;
}

/* A library that the host lacks for a scenario's command is a host error. */
static bool is_host_at_fault(void)
{
    return linker_is_starting && !RESIDENT->handoff.is_exec && !has_used_disk;
}

void linker_check_exit(long number, const long *arg)
{
    if (number == SYS_exit_group && arg[0] != 0 && is_host_at_fault()) {
        loader_fail(START_NO_LIBRARY);
    }
}

static void keep_message(const struct iovec *parts, long count)
{
    for (long i = 0; i < count; i++) {
        loader_explain(parts[i].iov_base, parts[i].iov_len);
    }
}

/* The arguments are the number of the call, its arguments, and its result. */
static long observe(const long *call)
{
    const long *arg = POINTER(const long, call[1]);
    const long result = call[2];
    const uintptr_t mapped = library;
    switch (call[0]) {
    case SYS_mmap:
        if (result == -EPERM && (arg[2] & PROT_EXEC) != 0 && linker_is_starting) {
            loader_fail(START_NO_EXECUTE);
        }
        if (result < 0) {
            library = 0;
        } else if (library == 0 && arg[5] == 0 &&
                   (arg[3] & (MAP_DENYWRITE | MAP_ANONYMOUS)) == MAP_DENYWRITE) {
            library = (uintptr_t)result;
        }
        break;
    case SYS_close: /* all segments are mapped now */
        library = 0;
        if (mapped != 0) {
            interpose_library(mapped);
        }
        break;
    case SYS_openat:
        has_used_disk = has_used_disk || path_begins(POINTER(const char, arg[1]), NODE_DIRECTORY);
        break;
    case SYS_writev:
        if (arg[0] == STDERR_FILENO && is_host_at_fault()) {
            keep_message(POINTER(const struct iovec, arg[1]), arg[2]);
        }
        break;
    default:
        break;
    }
    return 0;
}

void linker_observe(long number, const long *arg, long result)
{
    trap_guarded(observe, (const long[]){number, ARG(arg), result});
}
