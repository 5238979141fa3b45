/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/worker_output.h"

#include "analysis/run/result_flat.h"
#include "sim/base/bug.h"
#include "sim/worker/machine.h"
#include "sim/worker/socket.h"

#include <stdio.h>
#include <unistd.h>

void worker_output_encode(struct worker_output *output, const struct run_result *result)
{
    vec_clear(&output->bytes);
    result_encode(result, &output->bytes);
}

bool worker_output_send(const struct worker_output *output, const struct answer *answer)
{
    return socket_write(output->socket, answer, sizeof(*answer)) &&
           socket_write(output->socket, output->bytes.items, output->bytes.count);
}

/* If the parent has exited, sending the result detects that. */
void worker_output_on_violation(void *context, const struct result_violation *violation)
{
    struct worker_output *output = context;
    vec_clear(&output->early.violations);
    vec_append(&output->early.violations, violation);
    worker_output_encode(output, &output->early);
    worker_output_send(output,
                       &(struct answer){.number = output->number, .kind = ANSWER_VIOLATION});
}

/* Allocates nothing, because memory is exhausted. */
void worker_output_on_refusal(void *context, const char *text)
{
    const struct worker_output *output = context;
    const struct answer answer = {.number = output->number,
                                  .kind = bug_is_reported() ? ANSWER_BUG : ANSWER_REFUSAL};
    char padded[REFUSAL_SIZE] = "";
    (void)snprintf(padded, sizeof(padded), "%s", text);
    if (socket_write(output->socket, &answer, sizeof(answer))) {
        socket_write(output->socket, padded, sizeof(padded));
    }
    _exit(MACHINE_REFUSED);
}
