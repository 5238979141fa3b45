/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Output files: the one way in which a command writes a file (`make tidy` enforces it).
 *
 * The destination is validated, the content goes to a temporary file, and a rename publishes it.
 * A failed or interrupted write leaves the destination as it was. The file keeps its mode, and a
 * symbolic link stays a link. Pipes, devices and /dev/stdout are written directly. */
#ifndef SQUALL_BASE_OUTFILE_H
#define SQUALL_BASE_OUTFILE_H

#include "sim/base/err.h"
#include "sim/base/text.h"

#include <stdio.h>

/* Which existing files a write may replace. Programs are never replaced. */
enum outfile_kind {
    OUTFILE_OUTPUT,   /* any except a database, a scenario or an input of this command */
    OUTFILE_SCENARIO, /* a scenario too, unless it is an input: the caller generated that file */
    OUTFILE_EDIT,     /* an input too: the command exists to edit this file */
    OUTFILE_RESULTS,  /* a database too: the caller has checked that it is a results file */
    OUTFILE_NEW,      /* none */
};

struct outfile {
    FILE *stream;     /* NULL: not open */
    const char *path; /* as the user named it */
    enum outfile_kind kind;
    struct text target;    /* `path` with symbolic links resolved; empty: written directly */
    struct text temporary; /* empty while the temporary file has no name */
};

/* Registers a file that this command reads, so that no output replaces it under any name. */
void outfile_protect(const char *path);

/* Validates the destination and changes nothing. False: ERR_INPUT names what would be lost. */
[[nodiscard]] bool outfile_check(const char *path, enum outfile_kind kind, struct err *err);

/* `path` must outlive `file`. On success, call outfile_commit or outfile_discard. */
[[nodiscard]] bool outfile_open(struct outfile *file, const char *path, enum outfile_kind kind,
                                struct err *err);
/* Flushes the temporary file and names it TARGET.part, for a library that opens files by path.
 * The caller must hold a lock on the destination. NULL: it failed, and `file` is closed. */
[[nodiscard]] const char *outfile_expose(struct outfile *file, struct err *err);
/* Validates again and publishes the content. Closes `file`, also when it fails. */
[[nodiscard]] bool outfile_commit(struct outfile *file, struct err *err);
/* Drops the content. Does nothing if `file` is zeroed or closed. */
void outfile_discard(struct outfile *file);

/* Opens, writes and commits. */
[[nodiscard]] bool outfile_write(const char *path, enum outfile_kind kind, const void *data,
                                 size_t size, struct err *err);

#endif
