/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The data that the two halves of the Redis client share. A caller chooses the node
 * (sim/client/slot_map.h), and the protocol `redis` on that node talks to the server
 * (sim/process/protocol/redis.h). Both need the names of keys, and Redis Cluster's redirections
 * pass between them. */
#ifndef SQUALL_SIM_REDIS_WIRE_H
#define SQUALL_SIM_REDIS_WIRE_H

#include "squall.h"

#define REDIS_SLOTS      16384
#define REDIS_PREFIX_MAX 32 /* bytes of the option `keyPrefix` */
#define REDIS_KEY_SIZE   (REDIS_PREFIX_MAX + sizeof("k18446744073709551615"))

/* This bit of sq_kv_request.sequence marks a request that follows an ASK redirection. */
#define REDIS_ASKING (UINT64_C(1) << 63)

/* The data of an SQ_E_NOT_LEADER reply that stands for MOVED or ASK. The reply's hint is the node
 * that the server named. After MOVED, the server's slot map follows as struct redis_range. */
struct redis_redirection {
    uint32_t is_ask;
};

/* A node serves the slots from `first` to `last`. */
struct redis_range {
    uint16_t first;
    uint16_t last;
    uint32_t is_replica; /* it serves only reads */
    sq_node node;
};

/* Writes the name of a step's key, and returns its length. After the prefix, the value of key 7 is
 * `k7`, its list is `l7`, and the counter of unique IDs is `id`. */
size_t redis_key_name(const char *prefix, const struct sq_step *step, char name[REDIS_KEY_SIZE]);
/* The hash slot of a key: CRC16 of its hash tag, or of the whole name if it has none. */
uint32_t redis_key_slot(const char *name);

#endif
