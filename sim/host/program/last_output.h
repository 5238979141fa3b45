/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The last lines that a node's programs wrote before the time limit, and a sample of their errors.
 * Unlike the log, they outlast the program, so that the cause of a failure can quote them. */
#ifndef SQUALL_HOST_LAST_OUTPUT_H
#define SQUALL_HOST_LAST_OUTPUT_H

#include "squall.h"

#define LAST_OUTPUT_SIZE 256

struct node;

struct output_line {
    char text[LAST_OUTPUT_SIZE]; /* "": there is none */
    int64_t time_ns;
};

struct output_sample {
    struct output_line line;
    const struct output_sample *earlier;
};

struct last_output {
    struct output_line last;
    struct output_line previous; /* a watcher such as nodemon has the last word */
    struct output_line error;    /* the latest panic or uncaught exception */
    /* The first error of each second since the first fault, the latest first. */
    const struct output_sample *samples;
    uint32_t sample_count;
    struct line_kinds *kinds;    /* of new_lines.h; NULL: none */
    struct recurring *recurring; /* its errors after the time limit; NULL: none */
};

struct output_news {
    const char *whole;
    const char *line;  /* the same, shortened to LAST_OUTPUT_SIZE */
    const char *error; /* that this line or a recent one has reported, or NULL */
};

void last_output_add(struct sq_env *env, struct output_news news);
/* The first sampled error from this time on, or NULL. */
const struct output_line *last_output_error_since(const struct last_output *output,
                                                  int64_t since_ns);
/* services.c keeps it for each node of a run with programs. */
struct last_output *services_last_output(const struct node *node);

#endif
