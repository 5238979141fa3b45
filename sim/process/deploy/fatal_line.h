/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the log line with which a program explains its crash. A stack trace usually follows that
 * line, so the last line of the log says little. */
#ifndef SQUALL_PROCESS_FATAL_LINE_H
#define SQUALL_PROCESS_FATAL_LINE_H

#include "squall.h"

#define FATAL_LINE_SIZE 200

/* Zeroed at first. */
struct fatal_line {
    char text[FATAL_LINE_SIZE];
    uint32_t rank; /* 0: there is none */
    sq_time time;
    uint32_t awaited; /* the later line that completes `text`; 0: none */
    uint32_t trace;   /* the position in a stack trace that a Java program logs */
    char frame[64];   /* the last function of a Python traceback, which precedes the error */
};

void fatal_line_read(struct fatal_line *fatal, const char *line, sq_time now);
/* NULL if the program has written no such line shortly before `now`. */
const char *fatal_line_of(const struct fatal_line *fatal, sq_time now);
/* For a program that has ended now: writes that line, or else the class and function of the Python
 * exception in `last_line`, or else "". An exception's message is left out, because it varies. */
void fatal_line_explain(const struct fatal_line *fatal, const char *last_line, sq_time now,
                        char text[FATAL_LINE_SIZE]);

/* The report of an uncaught error by Node.js, .NET, Erlang or Python, of a signal by Go, or of an
 * assertion with its function by glibc. Zeroed at first. */
struct uncaught_line {
    struct fatal_line found;
    struct fatal_line node_js; /* becomes `found` when Node.js prints its version */
    uint32_t python;           /* the position in a traceback */
    uint32_t lines_after;      /* since `found` */
    char previous[FATAL_LINE_SIZE];
};

/* `line` is not empty. */
void uncaught_line_read(struct uncaught_line *uncaught, const char *line, sq_time now);
/* NULL if there is no recent report, or if `fatal` explains the end better. */
const char *uncaught_line_of(const struct uncaught_line *uncaught, const struct fatal_line *fatal,
                             sq_time now);

#endif
