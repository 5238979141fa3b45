/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the reports of sanitizers and of Go's race detector in their output, and gives each a
 * signature:
 *
 *     process.runs AddressSanitizer: heap-use-after-free in read_entry
 *     process.runs ThreadSanitizer: data race in add and flush
 *     process.runs UndefinedBehaviorSanitizer: signed integer overflow at clock.c:26
 *
 * The kind of error comes from the report's summary. The function is the innermost one of the
 * program, because a summary often names only memcpy. A race has the functions of both accesses in
 * alphabetical order, because the seed decides which comes first. */
#ifndef SQUALL_PROCESS_SANITIZER_REPORT_H
#define SQUALL_PROCESS_SANITIZER_REPORT_H

#include "sim/base/signature.h"

#include <stdint.h>

#define SANITIZER_NAME_SIZE  112
#define SANITIZER_QUOTE_SIZE 400
#define SANITIZER_STACKS     2

struct sanitizer_stack {
    uint32_t rank; /* of the frame; 0: there is none yet */
    char function[SANITIZER_NAME_SIZE];
    char place[SANITIZER_NAME_SIZE]; /* FILE:LINE without directories, or "" */
};

/* Zero it at first. */
struct sanitizer_report {
    bool is_open; /* more lines follow */
    char tool[32];
    char kind[SANITIZER_NAME_SIZE];
    uint32_t stack_count;
    struct sanitizer_stack stacks[SANITIZER_STACKS];
    /* These two describe the latest complete report. */
    struct signature signature;
    char quote[SANITIZER_QUOTE_SIZE];
};

/* Takes an escaped, nonempty line. Returns true if a report is complete. */
bool sanitizer_report_read(struct sanitizer_report *report, const char *line);
/* The log has ended. Returns true if that completes a report. */
bool sanitizer_report_end(struct sanitizer_report *report);
/* Is the latest report about an allocation that has failed? */
bool sanitizer_report_is_out_of_memory(const struct sanitizer_report *report);

#endif
