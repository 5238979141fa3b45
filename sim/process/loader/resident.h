/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state that the loader leaves for the kernel. It is private to a process. */
#ifndef SQUALL_LOADER_RESIDENT_H
#define SQUALL_LOADER_RESIDENT_H

#include "sim/process/shm/shm_handoff.h"
#include "sim/process/arch/arch.h"
#include "sim/process/loader/space.h"

#include <fcntl.h>
#include <sys/stat.h>

#define RESIDENT_FILES 1024
#define RESIDENT_WORDS (256 << 10) /* as many pointers as fit into the arguments of execve(2) */
#define LINKER_DEVICE  0x803

/* An ELF file in memory. */
struct elf_image {
    uint64_t offset; /* of the ELF file in the real file */
    uint64_t base;   /* added to the addresses in the file */
    uint64_t end;
    uint64_t entry;
    uint64_t segments; /* address of the program headers; 0: they are not mapped */
    uint64_t segment_count;
    const char *interpreter; /* NULL: it is static */
    bool has_executable_stack;
};

struct resident {
    struct handoff handoff;
    struct elf_image program;
    struct elf_image linker;         /* zeroed for a static program */
    struct space_range glibc_linker; /* the addresses of `linker`; empty unless it is glibc's */
    long *stack;                     /* the program's first stack pointer */
    Elf64_auxv_t *vector;            /* the auxiliary vector on that stack */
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
    /* The lists for the next execve(2). As a static array, they would count toward RLIMIT_DATA
     * before the loader can report a limit that is too low. */
    const char *words[RESIDENT_WORDS];
};

#define RESIDENT POINTER(struct resident, RESIDENT_ADDRESS)

/* The dynamic linker recognizes a loaded library by its device and inode. This replaces them by
 * numbers that are the same on every file system, and do not affect those of other files. */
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
