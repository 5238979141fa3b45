/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The errors and warnings that this process has printed, kept for its JSON output. */
#ifndef SQUALL_BASE_DIAGNOSTICS_H
#define SQUALL_BASE_DIAGNOSTICS_H

#include "sim/base/err.h"
#include "sim/base/text.h"

#include <stdio.h>

struct diagnostic {
    bool is_warning;
    const char *id; /* stable identifier, such as "unknown-key" */
    const char *message;
    const char *file;       /* NULL: not about a file */
    uint32_t line;          /* from 1; 0: not about a line */
    uint32_t column;        /* in code points, from 1; 0: not about a column */
    const char *suggestion; /* the name or value that the user probably meant; NULL: none */
};

/* Appends a copy to the process's list. Only the main thread may call this. */
void diagnostics_record(const struct diagnostic *diagnostic);
/* These print "squall: MESSAGE" to stderr, and record the message. */
void diagnostics_error(struct err_kind kind, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void diagnostics_warn(struct err_kind kind, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Prints a line without the prefix, and records it as a warning. */
void diagnostics_print(FILE *out, struct err_kind kind, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool diagnostics_have_error(void);
/* The list as a JSON array of objects with the members severity, id, message, file, line, column
 * and suggestion. An absent value is null. The text is valid until the next call of this module. */
const char *diagnostics_json(void);

#endif
