/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Event selection. Each weight gets a quota, heaviest first, and unused quota passes to the next.
 * If a weight has too many events, the first and last are kept: a write is lost soon after its
 * acknowledgement, and is found missing at the end. If no operation shows the violation, the last
 * events are kept.
 *
 * An operation whose messages are shown is represented by them: the response gives its outcome. */
#include "analysis/story/story.h"

#include "analysis/story/relevance.h"
#include "sim/base/base.h"
#include "sim/base/secrets.h"
#include "sim/base/units.h"

#include <stdlib.h>
#include <string.h>

#define LANES_MAX 4096

void story_init(struct story *story)
{
    *story = (struct story){.left_out = {0}};
    vec_init(&story->lanes, sizeof(struct story_lane), LANES_MAX);
    vec_init(&story->events, sizeof(struct story_event), STORY_EVENTS_MAX);
    text_init(&story->texts);
    text_init(&story->preface);
    text_init(&story->explanation);
    text_add_bytes(&story->texts, "", 1); /* text 0 is that of an event without any */
}

void story_release(struct story *story)
{
    vec_release(&story->lanes);
    vec_release(&story->events);
    text_release(&story->texts);
    text_release(&story->preface);
    text_release(&story->explanation);
}

void story_clear(struct story *story)
{
    vec_clear(&story->lanes);
    vec_clear(&story->events);
    text_clear(&story->texts);
    text_clear(&story->preface);
    text_clear(&story->explanation);
    text_add_bytes(&story->texts, "", 1);
    memset(story->left_out, 0, sizeof(story->left_out));
}

uint32_t story_add_lane(struct story *story, const char *name, bool is_client)
{
    struct story_lane *lane = vec_push(&story->lanes);
    lane->is_client = is_client;
    (void)snprintf(lane->name, sizeof(lane->name), "%s", name);
    return story->lanes.count - 1;
}

uint32_t story_lane_of(struct story *story, const char *name, bool is_client)
{
    for (uint32_t i = 0; i < story->lanes.count; i++) {
        if (strcmp(story_lane_name(story, i), name) == 0) {
            return i;
        }
    }
    return story_add_lane(story, name, is_client);
}

struct story_event *story_add(struct story *story, enum story_kind kind, uint32_t who,
                              int64_t at_ns)
{
    ASSERT(who == STORY_NOBODY || who < story->lanes.count);
    if (story->events.count == STORY_EVENTS_MAX) {
        story->left_out[kind]++;
        return NULL;
    }
    struct story_event *event = vec_push(&story->events);
    event->kind = kind;
    event->who = who;
    event->whom = STORY_NOBODY;
    event->operation = STORY_NOBODY;
    event->handling = STORY_NOBODY;
    event->start_ns = at_ns;
    event->end_ns = at_ns;
    return event;
}

void story_insert(struct story *story, const struct story_event *model, const char *text)
{
    uint64_t order = 0;
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *other = story_at(story, i);
        if (other->start_ns < model->start_ns && other->start_order > order) {
            order = other->start_order;
        }
    }
    struct story_event *event = story_add(story, model->kind, model->who, model->start_ns);
    if (event != NULL) {
        event->is_lost = model->is_lost;
        event->relevance = model->relevance;
        event->is_pinned = true;
        event->start_order = order;
        event->end_order = order;
        story_set_text(story, event, text);
    }
}

void story_pin(struct story *story, const struct story_event *event, const char *text)
{
    struct story_event *pinned = vec_push(&story->events);
    *pinned = *event;
    pinned->is_pinned = true;
    story_set_text(story, pinned, text);
}

void story_set_text(struct story *story, struct story_event *event, const char *text)
{
    text = secrets_mask(text);
    event->text = story->texts.length;
    text_add_bytes(&story->texts, text, strlen(text) + 1);
}

const char *story_lane_name(const struct story *story, uint32_t lane)
{
    return lane == STORY_NOBODY ? ""
                                : ((const struct story_lane *)vec_at(&story->lanes, lane))->name;
}

void story_add_span(struct text *out, const char *before, int64_t ns)
{
    char room[32];
    int64_t step_ns = 1;
    while (ns / step_ns >= 1000) {
        step_ns *= 10;
    }
    const int64_t shown_ns = (ns + step_ns / 2) / step_ns * step_ns;
    text_printf(out, "%s%s", before, units_format_duration(shown_ns, room, sizeof(room)));
}

static const char *const kind_names[] = {
#define STORY_KIND_TEXT(code, name) name,
    STORY_KIND_MAP(STORY_KIND_TEXT)
#undef STORY_KIND_TEXT
};

const char *story_kind_name(enum story_kind kind)
{
    ASSERT(kind < STORY_KIND_COUNT);
    return kind_names[kind];
}

bool story_kind_find(const char *name, enum story_kind *kind)
{
    for (uint32_t i = 0; i < STORY_KIND_COUNT; i++) {
        if (strcmp(kind_names[i], name) == 0) {
            *kind = (enum story_kind)i;
            return true;
        }
    }
    return false;
}

/* ------------------------------------------------------------------------------------- choosing */

static bool has_operation(const struct story *whole)
{
    bool has = false;
    for (uint32_t i = 0; i < whole->events.count; i++) {
        const struct story_event *event = story_at(whole, i);
        has = has || (event->weight == STORY_SHOWS && event->kind == STORY_OPERATION);
    }
    return has;
}

/* Marks events of one weight, `room` at most: the first and the last ones. */
static uint32_t mark(const struct story *whole, enum story_weight weight, uint32_t room,
                     bool *is_chosen)
{
    uint32_t there = 0;
    for (uint32_t i = 0; i < whole->events.count; i++) {
        there += story_at(whole, i)->weight == weight ? 1 : 0;
    }
    const uint32_t taken = there < room ? there : room;
    const uint32_t first = has_operation(whole) ? (taken + 1) / 2 : 0;
    uint32_t place = 0;
    for (uint32_t i = 0; i < whole->events.count; i++) {
        if (story_at(whole, i)->weight == weight) {
            is_chosen[i] = place < first || place >= there - (taken - first);
            place++;
        }
    }
    return taken;
}

/* Sorts events by their start. A disk request is recorded at its completion, but is shown where it
 * began. */
static int by_start(const void *left, const void *right)
{
    const struct story_event *one = left;
    const struct story_event *other = right;
    if (one->start_ns != other->start_ns) {
        return one->start_ns > other->start_ns ? 1 : -1;
    }
    return (one->start_order > other->start_order) - (one->start_order < other->start_order);
}

static bool needs_lane(const struct story_event *event, uint32_t lane)
{
    bool is_needed = event->who == lane || event->whom == lane;
    for (uint32_t i = 0; i < event->target_count; i++) {
        is_needed = is_needed || event->targets[i] == lane;
    }
    return is_needed;
}

/* Copies what is marked, with the lanes that it needs, in their order. */
static void copy(const struct story *whole, const bool *is_chosen, struct story *chosen)
{
    uint32_t *lanes = malloc((whole->lanes.count + 1) * sizeof(*lanes));
    ASSERT(lanes != NULL);
    for (uint32_t lane = 0; lane < whole->lanes.count; lane++) {
        bool is_needed = false;
        for (uint32_t i = 0; i < whole->events.count; i++) {
            is_needed = is_needed || (is_chosen[i] && needs_lane(story_at(whole, i), lane));
        }
        const struct story_lane *from = vec_at(&whole->lanes, lane);
        lanes[lane] =
            is_needed ? story_add_lane(chosen, from->name, from->is_client) : STORY_NOBODY;
    }
    for (uint32_t i = 0; i < whole->events.count; i++) {
        const struct story_event *event = story_at(whole, i);
        if (!is_chosen[i]) {
            continue;
        }
        struct story_event *kept = vec_push(&chosen->events);
        *kept = *event;
        kept->who = event->who == STORY_NOBODY ? STORY_NOBODY : lanes[event->who];
        kept->whom = event->whom == STORY_NOBODY ? STORY_NOBODY : lanes[event->whom];
        kept->handling = STORY_NOBODY;
        for (uint32_t k = 0; k < event->target_count; k++) {
            kept->targets[k] = lanes[event->targets[k]];
        }
        story_set_text(chosen, kept, story_text(whole, event));
    }
    if (chosen->lanes.count == 0 && chosen->events.count > 0) {
        story_add_lane(chosen, "system", false); /* a diagram needs a lane */
    }
    vec_sort(&chosen->events, by_start);
    free(lanes);
}

/* The message that ends an operation which another one began; NULL: they are not told. Both stand
 * behind `index`, that of the operation. */
static struct story_event *find_answer(const struct story *story, uint32_t index)
{
    const struct story_event *operation = story_at(story, index);
    struct story_event *answer = NULL;
    bool has_request = false;
    for (uint32_t i = index + 1; i < story->events.count; i++) {
        struct story_event *event = story_at(story, i);
        if (event->kind == STORY_MESSAGE && event->operation == operation->operation) {
            const bool is_first =
                event->who == operation->who && event->start_ns == operation->start_ns;
            const bool is_last = event->whom == operation->who && !event->is_lost &&
                                 event->end_ns == operation->end_ns;
            has_request = has_request || is_first;
            answer = is_last && event->end_ns != STORY_OPEN ? event : answer;
        }
    }
    return has_request ? answer : NULL;
}

static void join_operations(struct story *story)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event event = *story_at(story, i);
        struct story_event *answer = event.kind == STORY_OPERATION ? find_answer(story, i) : NULL;
        if (answer != NULL) {
            answer->text = event.text;
            answer->weight = event.weight;
            answer->relevance = event.relevance;
            answer->cycle_place = event.cycle_place;
        } else {
            *story_at(story, kept++) = event;
        }
    }
    story->events.count = kept;
}

void story_choose(const struct story *whole, uint32_t most, struct story *chosen)
{
    /* Out of 16; the rest of the room is for the lighter ones. */
    const uint32_t shares[STORY_WEIGHT_COUNT] = {0, has_operation(whole) ? 16 : 4, 10, 8, 8, 8};
    bool *is_chosen = calloc(whole->events.count + 1, sizeof(*is_chosen));
    ASSERT(is_chosen != NULL);
    story_clear(chosen);
    memcpy(chosen->left_out, whole->left_out, sizeof(chosen->left_out));
    uint32_t room = most;
    for (uint32_t weight = STORY_SHOWS; weight > STORY_ASIDE; weight--) {
        const uint32_t share = (most * shares[weight] + 15) / 16;
        room -= mark(whole, (enum story_weight)weight, share < room ? share : room, is_chosen);
    }
    for (uint32_t i = 0; i < whole->events.count; i++) {
        const struct story_event *event = story_at(whole, i);
        is_chosen[i] = is_chosen[i] || event->is_pinned;
        chosen->left_out[event->kind] += !is_chosen[i] && event->weight > STORY_ASIDE ? 1 : 0;
    }
    copy(whole, is_chosen, chosen);
    text_add(&chosen->preface, text_of(&whole->preface));
    text_add(&chosen->explanation, text_of(&whole->explanation));
    join_operations(chosen);
    relevance_complete(chosen);
    free(is_chosen);
}

void story_condense(const struct story *story, struct story *condensed)
{
    bool *is_chosen = calloc(story->events.count + 1, sizeof(*is_chosen));
    ASSERT(is_chosen != NULL);
    story_clear(condensed);
    memcpy(condensed->left_out, story->left_out, sizeof(condensed->left_out));
    for (uint32_t i = 0; i < story->events.count; i++) {
        is_chosen[i] = story_at(story, i)->relevance != STORY_DETAIL;
        condensed->left_out[story_at(story, i)->kind] += is_chosen[i] ? 0 : 1;
    }
    copy(story, is_chosen, condensed);
    condensed->withdrawn_by = story->withdrawn_by;
    condensed->message = story->message;
    free(is_chosen);
}

uint32_t story_lay(const struct story *story, enum story_kind kind, uint32_t who, uint32_t *slots)
{
    uint64_t *ends = NULL; /* order at which each slot is free again */
    uint32_t count = 0;
    for (uint32_t i = 0; i < story->events.count; i++) {
        const struct story_event *event = story_at(story, i);
        if (event->kind != kind || event->who != who) {
            continue;
        }
        uint32_t slot = 0;
        while (slot < count && ends[slot] > event->start_order) {
            slot++;
        }
        if (slot == count) {
            count++;
            ends = realloc(ends, count * sizeof(*ends));
            ASSERT(ends != NULL);
        }
        ends[slot] = event->end_order;
        slots[i] = slot;
    }
    free(ends);
    return count;
}
