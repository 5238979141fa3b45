/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Assertions on errors and warnings about input. The expectation is data, and the message itself
 * goes to the test's snapshot:
 *
 *     ID [LINE:COLUMN] [-> SUGGESTION] [| DATUM]...
 *
 *     CHECK_ERROR(&diag, "unknown-key 3:23 -> nodes | 'nods'");
 *
 * The location is compared if it is given. The message must contain the data in their order. */
#ifndef SQUALL_TESTS_UNIT_MISTAKE_H
#define SQUALL_TESTS_UNIT_MISTAKE_H

#include "sim/base/text.h"
#include "sim/input/diag.h"

/* These check the diag's first error, its first warning, and a struct err. */
#define CHECK_ERROR(diag, expected)                                                                \
    mistake_check((diag)->kept > 0 ? (diag)->entries : NULL, (expected), __FILE__, __LINE__)
#define CHECK_WARNING(diag, expected)                                                              \
    mistake_check((diag)->warnings_kept > 0 ? (diag)->warnings : NULL, (expected), __FILE__,       \
                  __LINE__)
#define CHECK_ERR(err, expected) mistake_check_err((err), (expected), __FILE__, __LINE__)

/* `entry` may be NULL, which fails. */
void mistake_check(const struct diag_entry *entry, const char *expected, const char *file,
                   int line);
void mistake_check_err(const struct err *err, const char *expected, const char *file, int line);
/* Appends "ID LINE:COLUMN -> SUGGESTION". */
void mistake_describe(struct text *out, const struct diag_entry *entry, bool has_place);

#endif
