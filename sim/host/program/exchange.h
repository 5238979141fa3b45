/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Sends bytes to a TCP port of a node, and passes on the reply. `squall import` tries requests in
 * this way in a held run (sim/run.h). They belong to no load, and no hop counts them. */
#ifndef SQUALL_SIM_EXCHANGE_H
#define SQUALL_SIM_EXCHANGE_H

#include "squall.h"

/* The caller sets the members up to `on_data`. It must outlive the node's process. */
struct exchange {
    uint16_t port;
    bool uses_tls;
    uint32_t number; /* selects the source address */
    struct sq_buffer request;
    void (*on_data)(struct exchange *exchange, const char *data, size_t size);
    bool is_closed; /* or refused */
    struct exchange_link *link;
};

/* Post both to the same life of a node that runs programs. */
void exchange_open(struct sq_env *env, void *argument);
void exchange_close(struct sq_env *env, void *argument);

#endif
