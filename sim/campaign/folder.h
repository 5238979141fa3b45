/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The folder of a campaign, and the results file in it. One campaign uses it at a time. */
#ifndef SQUALL_CLI_FOLDER_H
#define SQUALL_CLI_FOLDER_H

#include "analysis/results/results.h"
#include "sim/base/outfile.h"

struct folder_options {
    const char *out;  /* the folder, as the user names it; NULL: out/NAME */
    const char *name; /* of the scenario or experiment */
    bool is_restart;  /* throw old results away */
};

struct folder {
    struct results *results; /* to append to */
    char name[2048];
    char path[4096]; /* of the results file */
    int lock;        /* descriptor; -1: this file system has no locks */
    struct outfile draft; /* of folder_open_draft */
};

/* Is there a folder of this name? */
bool folder_exists(const char *path);
/* Makes the folder and those above it, and opens its results.sqlite. False: `err` says why, as when
 * another campaign is using the folder or the file is damaged; there is nothing to close.
 *
 * Damage is looked for within half a second: in the structure of files up to FOLDER_CHECKED_BYTES,
 * and in indexes, too, up to FOLDER_COMPARED_BYTES. SQLite keeps no checksums, so a value that was
 * changed into another one is not seen. */
bool folder_open(struct folder *folder, const struct folder_options *options, struct err *err);
#define FOLDER_CHECKED_BYTES  (INT64_C(256) << 20)
#define FOLDER_COMPARED_BYTES (INT64_C(8) << 20)
/* Commits and closes; the folder is closed even when that fails. */
bool folder_close(struct folder *folder, struct err *err);
/* Like folder_open, but `results` is a copy, or empty with `is_restart`. The results file stays as
 * it is until folder_close_draft keeps the draft. */
bool folder_open_draft(struct folder *folder, const struct folder_options *options,
                       struct err *err);
bool folder_close_draft(struct folder *folder, bool is_kept, struct err *err);
/* Points out/latest at the folder out/NAME. */
void folder_link_latest(const char *name);

#endif
