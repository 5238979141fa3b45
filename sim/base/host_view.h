/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The host's files as a scenario and its programs see them. Every path that comes from a scenario
 * passes through this module.
 *
 * Usually the view is the host itself. While a bundle (sim/image/run_bundle.h) is being made, the
 * view also records each path. In the replay of a bundle, the view is rooted: it shows the bundle's
 * files at their original paths, and no file of the host. */
#ifndef SQUALL_BASE_HOST_VIEW_H
#define SQUALL_BASE_HOST_VIEW_H

#include "sim/base/fixed_path.h"
#include "sim/base/map.h"

#include <limits.h>

#define HOST_VIEW_ROOT_MAX 255 /* bytes */

/* Begins the scenario text in the results of a rooted view. Never change it. */
#define HOST_VIEW_MARK "# The files of this scenario are in a bundle.\n"

/* A record is one of these characters, a text and a NUL. */
enum host_record {
    HOST_EXAMINED = 'e',      /* the text is an absolute path, whose status was used */
    HOST_READ = 'r',          /* and its contents, if it is a file */
    HOST_LISTED = 'l',        /* and its entries */
    HOST_MOUNTED = 'm',       /* a directory whose entries have records of their own */
    HOST_LINK = 'k',          /* a symbolic link that was not followed */
    HOST_SEARCH_PATH = 'P',   /* the variable PATH */
    HOST_OWN_DIRECTORY = 'S', /* the directory of squall-load */
};

struct host_view {
    const char *root;      /* an absolute path without links */
    const char *directory; /* the working directory */
    const char *search_path;
    const char *own_directory;
    const char *name;  /* the file that the user has named */
    uint64_t checksum; /* identifies the files */
    /* What the bundle lacks, by hash_text of a path without links. The value is HOST_READ for a
     * file without its contents, and HOST_EXAMINED for an entry that was left out. The directory of
     * such an entry is here too, with a final slash. */
    struct map lacking;
    bool knows_omissions; /* false in bundles of squall 0.4.0 */
};

/* From now on, this process and its forks append their records to the descriptor. */
void host_view_record(int file);
/* Roots the view. The texts must outlive the process. */
void host_view_enter(const struct host_view *view);
/* "" unless the view is rooted. */
const char *host_view_root(void);
bool host_view_is_rooted(void);
/* True while a bundle is being made or used. No cache may then stand in for the use of a file. */
bool host_view_is_watched(void);
/* True if it matters whether a program has opened a file, or has only asked for its status. */
bool host_view_needs_calls(void);
/* 0 unless the view is rooted. */
uint64_t host_view_checksum(void);
/* The file that stands for the scenario `file` in commands and results. */
const char *host_view_name(const char *file);

/* Records the use of a path. A rooted view tests whether the bundle has what that use needs. */
void host_view_note(enum host_record use, const char *path);
/* The first path that has failed this test since the previous call, or NULL. It is valid until the
 * next call of this module. */
const char *host_view_take_lacking(void);
/* Both note the use, and return the path for a system call that follows links. It is valid until
 * the next call of this module. */
const char *host_view_examine(const char *path);
const char *host_view_read(const char *path);
/* As host_view_examine, for a path that squall looks at on its own account. A bundle may lack it.
 */
const char *host_view_probe(const char *path);
/* As realpath(3) and getcwd(3). */
char *host_view_realpath(const char *name, char resolved[PATH_MAX]);
char *host_view_getcwd(char directory[PATH_MAX]);
/* Probes a directory, and writes it as a member of struct fixed_roots. False: it is missing, and
 * the result is "". */
bool host_view_directory(const char *name, char directory[PATH_MAX]);
/* As fixed_path_follow, for such a directory. */
struct fixed_place host_view_follow(const char *directory, const char *path, char real[PATH_MAX]);
/* The fixed path of an existing file, or NULL if it has none. A path that is not relative to the
 * directory has none. */
const char *host_view_fixed(const char *directory, const char *path, char fixed[PATH_MAX]);
/* Returns `own`, which may be NULL, or in a rooted view the value that was recorded. */
const char *host_view_value(enum host_record name, const char *own);

#endif
