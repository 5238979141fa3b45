/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The log of a node: what its programs write to standard output and standard error. Each process
 * and stream has its own incomplete line, so concurrent writers do not mix. Control characters are
 * escaped before anything else sees a line. */
#ifndef SQUALL_PROCESS_LOG_H
#define SQUALL_PROCESS_LOG_H

#include "sim/process/host/process.h"

#define LOG_LINE_MAX (1U << 20) /* bytes; a longer line is split */

/* Splits one stream into lines. Zero the members from `data` on at first. */
struct log_splitter {
    /* Gets each line, escaped and without its line ending. It must not run the program. */
    void (*on_line)(struct process *process, void *context, const char *line);
    void *context;
    bool is_checked; /* on_line passes the lines to log_checks.h */
    char *data;      /* the incomplete line */
    size_t size;
    size_t capacity;
    char *seam; /* the escaped end of the previous part of a split line, or NULL */
};

void log_split(struct process *process, struct log_splitter *splitter, const char *data,
               size_t size);
/* Passes on the incomplete line, and frees the splitter's memory. */
void log_split_end(struct process *process, struct log_splitter *splitter);
/* Prints and checks the incomplete line of a program that does not run again, without on_line. */
void log_split_abandon(struct process *process, struct log_splitter *splitter);

/* Adds output to the log. Lines of assertions (sim/host/program/assertions.h) are evaluated
 * instead. */
void log_write(struct process *process, struct shm_writer writer, bool is_assertions,
               const char *data, size_t size);
/* Completes the last lines of a process that has ended; pid 0: of all processes. */
void log_flush(struct process *process, int32_t pid);
/* Calls log_split_abandon for each stream of the log. */
void log_end(struct process *process);
/* The last nonempty line since the boot, possibly shortened, or "none". */
const char *log_last_line(const struct process *process);
/* The recent panic or failed assertion that explains the program's end, or NULL. */
const char *log_fatal_line(const struct process *process);
/* The error that a language runtime has reported before the program's end, which takes precedence
 * over log_fatal_line. Without either, the line of closing_line.h. NULL: there is none. */
const char *log_uncaught_line(const struct process *process);
/* The signature of the sanitizer's report for which the program has ended, or NULL. */
const struct signature *log_fatal_report(const struct process *process);
/* Writes as many of the last 10 nonempty lines as fit, each after a line break and an indent. */
void log_last_lines(const struct process *process, char *text, size_t room);

#endif
