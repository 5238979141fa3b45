/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Creates a bare git repository and fills it through a pipe to `git fast-import`. */
#ifndef SQUALL_DEBUG_GIT_IMPORT_H
#define SQUALL_DEBUG_GIT_IMPORT_H

#include "sim/base/err.h"

#include <stddef.h>
#include <stdio.h>
#include <sys/types.h>

struct git_import {
    FILE *to; /* commands of git-fast-import(1); NULL: not started, or ended */
    pid_t pid;
};

/* The directory must not exist. The caller must ignore SIGPIPE. */
[[nodiscard]] bool git_import_begin(struct git_import *import, const char *folder, struct err *err);
/* The same for an existing repository. */
[[nodiscard]] bool git_import_resume(struct git_import *import, const char *folder,
                                     struct err *err);
/* A `data` command. */
void git_import_data(const struct git_import *import, const void *data, size_t size);
/* Makes git stop reading without an error message. Call git_import_end afterwards. */
void git_import_give_up(const struct git_import *import);
/* Returns false if the import is incomplete. git has printed the reason on stderr. */
[[nodiscard]] bool git_import_end(struct git_import *import, struct err *err);

/* Removes unreachable objects, as `git gc` does after two weeks. A damaged repository is left
 * untouched, so that `git fsck` can diagnose it. */
void git_import_prune(const char *folder);

#endif
