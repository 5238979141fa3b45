/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the line that explains the exit of a program whose errors have no known form
 * (fatal_line.h). That is its last line, unless this one explains nothing, like a farewell, a usage
 * text, routine information or the rest of a quotation. The latest recent error then stands in, or
 * else the latest recent line that says something.
 *
 * Example: a program prints "Error: no leader", its usage, and last "  -v, --verbose". The first of
 * these lines explains the exit. */
#ifndef SQUALL_PROCESS_CLOSING_LINE_H
#define SQUALL_PROCESS_CLOSING_LINE_H

#include "squall.h"

#define CLOSING_LINES     64 /* a usage text can be this long */
#define CLOSING_LINE_SIZE 256

/* Zeroed at first. The lines are examined only at an exit, so logging stays cheap. */
struct closing_lines {
    uint64_t count;
    struct closing_line {
        char text[CLOSING_LINE_SIZE];
        sq_time time;
    } lines[CLOSING_LINES];
};

/* The line that is `back` lines before the last one. It must still be kept. */
const char *closing_lines_at(const struct closing_lines *lines, uint32_t back);
/* Returns the room for the next line. */
char *closing_lines_add(struct closing_lines *lines, sq_time now);
/* NULL: the last line explains the exit as well as any other. */
const char *closing_lines_explain(const struct closing_lines *lines, sq_time now);

#endif
