/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Internal interface of models/merging/gossip: the ordered events (deeds) of each actor. */
#ifndef SQUALL_MODELS_GOSSIP_STORE_H
#define SQUALL_MODELS_GOSSIP_STORE_H

#include "gossip.h"

/* An event: a live entry or a remembered removal. With neither, it is an obsolete slot. */
struct gossip_deed {
    uint64_t deed;
    struct gossip_entry *entry;
    struct gossip_dot removed;
};

struct gossip_actor {
    uint64_t id;
    uint64_t heard;     /* all events up to this number have been seen */
    uint64_t forgotten; /* removals up to this number are no longer remembered */
    struct gossip_deed *deeds;
    uint32_t count;
    uint32_t room;
    uint32_t gone;
};

struct gossip {
    struct sq_env *env;
    struct gossip_options options;
    uint64_t self;
    struct gossip_actor **actors; /* by id */
    uint32_t actor_count;
    uint32_t actor_room;
    struct gossip_key **keys; /* a hash table */
    uint32_t key_count;
    uint32_t key_slots;
    uint32_t removals;
    bool is_untidy;    /* some actor has many obsolete slots */
    uint64_t position; /* number of events seen */
    uint64_t heard;    /* sum of hashes of the version vector: equal for equal vectors */
    uint64_t digest;   /* sum of the hashes of the entries */
    sq_time asked_at;  /* time of the pending query to a peer; 0: none */
};

/* NULL: the actor is unknown. */
struct gossip_actor *store_actor(const struct gossip *gossip, uint64_t id);
struct gossip_actor *store_actor_or_new(struct gossip *gossip, uint64_t id);
/* The index of the actor's first event whose number is at least `deed`. */
uint32_t store_deeds_from(const struct gossip_actor *actor, uint64_t deed);
/* Marks the actor's events up to `deed` as seen. */
void store_hear(struct gossip *gossip, struct gossip_actor *actor, uint64_t deed);

/* An actor's events must be added in order. */
void store_put_entry(struct gossip *gossip, struct gossip_actor *actor,
                     const struct gossip_entry *entry, const void *data);
void store_put_removal(struct gossip *gossip, struct gossip_actor *actor, uint64_t deed,
                       struct gossip_dot removed);
/* Drops the entry. Its event keeps its slot until the next store_tidy. */
void store_drop(struct gossip *gossip, struct gossip_deed *deed);
/* Drops the entry with this dot, if it exists. */
void store_drop_dot(struct gossip *gossip, struct gossip_dot dot);
/* Frees obsolete slots, and forgets removals if there are too many. */
void store_tidy(struct gossip *gossip);

#endif
