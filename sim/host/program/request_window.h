/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the network adds to a request of a built-in client: the time in which a server's close
 * crosses it, the round trips of its handshake, and the size of its response. */
#ifndef SQUALL_SIM_REQUEST_WINDOW_H
#define SQUALL_SIM_REQUEST_WINDOW_H

#include "squall.h"

/* Both are times of kernel_now. */
struct request_window {
    int64_t seen_ns;    /* the caller had received what the node had sent until then */
    int64_t arrival_ns; /* the request reached the node, which may handle it later */
};

/* The window of the request that the node is handling. It is empty for squall's own requests. */
struct request_window request_window_of(struct sq_env *env);

/* How long one exchange of a handshake with that request's caller takes. It is 0 for squall's own
 * requests, and if the caller's policy already simulates its handshakes. */
int64_t request_round_trip_ns(struct sq_env *env);

/* The node's next reply stands for a response of this size. Returns the size that was set before,
 * or 0 if a reply has taken it. */
uint32_t request_swap_response_bytes(struct sq_env *env, uint32_t bytes);

static inline bool request_window_has(struct request_window window, int64_t time_ns)
{
    return window.seen_ns < time_ns && time_ns < window.arrival_ns;
}

#endif
