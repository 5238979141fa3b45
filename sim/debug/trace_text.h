/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Trace sinks: a text writer, a buffer of the last lines, and a file of all records for
 * `doctor`. */
#ifndef SQUALL_DEBUG_TRACE_TEXT_H
#define SQUALL_DEBUG_TRACE_TEXT_H

#include "sim/base/text.h"
#include "sim/core/world.h"

#include <stdio.h>

#define TRACE_TEXT_LAST 40

struct trace_text {
    struct trace_sink sink; /* first */
    const struct world *world;
    FILE *out;       /* text; NULL: none */
    FILE *records;   /* raw struct trace_record; NULL: none */
    int64_t from_ns; /* text of records before it is left out */
    bool keeps_last; /* for trace_text_print_last */
    bool is_brief;   /* keep only those last lines that describe actions */
    struct text line;
    struct text last[TRACE_TEXT_LAST];
    uint64_t last_count;
};

void trace_text_init(struct trace_text *text, const struct world *world);
void trace_text_release(struct trace_text *text);
void trace_text_print_last(const struct trace_text *text, FILE *out);

#endif
