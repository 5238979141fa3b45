/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The session hash table, which is kept at most half full. */
#include "sessions.h"

#include <assert.h>

#include "mix.h"

#define SALT UINT64_C(0xc2b2ae3d27d4eb4f)

uint64_t session_hash(const struct session *session)
{
    return mix(mix(mix(SALT, session->id), session->sequence), session->value);
}

/* The session's place, or the free place where it belongs. */
static struct session *place_of(const struct sessions *sessions, uint64_t id)
{
    uint32_t mask = sessions->capacity - 1;
    uint32_t place = (uint32_t)(mix(SALT, id) >> 32) & mask;
    while (sessions->slots[place].id != 0 && sessions->slots[place].id != id) {
        place = (place + 1) & mask;
    }
    return &sessions->slots[place];
}

static void grow(struct sessions *sessions)
{
    struct sq_env *env = sessions->env;
    struct session *before = sessions->slots;
    uint32_t count = sessions->capacity;
    sessions->capacity = count == 0 ? 64 : count * 2;
    sessions->slots = env->mem->alloc(env, sessions->capacity * sizeof(*sessions->slots));
    memset(sessions->slots, 0, sessions->capacity * sizeof(*sessions->slots));
    for (uint32_t i = 0; i < count; i++) {
        if (before[i].id != 0) {
            *place_of(sessions, before[i].id) = before[i];
        }
    }
    env->mem->free(env, before);
}

void sessions_init(struct sessions *sessions, struct sq_env *env)
{
    *sessions = (struct sessions){.env = env};
    grow(sessions);
}

const struct session *sessions_find(const struct sessions *sessions, uint64_t id)
{
    return place_of(sessions, id);
}

void sessions_remember(struct sessions *sessions, struct session session)
{
    assert(session.id != 0);
    struct session *place = place_of(sessions, session.id);
    if (place->id == 0 && ++sessions->count * 2 > sessions->capacity) {
        grow(sessions);
        place = place_of(sessions, session.id);
    }
    *place = session;
}

void sessions_forget(struct sessions *sessions)
{
    memset(sessions->slots, 0, sessions->capacity * sizeof(*sessions->slots));
    sessions->count = 0;
}
