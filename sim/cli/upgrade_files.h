/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * `squall check --upgrade --in-place`. The meaning of a file can depend on the file that it
 * extends, so all files are read and checked before any is written. */
#ifndef SQUALL_CLI_UPGRADE_FILES_H
#define SQUALL_CLI_UPGRADE_FILES_H

#include "sim/base/arena.h"
#include "sim/base/vec.h"

struct upgrade_files {
    struct arena arena;
    struct vec files; /* private to upgrade_files.c */
};

void upgrade_files_init(struct upgrade_files *batch);
void upgrade_files_release(struct upgrade_files *batch);
/* `text`: the upgraded scenario. NULL: it is invalid or cannot be upgraded, and the user knows. */
void upgrade_files_add(struct upgrade_files *batch, const char *path, const char *text);
/* Writes the files and prints a line for each. A base stays as it is if its upgrade could change
 * another file of the batch. Returns the exit status. */
int upgrade_files_write(struct upgrade_files *batch);

#endif
