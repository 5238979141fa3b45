/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Outputs: where the outcome of a command goes, and in which formats. --format NAME prints to the
 * terminal, --format NAME=FILE writes a file; text is printed unless another format has the
 * terminal. On GitHub Actions annotations and the job's summary come by themselves.
 *
 *     outputs_add for each --format; outputs_open before the first run;
 *     text, while the campaigns go on, to outputs.text;
 *     outputs_write once with all outcomes, and outputs_release. */
#ifndef SQUALL_REPORTS_OUTPUTS_H
#define SQUALL_REPORTS_OUTPUTS_H

#include "reports/formats.h"
#include "sim/base/guard.h"
#include "sim/base/outfile.h"

#include <stdio.h>

#define OUTPUTS_MAX 16

struct output {
    const struct format *format;
    const char *path; /* NULL: standard output */
    struct outfile file;
    FILE *stream; /* that of `file`, or standard output; NULL: not open */
};

struct outputs {
    struct output items[OUTPUTS_MAX + 1]; /* text comes by itself */
    uint32_t count;
    FILE *text; /* not NULL between outputs_open and outputs_write */
    struct guard guard; /* of `text`, when that goes to a file */
};

/* Takes the argument of one --format, which must outlive `outputs`. False: it is wrong. */
bool outputs_add(struct outputs *outputs, const char *argument, struct err *err);
/* Opens the files, so that a wrong path is found before anything runs. Call outputs_release also
 * when it fails. */
bool outputs_open(struct outputs *outputs, struct err *err);
/* Writes all documents; a file gets its name when it is whole. False: ERR_SYSTEM for the first
 * that could not be written; the others are there. */
bool outputs_write(struct outputs *outputs, const struct outcome *outcomes, uint32_t count,
                   struct err *err);
/* Removes what did not become whole. */
void outputs_release(struct outputs *outputs);

#endif
