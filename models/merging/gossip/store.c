/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Event storage. Each actor's events are kept in order, so a dot is found by binary search, and the
 * events that a peer lacks are a suffix of the list. */
#include "store.h"

#include "../../plant.h"
#include "../../shared/checksum.h"

#define ROOM_MIN  8
#define SLOTS_MIN 64

/* --------------------------------------------------------------------------------------- actors */

/* Returns the actor's index, or the index at which to insert it. */
static uint32_t place_of(const struct gossip *gossip, uint64_t id)
{
    uint32_t low = 0;
    uint32_t high = gossip->actor_count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (gossip->actors[middle]->id < id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct gossip_actor *store_actor(const struct gossip *gossip, uint64_t id)
{
    const uint32_t place = place_of(gossip, id);
    const bool is_there = place < gossip->actor_count && gossip->actors[place]->id == id;
    return is_there ? gossip->actors[place] : NULL;
}

struct gossip_actor *store_actor_or_new(struct gossip *gossip, uint64_t id)
{
    struct sq_env *env = gossip->env;
    const uint32_t place = place_of(gossip, id);
    if (place < gossip->actor_count && gossip->actors[place]->id == id) {
        return gossip->actors[place];
    }
    if (gossip->actor_count == gossip->actor_room) {
        gossip->actor_room = 2 * gossip->actor_room + ROOM_MIN;
        gossip->actors = env->mem->realloc(env, gossip->actors,
                                           gossip->actor_room * sizeof(struct gossip_actor *));
    }
    memmove(&gossip->actors[place + 1], &gossip->actors[place],
            (gossip->actor_count - place) * sizeof(struct gossip_actor *));
    struct gossip_actor *actor = env->mem->alloc(env, sizeof(*actor));
    *actor = (struct gossip_actor){.id = id};
    gossip->actors[place] = actor;
    gossip->actor_count++;
    return actor;
}

uint32_t store_deeds_from(const struct gossip_actor *actor, uint64_t deed)
{
    uint32_t low = 0;
    uint32_t high = actor->count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (actor->deeds[middle].deed < deed) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void store_hear(struct gossip *gossip, struct gossip_actor *actor, uint64_t deed)
{
    struct sq_env *env = gossip->env;
    if (deed > actor->heard) {
        if (actor->id != gossip->self && gossip->options.takes == NULL) {
            env->trace->see(env, SQ_SEE_HEARD, actor->id, deed, 0, NULL);
        }
        gossip->heard -= actor->heard == 0 ? 0 : checksum_mix(actor->id, actor->heard);
        gossip->heard += checksum_mix(actor->id, deed);
        gossip->position += deed - actor->heard;
        actor->heard = deed;
    }
}

/* ----------------------------------------------------------------------------------------- keys */

static struct gossip_key **slot_of(const struct gossip *gossip, uint64_t key)
{
    uint32_t slot = (uint32_t)checksum_mix(key, 0) & (gossip->key_slots - 1);
    while (gossip->keys[slot] != NULL && gossip->keys[slot]->key != key) {
        slot = (slot + 1) & (gossip->key_slots - 1);
    }
    return &gossip->keys[slot];
}

static void grow(struct gossip *gossip)
{
    struct sq_env *env = gossip->env;
    struct gossip_key **old = gossip->keys;
    const uint32_t old_slots = gossip->key_slots;
    gossip->key_slots = old_slots == 0 ? SLOTS_MIN : 2 * old_slots;
    const size_t size = gossip->key_slots * sizeof(struct gossip_key *);
    gossip->keys = env->mem->alloc(env, size);
    memset(gossip->keys, 0, size);
    for (uint32_t i = 0; i < old_slots; i++) {
        if (old[i] != NULL) {
            *slot_of(gossip, old[i]->key) = old[i];
        }
    }
    env->mem->free(env, old);
}

struct gossip_key *gossip_find(struct gossip *gossip, uint64_t key)
{
    struct sq_env *env = gossip->env;
    if (2 * gossip->key_count >= gossip->key_slots) {
        grow(gossip);
    }
    struct gossip_key **slot = slot_of(gossip, key);
    if (*slot == NULL) {
        *slot = env->mem->alloc(env, sizeof(**slot));
        **slot = (struct gossip_key){.key = key};
        gossip->key_count++;
    }
    return *slot;
}

/* -------------------------------------------------------------------------------------- entries */

static uint64_t hash_of(const struct gossip_entry *entry)
{
    const uint64_t name = checksum_mix(checksum_mix(entry->dot.actor, entry->dot.deed), entry->key);
    return checksum_bytes(name, entry->data, entry->size);
}

static struct gossip_deed *put(struct gossip *gossip, struct gossip_actor *actor, uint64_t deed)
{
    struct sq_env *env = gossip->env;
    if (actor->count == actor->room) {
        actor->room = actor->room == 0 ? 1 : 2 * actor->room; /* most actors have one event */
        actor->deeds =
            env->mem->realloc(env, actor->deeds, actor->room * sizeof(struct gossip_deed));
    }
    struct gossip_deed *put = &actor->deeds[actor->count++];
    *put = (struct gossip_deed){.deed = deed};
    return put;
}

void store_put_entry(struct gossip *gossip, struct gossip_actor *actor,
                     const struct gossip_entry *entry, const void *data)
{
    struct sq_env *env = gossip->env;
    struct gossip_key *key = gossip_find(gossip, entry->key);
    struct gossip_entry *added = env->mem->alloc(env, sizeof(*added) + entry->size);
    *added = *entry;
    added->next = key->first;
    added->previous = NULL;
    if (entry->size > 0) {
        memcpy(added->data, data, entry->size);
    }
    if (key->first != NULL) {
        key->first->previous = added;
    }
    key->first = added;
    key->count++;
    gossip->digest += hash_of(added);
    put(gossip, actor, entry->dot.deed)->entry = added;
    if (gossip->options.on_change != NULL) {
        gossip->options.on_change(env, key, added, true);
    }
}

void store_put_removal(struct gossip *gossip, struct gossip_actor *actor, uint64_t deed,
                       struct gossip_dot removed)
{
    put(gossip, actor, deed)->removed = removed;
    gossip->removals++;
}

static bool is_untidy(const struct gossip_actor *actor)
{
    return actor->gone >= ROOM_MIN && actor->gone >= actor->count / 2;
}

static void note_gone(struct gossip *gossip, struct gossip_actor *actor)
{
    actor->gone++;
    gossip->is_untidy = gossip->is_untidy || is_untidy(actor);
}

void store_drop(struct gossip *gossip, struct gossip_deed *deed)
{
    struct gossip_entry *entry = deed->entry;
    struct gossip_key *key = gossip_find(gossip, entry->key);
    if (gossip->options.on_change != NULL) {
        gossip->options.on_change(gossip->env, key, entry, false);
    }
    *(entry->previous != NULL ? &entry->previous->next : &key->first) = entry->next;
    if (entry->next != NULL) {
        entry->next->previous = entry->previous;
    }
    key->count--;
    gossip->digest -= hash_of(entry);
    deed->entry = NULL;
    note_gone(gossip, store_actor(gossip, entry->dot.actor));
    gossip->env->mem->free(gossip->env, entry);
}

void store_drop_dot(struct gossip *gossip, struct gossip_dot dot)
{
    const struct gossip_actor *actor = store_actor(gossip, dot.actor);
    const uint32_t place = actor == NULL ? 0 : store_deeds_from(actor, dot.deed);
    if (actor != NULL && place < actor->count && actor->deeds[place].deed == dot.deed &&
        actor->deeds[place].entry != NULL) {
        store_drop(gossip, &actor->deeds[place]);
    }
}

/* --------------------------------------------------------------------------------- housekeeping */

/* Forgets about the older half of an actor's removals. */
static void forget(struct gossip *gossip, struct gossip_actor *actor)
{
    for (uint32_t i = 0; i < (actor->count + 1) / 2; i++) {
        struct gossip_deed *deed = &actor->deeds[i];
        if (deed->removed.deed != 0) {
            deed->removed = (struct gossip_dot){0};
            actor->forgotten = deed->deed > actor->forgotten ? deed->deed : actor->forgotten;
            note_gone(gossip, actor);
            gossip->removals--;
        }
    }
}

void store_tidy(struct gossip *gossip)
{
    const bool forgets = gossip->removals > gossip->options.removals_max;
    for (uint32_t i = 0; i < gossip->actor_count && (forgets || gossip->is_untidy); i++) {
        struct gossip_actor *actor = gossip->actors[i];
        if (forgets) {
            forget(gossip, actor);
        }
        if (!is_untidy(actor)) {
            continue;
        }
        uint32_t kept = 0;
        for (uint32_t k = 0; k < actor->count; k++) {
            if (actor->deeds[k].entry != NULL || actor->deeds[k].removed.deed != 0) {
                actor->deeds[kept++] = actor->deeds[k];
            }
        }
        actor->count = kept;
        actor->gone = 0;
    }
    gossip->is_untidy = false;
}

void gossip_visit(struct gossip *gossip, uint64_t actor,
                  void (*visit)(struct sq_env *env, struct gossip_key *key,
                                const struct gossip_entry *entry))
{
    const struct gossip_actor *visited = store_actor(gossip, actor);
    for (uint32_t i = 0; visited != NULL && i < visited->count; i++) {
        const struct gossip_entry *entry = visited->deeds[i].entry;
        if (entry != NULL) {
            visit(gossip->env, gossip_find(gossip, entry->key), entry);
        }
    }
}

void gossip_forget(struct gossip *gossip, uint64_t actor)
{
    struct gossip_actor *gone = store_actor(gossip, actor);
    if (gone == NULL) {
        return;
    }
    for (uint32_t i = 0; i < gone->count; i++) {
        gossip->removals -= gone->deeds[i].removed.deed != 0;
        if (gone->deeds[i].entry != NULL) {
            store_drop(gossip, &gone->deeds[i]);
        }
    }
    if (gone->heard > 0) {
        gossip->heard -= checksum_mix(gone->id, gone->heard);
        gossip->position -= gone->heard;
    }
    const uint32_t place = place_of(gossip, actor);
    gossip->actor_count--;
    memmove(&gossip->actors[place], &gossip->actors[place + 1],
            (gossip->actor_count - place) * sizeof(struct gossip_actor *));
    gossip->env->mem->free(gossip->env, gone->deeds);
    gossip->env->mem->free(gossip->env, gone);
}

/* --------------------------------------------------------------------------------- local events */

struct gossip *gossip_new(struct sq_env *env, const struct gossip_options *options)
{
    struct gossip *gossip = env->mem->alloc(env, sizeof(*gossip));
    *gossip = (struct gossip){.env = env, .options = *options};
    gossip->self = (uint64_t)env->self << 32 | (uint32_t)env->rand->u64(env);
    return gossip;
}

uint64_t gossip_actor(const struct gossip *gossip)
{
    return gossip->self;
}

void gossip_add(struct gossip *gossip, uint64_t key, const void *data, uint32_t size)
{
    struct gossip_actor *self = store_actor_or_new(gossip, gossip->self);
    const struct gossip_entry entry = {
        .dot = {gossip->self, self->heard + 1}, .key = key, .size = size};
    store_put_entry(gossip, self, &entry, data);
    store_hear(gossip, self, entry.dot.deed);
}

void gossip_remove(struct gossip *gossip, struct gossip_entry *entry)
{
    struct gossip_actor *self = store_actor_or_new(gossip, gossip->self);
    const struct gossip_dot removed = entry->dot;
    store_drop_dot(gossip, removed);
    store_put_removal(gossip, self, self->heard + 1, removed);
    store_hear(gossip, self, self->heard + 1);
    store_tidy(gossip);
}

void gossip_tell_update(const struct gossip *gossip, const struct sq_kv_request *request)
{
    struct sq_env *env = gossip->env;
    const struct gossip_actor *self = store_actor(gossip, gossip->self);
    env->trace->see(env, SQ_SEE_UPDATED, gossip->self, self == NULL ? 0 : self->heard,
                    request->session << 32 | request->sequence, NULL);
}

void gossip_show(const struct gossip *gossip)
{
    struct sq_env *env = gossip->env;
    env->trace->see(env, SQ_SEE_STATE, gossip->position, gossip->digest, gossip->heard, NULL);
}
