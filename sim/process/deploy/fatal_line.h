/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the log line with which a program explains its crash. A stack trace usually follows that
 * line, so the last line of the log says little. */
#ifndef SQUALL_PROCESS_FATAL_LINE_H
#define SQUALL_PROCESS_FATAL_LINE_H

#include "squall.h"

/* Zeroed at first. */
struct fatal_line {
    char text[200];
    uint32_t rank; /* 0: there is none */
    sq_time time;
    uint32_t awaited; /* the later line that completes `text`; 0: none */
    uint32_t trace;   /* the position in a stack trace that a Java program logs */
    char frame[64];   /* the last function of a Python traceback, which precedes the error */
};

void fatal_line_read(struct fatal_line *fatal, const char *line, sq_time now);
/* NULL if the program has written no such line shortly before `now`. */
const char *fatal_line_of(const struct fatal_line *fatal, sq_time now);

#endif
