/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The part of the host's tree that gives the same answers to a run's lookups as the whole tree. It
 * has each recorded path, the directories and links on the way, and the entries of listed
 * directories. A missing file needs no entry. */
#ifndef SQUALL_IMAGE_SEEN_FILES_H
#define SQUALL_IMAGE_SEEN_FILES_H

#include "sim/base/arena.h"
#include "sim/base/host_view.h"
#include "sim/base/map.h"
#include "sim/base/vec.h"

#include <sys/stat.h>

struct seen_file {
    const char *path;   /* absolute, without links in its directories */
    const char *target; /* of a symbolic link, else "" */
    /* A socket, pipe or device becomes an empty file. The owner of an unreadable file loses the
     * rights to read and execute it, because the owner in a replay is the user. */
    struct stat status;
    bool has_contents;
};

struct seen_files {
    struct vec files;   /* struct seen_file */
    struct map indexes; /* by the hash of the path */
    struct map records; /* those that were added */
    struct map read;    /* files with contents and mounted directories, by identity */
    struct map omitted; /* as `lacking` of struct host_view: what the host has besides */
    struct arena *arena;
};

void seen_files_init(struct seen_files *seen, struct arena *arena);
void seen_files_release(struct seen_files *seen);
/* `use` is a record of an absolute path. */
void seen_files_add(struct seen_files *seen, enum host_record use, const char *path);
/* Sorts the files by path, sets `has_contents` for all names of each file that was read, and fills
 * `omitted`. */
void seen_files_finish(struct seen_files *seen);
/* The same for all hard links of a file. */
uint64_t seen_file_identity(const struct seen_file *file);

#endif
