/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Wire format of states, deltas and version vectors. Numbers are varints with seven bits per byte.
 * Actor ids and event numbers are written as the difference from the previous one.
 *
 *     context   (actor, heard) ...
 *     delta     is-state (actor, from, events in the range, events written, event ...) ...
 *     event     difference * 4 + kind, then an entry's key, size and bytes, or the removed dot
 *
 * A delta contains all events that its writer has seen and its reader has not, without gaps for any
 * actor. So applying it equals merging both states, and causal order is preserved. An entry both
 * added and removed within the range is omitted, since the range marks it as seen. A state contains
 * only entries: an entry that its writer has seen but does not have was removed. */
#include "store.h"

#include "../../plant.h"

#include <stdckdint.h>

enum kind { KIND_ENTRY, KIND_OWN_REMOVAL, KIND_REMOVAL, KIND_COUNT };

/* -------------------------------------------------------------------------------------- writing */

#define NUMBER_BYTES_MAX 10

/* Writes a number, and returns the position after it. */
static uint8_t *put_number(uint8_t *at, uint64_t number)
{
    for (; number > 0x7f; number >>= 7) {
        *at++ = (uint8_t)(number | 0x80);
    }
    *at = (uint8_t)number;
    return at + 1;
}

static void write_number(struct merge_buffer *out, uint64_t number)
{
    uint8_t bytes[NUMBER_BYTES_MAX];
    merge_buffer_append(out, bytes, (size_t)(put_number(bytes, number) - bytes));
}

static void write_heard(const struct gossip *gossip, uint64_t but, struct merge_buffer *out)
{
    uint64_t last = 0;
    for (uint32_t i = 0; i < gossip->actor_count; i++) {
        if (gossip->actors[i]->id != but) {
            write_number(out, gossip->actors[i]->id - last);
            write_number(out, gossip->actors[i]->heard);
            last = gossip->actors[i]->id;
        }
    }
}

void gossip_write_context(const struct gossip *gossip, struct merge_buffer *out)
{
    write_heard(gossip, 0, out); /* no actor has the id 0 */
}

void gossip_write_others(const struct gossip *gossip, struct merge_buffer *out)
{
    write_heard(gossip, gossip->self, out);
}

static void write_deed(struct merge_buffer *out, const struct gossip_actor *actor,
                       const struct gossip_deed *deed, uint64_t last)
{
    const struct gossip_entry *entry = deed->entry;
    const struct gossip_dot *removed = &deed->removed;
    const enum kind kind = entry != NULL                 ? KIND_ENTRY
                           : removed->actor == actor->id ? KIND_OWN_REMOVAL
                                                         : KIND_REMOVAL;
    uint8_t head[3 * NUMBER_BYTES_MAX];
    uint8_t *at = put_number(head, (deed->deed - last) << 2 | kind);
    if (entry != NULL) {
        at = put_number(put_number(at, entry->key), entry->size);
    } else {
        at = kind == KIND_REMOVAL ? put_number(at, removed->actor) : at;
        at = put_number(at, removed->deed);
    }
    merge_buffer_append(out, head, (size_t)(at - head));
    if (entry != NULL) {
        merge_buffer_append(out, entry->data, entry->size);
    }
}

/* Writes the actor's remaining events after `from`. */
static void write_range(struct merge_buffer *out, const struct gossip_actor *actor, uint64_t from,
                        bool is_state)
{
    const uint32_t first = store_deeds_from(actor, from + 1);
    uint64_t count = 0;
    uint64_t last = from;
    for (uint32_t i = first; i < actor->count; i++) {
        count += actor->deeds[i].entry != NULL || (!is_state && actor->deeds[i].removed.deed != 0);
    }
    write_number(out, from);
    write_number(out, actor->heard - from);
    write_number(out, count);
    for (uint32_t i = first; i < actor->count; i++) {
        const struct gossip_deed *deed = &actor->deeds[i];
        if (deed->entry != NULL || (!is_state && deed->removed.deed != 0)) {
            write_deed(out, actor, deed, last);
            last = deed->deed;
        }
    }
}

void gossip_write_state(const struct gossip *gossip, struct merge_buffer *out)
{
    uint64_t last = 0;
    write_number(out, true);
    for (uint32_t i = 0; i < gossip->actor_count; i++) {
        write_number(out, gossip->actors[i]->id - last);
        write_range(out, gossip->actors[i], 0, true);
        last = gossip->actors[i]->id;
    }
}

uint64_t gossip_write_own(const struct gossip *gossip, uint64_t since, struct merge_buffer *out)
{
    const struct gossip_actor *self = store_actor(gossip, gossip->self);
    const bool is_state = self != NULL && since < self->forgotten;
    write_number(out, is_state);
    if (self == NULL || self->heard == since) {
        return since;
    }
    write_number(out, self->id);
    write_range(out, self, is_state ? 0 : since, is_state);
    return self->heard;
}

/* -------------------------------------------------------------------------------------- reading */

struct reader {
    const uint8_t *at;
    const uint8_t *end;
    bool is_bad;
};

static struct reader reader_of(struct merge_bytes bytes)
{
    const uint8_t *at = bytes.data;
    return (struct reader){.at = at, .end = bytes.size == 0 ? at : at + bytes.size};
}

static uint64_t read_number(struct reader *reader)
{
    uint64_t number = 0;
    for (uint32_t shift = 0; shift < 64 && reader->at < reader->end; shift += 7) {
        const uint8_t byte = *reader->at++;
        number |= (uint64_t)(byte & 0x7f) << shift;
        if ((byte & 0x80) == 0) {
            return number;
        }
    }
    reader->is_bad = true;
    return 0;
}

/* Reads a version vector, whose actors are queried in order. */
struct context {
    struct reader reader;
    uint64_t actor;
    uint64_t heard;
};

static uint64_t heard_there(struct context *context, uint64_t actor)
{
    while (context->actor < actor && context->reader.at < context->reader.end) {
        context->actor += read_number(&context->reader);
        context->heard = read_number(&context->reader);
    }
    return context->actor == actor ? context->heard : 0;
}

/* Returns the actor's last event seen here. For an ignored actor it returns the maximum, so that no
 * peer is ahead. */
static uint64_t heard_here(const struct gossip *gossip, uint64_t id)
{
    const struct gossip_actor *actor = store_actor(gossip, id);
    const bool is_taken = gossip->options.takes == NULL || gossip->options.takes(gossip->env, id);
    return !is_taken ? UINT64_MAX : actor == NULL ? 0 : actor->heard;
}

bool gossip_covers(struct merge_bytes context, struct merge_bytes other)
{
    struct context there = {.reader = reader_of(context)};
    struct reader reader = reader_of(other);
    uint64_t id = 0;
    bool covers = true;
    while (reader.at < reader.end && covers) {
        id += read_number(&reader);
        covers = read_number(&reader) <= heard_there(&there, id);
    }
    return covers;
}

bool gossip_is_behind(const struct gossip *gossip, struct merge_bytes context)
{
    struct reader reader = reader_of(context);
    uint64_t id = 0;
    bool is_behind = false;
    while (reader.at < reader.end && !is_behind) {
        id += read_number(&reader);
        is_behind = read_number(&reader) > heard_here(gossip, id);
    }
    return is_behind;
}

void gossip_write_delta(const struct gossip *gossip, struct merge_bytes context,
                        struct merge_buffer *out)
{
    struct context there = {.reader = reader_of(context)};
    bool is_known = true;
    uint64_t last = 0;
    for (uint32_t i = 0; i < gossip->actor_count && is_known; i++) {
        const struct gossip_actor *actor = gossip->actors[i];
        is_known = heard_there(&there, actor->id) >= actor->forgotten;
    }
    if (!is_known) {
        gossip_write_state(gossip, out);
        return;
    }
    there = (struct context){.reader = reader_of(context)};
    write_number(out, false);
    for (uint32_t i = 0; i < gossip->actor_count; i++) {
        const struct gossip_actor *actor = gossip->actors[i];
        const uint64_t heard = heard_there(&there, actor->id);
        if (heard < actor->heard) {
            write_number(out, actor->id - last);
            write_range(out, actor, heard, false);
            last = actor->id;
            if (PLANTED(gossip->env, ONE_AUTHOR_A_MESSAGE)) {
                return;
            }
        }
    }
}

/* -------------------------------------------------------------------------------------- joining */

/* The bytes are read three times. Nothing is applied unless all of it is valid, and removals
 * precede the additions that replace them. */
enum pass { PASS_CHECK, PASS_REMOVE, PASS_ADD, PASS_COUNT };

struct join {
    struct gossip *gossip;
    struct reader reader;
    enum pass pass;
    bool is_state;
    bool is_new;
    bool has_gap;
    /* The actor that is being read. */
    uint64_t id;
    struct gossip_actor *actor; /* NULL: the actor is unknown here */
    uint32_t next;              /* for a full state: index of the actor's next local event */
    uint64_t heard;             /* here, before */
    uint64_t to;
    uint64_t last; /* deed */
};

struct deed {
    struct gossip_deed deed;
    const void *data;
    struct gossip_entry entry;
};

static struct deed read_deed(struct join *join)
{
    struct reader *reader = &join->reader;
    const uint64_t head = read_number(reader);
    const enum kind kind = (enum kind)(head & 3);
    struct deed read = {.deed.deed = join->last + (head >> 2)};
    reader->is_bad = reader->is_bad || kind == KIND_COUNT || head >> 2 == 0 ||
                     read.deed.deed > join->to || read.deed.deed < join->last;
    if (kind == KIND_ENTRY) {
        read.entry.dot = (struct gossip_dot){join->id, read.deed.deed};
        read.entry.key = read_number(reader);
        const uint64_t size = read_number(reader);
        reader->is_bad =
            reader->is_bad || size > (uint64_t)(reader->end - reader->at) || size > UINT32_MAX;
        read.entry.size = reader->is_bad ? 0 : (uint32_t)size;
        read.data = reader->at;
        reader->at += read.entry.size;
    } else {
        read.deed.removed.actor = kind == KIND_REMOVAL ? read_number(reader) : join->id;
        read.deed.removed.deed = read_number(reader);
        reader->is_bad = reader->is_bad || join->is_state || read.deed.removed.deed == 0;
    }
    return read;
}

/* Drops the actor's local events between the last received event and this one, because the sender
 * has removed them. */
static void drop_until(struct join *join, uint64_t deed)
{
    const struct gossip_actor *actor = join->actor;
    for (; actor != NULL && join->next < actor->count; join->next++) {
        struct gossip_deed *gone = &actor->deeds[join->next];
        if (gone->deed >= deed) {
            join->next += gone->deed == deed;
            return;
        }
        if (gone->entry != NULL) {
            store_drop(join->gossip, gone);
        }
    }
}

static void do_deed(struct join *join, const struct deed *deed)
{
    struct gossip *gossip = join->gossip;
    const bool is_new = deed->deed.deed > join->heard;
    const bool is_removal = deed->deed.removed.deed != 0;
    if (join->pass == PASS_REMOVE && join->is_state) {
        drop_until(join, deed->deed.deed);
    } else if (join->pass == PASS_REMOVE && is_new && is_removal &&
               !PLANTED(gossip->env, REMOVAL_NOT_PASSED_ON)) {
        store_drop_dot(gossip, deed->deed.removed);
    } else if (join->pass == PASS_ADD && is_new && is_removal) {
        store_put_removal(gossip, join->actor, deed->deed.deed, deed->deed.removed);
    } else if (join->pass == PASS_ADD && is_new) {
        store_put_entry(gossip, join->actor, &deed->entry, deed->data);
    }
}

static void join_actor(struct join *join)
{
    struct reader *reader = &join->reader;
    const uint64_t distance = read_number(reader);
    const uint64_t from = read_number(reader);
    const uint64_t more = read_number(reader);
    const uint64_t count = read_number(reader);
    reader->is_bad = reader->is_bad || distance == 0 || ckd_add(&join->id, join->id, distance) ||
                     ckd_add(&join->to, from, more);
    if (reader->is_bad) {
        return;
    }
    join->heard = heard_here(join->gossip, join->id);
    join->actor = join->pass == PASS_ADD && join->heard != UINT64_MAX
                      ? store_actor_or_new(join->gossip, join->id)
                      : store_actor(join->gossip, join->id);
    join->next = join->actor == NULL ? 0 : store_deeds_from(join->actor, from + 1);
    join->last = from;
    join->has_gap = join->has_gap || from > join->heard;
    join->is_new = join->is_new || join->to > join->heard;
    for (uint64_t i = 0; i < count && !reader->is_bad; i++) {
        const struct deed deed = read_deed(join);
        if (!reader->is_bad) {
            do_deed(join, &deed);
            join->last = deed.deed.deed;
        }
    }
    if (join->pass == PASS_REMOVE && join->is_state) {
        drop_until(join, join->to + 1);
    }
    if (join->pass == PASS_ADD && join->to > join->heard) {
        join->actor->forgotten = join->is_state ? join->to : join->actor->forgotten;
        store_hear(join->gossip, join->actor, join->to);
    }
}

enum gossip_join gossip_join(struct gossip *gossip, struct merge_bytes bytes)
{
    struct join join = {.gossip = gossip};
    for (uint32_t pass = 0; pass < PASS_COUNT; pass++) {
        join.pass = (enum pass)pass;
        join.reader = reader_of(bytes);
        join.is_state = read_number(&join.reader) != 0;
        join.id = 0;
        while (join.reader.at < join.reader.end && !join.reader.is_bad) {
            join_actor(&join);
        }
        if (join.reader.is_bad || join.has_gap) {
            return GOSSIP_GAP;
        }
        if (!join.is_new) {
            return GOSSIP_OLD;
        }
    }
    store_tidy(gossip);
    gossip_show(gossip);
    return GOSSIP_NEW;
}
