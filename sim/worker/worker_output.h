/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sends a worker's results, early violations and refusals to its pool. */
#ifndef SQUALL_WORKER_OUTPUT_H
#define SQUALL_WORKER_OUTPUT_H

#include "sim/worker/work.h"

/* It is not on the stack, because violations are found on a fiber's stack. */
struct worker_output {
    int socket;
    uint64_t number; /* number of the order */
    struct run_result early;
    struct vec bytes;
};

/* Keeps the result for the next call of worker_output_send. */
void worker_output_encode(struct worker_output *output, const struct run_result *result);
/* False: the parent has exited. */
bool worker_output_send(const struct worker_output *output, const struct answer *answer);
/* The context of both is the output. The second ends the process. */
void worker_output_on_violation(void *context, const struct result_violation *violation);
void worker_output_on_refusal(void *context, const char *text);

#endif
