/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * System files: /proc, /sys and the files of /etc that describe a machine. Their contents come from
 * the simulation. system_file.c serves the calls, and system_table.c has the table and the
 * contents. */
#ifndef SQUALL_PRELOAD_SYSTEM_FILE_H
#define SQUALL_PRELOAD_SYSTEM_FILE_H

#include "sim/process/preload/fs/file.h"

#define SYSTEM_DEVICE 0x16
#define SYSTEM_CGROUP "/sys/fs/cgroup"

/* The content of a file while it is generated. */
struct system_text {
    const char *path; /* of its row */
    uint32_t process; /* index, for a file below /proc/PID */
    int32_t number;   /* the thread id, CPU or descriptor in its path */
    long file;        /* a memfd; -1: only count the bytes */
    size_t size;
    size_t buffered;
    char buffer[2048];
};

enum system_type {
    SYSTEM_FILE,
    SYSTEM_HOST,   /* the same entry of the real process serves it */
    SYSTEM_LINK,   /* the same, for a symbolic link */
    SYSTEM_ABSENT, /* a small Linux system may lack it too, so a lookup is not reported */
};

/* Directories are implied by the paths. A wildcard ends its component, and stands for a number. */
#define ANY_PROCESS    '#'
#define ANY_THREAD     '%'
#define ANY_CPU        '@'
#define ANY_DESCRIPTOR '&'

struct system_row {
    const char *path;
    enum system_type type;
    const char *content; /* or NULL, and: */
    void (*write)(struct system_text *text);
};

/* The rows of each subdirectory of /proc and /sys are adjacent. A row without a path ends it. */
extern const struct system_row system_rows[];

static inline bool system_has_cgroup(void)
{
    return shm->compute.quota.ns > 0 || shm->memory_use.has_cgroup;
}

void system_append(struct system_text *text, const char *data, size_t size);
void system_put(struct system_text *text, const char *string);
/* Appends the format, with the next number for each % in it. */
void system_put_numbers(struct system_text *text, const char *format, const int64_t *numbers);
#define PUT(text, format, ...) system_put_numbers(text, format, (const int64_t[]){__VA_ARGS__})

/* These take a description of the kind FD_SYSTEM. The first returns the length of the path. */
long system_path(const struct shm_description *description, char name[FS_PATH_SIZE]);
long system_list(struct shm_description *description, char *data, size_t size);

#endif
