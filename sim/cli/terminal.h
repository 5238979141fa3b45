/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Escapes terminal output, so that text from users, models and files cannot control the
 * terminal, and lays out rows of text. */
#ifndef SQUALL_CLI_TERMINAL_H
#define SQUALL_CLI_TERMINAL_H

#include <stdint.h>

/* From now on stdout and stderr show control characters as text, "\x1b", except newlines and
 * tabs. */
void terminal_guard(void);

struct terminal_row {
    const char *name;
    uint32_t name_columns; /* a longer name shifts the first line of the text */
    const char *text;
    uint32_t lines_max; /* a longer text ends with "..."; 0: no limit */
};

/* Prints an indented name and its text, wrapped at spaces to 100 columns. */
void terminal_row(const struct terminal_row *row);

#endif
