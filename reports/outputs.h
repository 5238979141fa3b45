/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The destinations and formats of a command's outcome. --format NAME prints to the terminal, and
 * --format NAME=FILE writes a file. Text is printed unless another format uses the terminal. On
 * GitHub Actions, annotations and the job summary are added automatically.
 *
 *   outputs_add for each --format; outputs_open before the first run;
 *   text goes to outputs.text while the campaigns run;
 *   outputs_write once with all outcomes, and outputs_release. */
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
    FILE *stream; /* stream of `file`, or standard output; NULL: not open */
};

struct outputs {
    struct output items[OUTPUTS_MAX + 1]; /* one more for the implicit text output */
    uint32_t count;
    FILE *text;         /* not NULL between outputs_open and outputs_write */
    struct guard guard; /* of `text`, when that goes to a file */
};

/* Takes the argument of one --format, which must outlive `outputs`. False: it is wrong. */
[[nodiscard]] bool outputs_add(struct outputs *outputs, const char *argument, struct err *err);
/* Opens the files, so that a wrong path is found before anything runs. Call outputs_release also
 * when it fails. */
[[nodiscard]] bool outputs_open(struct outputs *outputs, struct err *err);
/* Writes all documents. A file gets its final name once it is complete. On failure, reports
 * ERR_SYSTEM for the first file that could not be written; the others are still written. */
[[nodiscard]] bool outputs_write(struct outputs *outputs, const struct outcome *outcomes,
                                 uint32_t count, struct err *err);
/* Removes incomplete files. */
void outputs_release(struct outputs *outputs);

#endif
