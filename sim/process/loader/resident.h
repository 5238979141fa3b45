/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state that the loader leaves for the library. It is private to a process. */
#ifndef SQUALL_LOADER_RESIDENT_H
#define SQUALL_LOADER_RESIDENT_H

#include "sim/process/shm/shm_handoff.h"
#include "sim/process/arch/arch.h"
#include "sim/process/loader/space.h"

#include <fcntl.h>
#include <sys/stat.h>

#define RESIDENT_FILES 1024
#define RESIDENT_PATHS (256 << 10) /* bytes */
#define LINKER_DEVICE  0x803

/* On the program's stack, this variable replaces the handoff, which has numbers of the host. */
#define RESIDENT_VARIABLE SHM_VARIABLE "=resident"

struct resident {
    struct handoff handoff;
    long *stack;               /* the program's first stack pointer */
    uint64_t entry;            /* where a hosted program starts */
    struct space_range linker; /* the program's dynamic linker; empty unless it is glibc's */
    /* The arguments of set_tid_address(2) and set_robust_list(2), from the dynamic linker. */
    uint64_t clear_tid;
    uint64_t robust_list;
    /* The program's arguments and environment, and the originals, which /proc/PID/cmdline shows. */
    const char *strings;
    char *kernel_strings;
    size_t strings_size;
    uint32_t file_count;
    struct {
        uint64_t device;
        uint64_t inode;
    } file[RESIDENT_FILES]; /* that the dynamic linker has examined */
    struct space space;
    /* Inputs of the dynamic linker other than the libraries that it has loaded. A NUL ends each. */
    uint32_t paths_size;
    char paths[RESIDENT_PATHS];
};

#define RESIDENT POINTER(struct resident, RESIDENT_ADDRESS)

/* The kernel that is linked into the loader. */
extern const struct loader_start_ops {
    void (*enter)(void); /* joins the node and starts the mapped program; it does not return */
} loader_start_ops;

/* The dynamic linker recognizes a loaded library by its device and inode. This replaces them by
 * numbers that are the same before and after the library starts, and on every file system. */
static inline void resident_number_file(struct stat *status)
{
    struct resident *resident = RESIDENT;
    uint32_t i = 0;
    while (i < resident->file_count && (resident->file[i].device != status->st_dev ||
                                        resident->file[i].inode != status->st_ino)) {
        i++;
    }
    if (i < RESIDENT_FILES) {
        resident->file[i].device = status->st_dev;
        resident->file[i].inode = status->st_ino;
        resident->file_count += i == resident->file_count;
        status->st_dev = LINKER_DEVICE;
        status->st_ino = i + 1;
    }
}

/* Writes a number, and returns its end. */
static inline char *resident_write_number(char *at, int32_t number)
{
    char *end = at + 1;
    for (int32_t rest = number / 10; rest > 0; rest /= 10) {
        end++;
    }
    for (char *digit = end; digit > at; number /= 10) {
        *--digit = (char)('0' + number % 10);
    }
    return end;
}

/* Opens the memory that squall shares with the node. Returns the descriptor or -errno. */
static inline long resident_open_shm(void)
{
    char link[32] = "/proc/";
    char *end = resident_write_number(link + sizeof("/proc"), RESIDENT->handoff.squall);
    memcpy(end, "/fd/", sizeof("/fd/"));
    resident_write_number(end + sizeof("/fd"), RESIDENT->handoff.memory);
    return REAL(SYS_openat, AT_FDCWD, ARG(link), O_RDWR);
}

#endif
