/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Line wrapping for the summary. Lines break only at spaces. A command that users paste stays on
 * one line, whatever its length. */
#ifndef SQUALL_REPORTS_TEXT_WRAP_H
#define SQUALL_REPORTS_TEXT_WRAP_H

#include <stddef.h>
#include <stdio.h>

/* A line that starts with this key is copied into scenarios, so it is never wrapped. */
#define WRAP_SIGNATURE "signature: "

/* The width of the summary: 100 columns, or the environment variable COLUMNS if that is larger. */
size_t wrap_width(void);
/* The columns that a text takes in a terminal. */
size_t wrap_columns(const char *text);
/* True for a line that users copy, which is never wrapped. */
bool wrap_is_command(const char *line);
/* Prints lines. Continuation lines are indented more than the first, or below the text that follows
 * a dotted leader. */
void wrap_print(FILE *out, const char *lines);
void wrap_printf(FILE *out, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Continues a line that has reached this column, and indents further lines as far. */
void wrap_hanging(FILE *out, size_t column, const char *text);
/* Prints a paragraph in which every line has the same indentation. */
void wrap_paragraph(FILE *out, size_t indent, const char *text);

#endif
