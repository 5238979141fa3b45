/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/core/memfd.h"

#include "sim/process/preload/core/kernel.h"

#include <fcntl.h>
#include <sys/mman.h>

#define SEALS        0x1f /* from F_SEAL_SEAL to F_SEAL_FUTURE_WRITE */
#define LINK_SIZE    32
#define INVALID_SEAL 0x40000000
#define EXECUTABLE   0x10 /* MFD_EXEC of Linux 6.3; without it, vm.memfd_noexec would add a seal */

long sys_memfd_create(const long *arg)
{
    const uint32_t flags = (uint32_t)arg[1];
    syscall_uncounted();
    if ((flags & MFD_HUGETLB) != 0) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "MFD_HUGETLB", EINVAL);
    }
    if ((flags & ~(MFD_CLOEXEC | MFD_ALLOW_SEALING)) != 0) {
        return -EINVAL;
    }
    shm->memory_use.memfd_count++;
    const long file = REAL(SYS_memfd_create, arg[0], flags | EXECUTABLE);
    return host_checked(file == -EINVAL || file == -EACCES ? REAL(SYS_memfd_create, arg[0], flags)
                                                           : file);
}

static const char *link_of(long file, char link[LINK_SIZE])
{
    append_decimal(stpcpy(link, "/proc/self/fd/"), (uint32_t)file);
    return link;
}

static bool is_memfd(long file)
{
    static const char prefix[] = "/memfd:";
    char link[LINK_SIZE];
    char name[sizeof(prefix)] = "";
    REAL(SYS_readlinkat, AT_FDCWD, ARG(link_of(file, link)), ARG(name), sizeof(name) - 1);
    return strcmp(name, prefix) == 0;
}

long memfd_control_seals(const long *arg)
{
    if ((int)arg[1] == F_GET_SEALS) {
        const long seals = REAL(SYS_fcntl, arg[0], F_GET_SEALS);
        /* A file of the host has seals if it happens to be on a tmpfs. */
        return seals < 0 ? seals : is_memfd(arg[0]) ? seals & SEALS : -EINVAL;
    }
    const long result = REAL(SYS_fcntl, arg[0], F_ADD_SEALS,
                             ((int)arg[2] & ~SEALS) != 0 ? INVALID_SEAL : (int)arg[2]);
    /* A frozen original may still map the file. squall repeats the run without a fork. */
    if (result == -EBUSY && shm->frozen.twin_pid != 0) {
        shm->host_errno = EBUSY;
    }
    return result;
}

long memfd_reopen_sealed(const long *arg)
{
    char link[LINK_SIZE];
    const bool reads_shared =
        (arg[3] & (MAP_ANONYMOUS | MAP_SHARED)) == MAP_SHARED && (arg[2] & PROT_WRITE) == 0;
    const long seals = reads_shared ? REAL(SYS_fcntl, arg[4], F_GET_SEALS) : 0;
    if (seals <= 0 || (seals & F_SEAL_WRITE) == 0 ||
        (REAL(SYS_fcntl, arg[4], F_GETFL) & O_ACCMODE) != O_RDWR) {
        return -1;
    }
    const long file = limits_open(link_of(arg[4], link), O_RDONLY);
    if (file < 0) {
        shm->host_errno = (int32_t)-file;
    }
    return file < 0 ? -1 : file;
}
