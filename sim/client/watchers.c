/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A watcher follows one key, or all keys, for the configured duration. If a poll fails, its events
 * may be lost, so the watcher opens a new watch after the last revision that it received. After a
 * compaction it resumes at the oldest revision that is left. Stores tend to be off by one there,
 * so half of the watches from the past start at that revision too.
 *
 * A watcher does not cancel a stalled watch, because that would hide the stall from the checker. */
#include "sim/client/watchers.h"

#include "sim/base/base.h"
#include "sim/base/map.h"
#include "sim/base/time.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/spec/coordination.h"
#include "sim/base/order.h"

#include <stdlib.h>

#define STALL_NS NS_PER_S /* limit for empty polls while a change is due */

struct watcher {
    uint64_t id; /* id of its watch; 0: it has none */
    uint64_t key;
    uint64_t next; /* the first revision that it has not received; 0: the store's next one */
    uint64_t polls;
    int64_t end_ns;   /* when it chooses another key and start */
    int64_t stall_ns; /* when it counts as stalled; 0: it is not waiting for a change */
    uint32_t node;
    bool is_busy;
    bool is_broken; /* its watch may exist, but cannot be used */
    bool is_final;
    bool is_up_to_date;
};

struct watchers {
    struct workload *workload;
    const struct spec_watch *spec;
    const struct node *nodes; /* of the target group */
    uint32_t node_count;
    uint32_t turn;
    uint64_t latest;    /* the highest revision in a response to a put, delete or get */
    uint64_t deleted;   /* the revision of the latest delete */
    uint64_t compacted; /* the revision of the latest compaction */
    struct map changed; /* key or SQ_KEY_ALL -> the revision of its latest acknowledged change */
    struct watcher items[];
};

struct watchers *watchers_new(struct workload *workload, const struct node *nodes,
                              uint32_t node_count)
{
    const struct spec_watch *spec = &workload->spec->watch;
    ASSERT(spec->watcher_count > 0 && spec->distance_max > 0 && spec->node <= node_count);
    struct watchers *watchers =
        calloc(1, sizeof(*watchers) + spec->watcher_count * sizeof(struct watcher));
    if (watchers == NULL) {
        machine_refused("out of memory (%u watchers of a load)", spec->watcher_count);
    }
    watchers->workload = workload;
    watchers->spec = spec;
    watchers->nodes = nodes;
    watchers->node_count = node_count;
    map_init(&watchers->changed);
    return watchers;
}

void watchers_free(struct watchers *watchers)
{
    if (watchers != NULL) {
        map_release(&watchers->changed);
        free(watchers);
    }
}

static uint64_t last_change(const struct watchers *watchers, uint64_t key)
{
    const uint64_t *revision = map_find(&watchers->changed, key);
    return revision != NULL ? *revision : 0;
}

/* ----------------------------------------------------------------- transactions and compactions */

/* 0 until a response has had a revision. */
static uint64_t draw_past(const struct watchers *watchers, struct workload_source *source)
{
    const uint64_t distance = rng_below(&source->amounts, watchers->spec->distance_max + 1);
    return distance < watchers->latest ? watchers->latest - distance : watchers->latest;
}

static uint64_t draw_key(const struct watchers *watchers, struct workload_source *source)
{
    return keys_draw(&watchers->workload->law, &source->keys);
}

static bool has_key(const struct workload_call *call, uint64_t key)
{
    for (uint32_t i = 0; i < call->step_count; i++) {
        if (call->steps[i].kind != SQ_STEP_GET && call->steps[i].key == key) {
            return true;
        }
    }
    return false;
}

static void draw_get(const struct watchers *watchers, struct workload_source *source, bool is_past,
                     struct workload_call *call)
{
    struct sq_step *step = workload_add_step(call, SQ_STEP_GET, draw_key(watchers, source));
    step->value = is_past ? draw_past(watchers, source) : 0;
}

static void draw_update(struct watchers *watchers, struct workload_source *source,
                        struct workload_call *call)
{
    const struct spec_load *load = watchers->workload->spec;
    const uint32_t range = load->steps_max - load->steps_min + 1;
    uint32_t count = load->steps_min + (uint32_t)rng_below(&source->amounts, range);
    count = count < load->record_count ? count : load->record_count;
    if (rng_chance(&source->kinds, watchers->spec->guarded_proportion) && watchers->latest > 0 &&
        count < SQ_STEPS_MAX) {
        draw_get(watchers, source, true, call);
    }
    for (uint32_t i = 0; i < count; i++) {
        uint64_t key = draw_key(watchers, source);
        while (has_key(call, key)) {
            key = (key + 1) % load->record_count;
        }
        if (rng_chance(&source->kinds, watchers->spec->delete_proportion)) {
            workload_add_step(call, SQ_STEP_DELETE, key);
        } else {
            struct sq_step *put = workload_add_step(call, SQ_STEP_PUT, key);
            put->value = workload_new_value(watchers->workload);
            put->other = load->value_bytes;
        }
    }
}

static void draw_compaction(const struct watchers *watchers, struct workload_source *source,
                            struct workload_call *call)
{
    const bool is_at_delete = rng_chance(&source->kinds, watchers->spec->at_delete_proportion) &&
                              watchers->deleted > watchers->compacted;
    workload_add_step(call, SQ_STEP_COMPACT, 0)->value =
        is_at_delete ? watchers->deleted : draw_past(watchers, source);
}

static void note_revisions(struct watchers *watchers, const struct sq_operation *operation)
{
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        if (step->kind == SQ_STEP_COMPACT) {
            watchers->compacted = max_u64(watchers->compacted, step->value);
            continue;
        }
        const uint64_t revision = spec_results(operation, i)[0];
        watchers->latest = max_u64(watchers->latest, revision);
        if (!spec_has_changed(operation, i)) {
            continue;
        }
        map_put(&watchers->changed, step->key, max_u64(last_change(watchers, step->key), revision));
        map_put(&watchers->changed, SQ_KEY_ALL,
                max_u64(last_change(watchers, SQ_KEY_ALL), revision));
        if (step->kind == SQ_STEP_DELETE) {
            watchers->deleted = max_u64(watchers->deleted, revision);
        }
    }
}

/* -------------------------------------------------------------------------------------- watches */

static uint64_t draw_start(const struct watchers *watchers, struct workload_source *source)
{
    const struct spec_watch *spec = watchers->spec;
    const uint64_t drawn = rng_u64(&source->kinds) >> 32;
    if (drawn < spec->past_proportion) {
        const bool is_at_compaction = rng_below(&source->kinds, 2) == 0 && watchers->compacted > 0;
        return is_at_compaction ? watchers->compacted : draw_past(watchers, source);
    }
    if (drawn < spec->past_proportion + spec->future_proportion) {
        return watchers->latest + 1 + rng_below(&source->amounts, spec->distance_max);
    }
    return 0;
}

/* A random member of the cluster, by its index in the group. */
static uint32_t draw_node(const struct watchers *watchers, struct workload_source *source)
{
    uint32_t index = 0;
    do {
        index = (uint32_t)rng_below(&source->amounts, watchers->node_count);
    } while (node_is_absent(watchers->nodes, watchers->node_count, index));
    return index;
}

/* Polls the watcher's watch, or opens one. */
static void follow(struct watchers *watchers, struct watcher *watcher,
                   struct workload_source *source, struct workload_call *call)
{
    if (watcher->id != 0) {
        workload_add_step(call, SQ_STEP_POLL, watcher->key)->value = ++watcher->polls;
    } else {
        watcher->id = workload_new_value(watchers->workload);
        watcher->polls = 0;
        watcher->stall_ns = 0;
        watcher->is_broken = false;
        watcher->node =
            watchers->spec->node > 0 ? watchers->spec->node - 1 : draw_node(watchers, source);
        workload_add_step(call, SQ_STEP_WATCH, watcher->key)->value = watcher->next;
    }
    if (rng_chance(&source->kinds, watchers->spec->progress_proportion)) {
        workload_add_step(call, SQ_STEP_PROGRESS, watcher->key);
    }
}

static void address(struct watchers *watchers, uint32_t actor, struct workload_call *call)
{
    struct watcher *watcher = &watchers->items[actor];
    for (uint32_t i = 0; i < call->step_count; i++) {
        call->steps[i].other = watcher->id;
    }
    watcher->is_busy = true;
    call->actor = actor;
    call->has_node = true;
    call->node = watcher->node;
}

/* Returns false if every watcher is busy. */
static bool draw_watcher(struct watchers *watchers, struct workload_source *source, int64_t now_ns,
                         struct workload_call *call)
{
    const struct spec_watch *spec = watchers->spec;
    for (uint32_t i = 0; i < spec->watcher_count; i++) {
        const uint32_t actor = watchers->turn;
        struct watcher *watcher = &watchers->items[actor];
        watchers->turn = (actor + 1) % spec->watcher_count;
        if (watcher->is_busy) {
            continue;
        }
        if (watcher->id == 0 && now_ns >= watcher->end_ns) {
            const bool is_all = rng_chance(&source->kinds, spec->all_keys_proportion);
            watcher->key = is_all ? SQ_KEY_ALL : draw_key(watchers, source);
            watcher->next = draw_start(watchers, source);
            watcher->end_ns = time_add(now_ns, spec->duration_ns);
        }
        const bool is_stalled = watcher->stall_ns != 0 && now_ns >= watcher->stall_ns;
        const bool is_over = now_ns >= watcher->end_ns && watcher->polls > 0 && !is_stalled;
        if (watcher->id != 0 && (watcher->is_broken || is_over)) {
            workload_add_step(call, SQ_STEP_CANCEL, watcher->key);
        } else {
            follow(watchers, watcher, source, call);
        }
        address(watchers, actor, call);
        return true;
    }
    return false;
}

static void note_events(const struct watchers *watchers, struct watcher *watcher,
                        const struct sq_operation *poll)
{
    const uint64_t before = watcher->next;
    bool may_continue = false; /* the next poll may have more changes of the same revision */
    for (uint64_t i = 0; i < spec_event_count(poll); i++) {
        const struct sq_watch_event event = spec_event_at(spec_results(poll, 0), i);
        if (event.kind == SQ_EVENT_COMPACTED) {
            watcher->id = 0;
            watcher->next = event.revision;
            watcher->is_up_to_date = watcher->is_final;
            return;
        }
        watcher->next = max_u64(watcher->next, event.revision + 1);
        may_continue = event.kind != SQ_EVENT_PROGRESS;
    }
    const bool is_behind = watcher->next <= last_change(watchers, watcher->key);
    if (!is_behind || watcher->next > before) {
        watcher->stall_ns = 0;
    } else if (watcher->stall_ns == 0) {
        watcher->stall_ns = time_add(poll->completed, STALL_NS);
    }
    watcher->is_up_to_date = watcher->is_final && !is_behind && !may_continue;
}

/* --------------------------------------------------------------------------------------- public */

void watchers_draw(struct watchers *watchers, struct workload_source *source, int64_t now_ns,
                   struct workload_call *call)
{
    const struct spec_watch *spec = watchers->spec;
    const uint64_t drawn = rng_u64(&source->kinds) >> 32;
    if (drawn < spec->poll_proportion) {
        if (draw_watcher(watchers, source, now_ns, call)) {
            return;
        }
    } else if (drawn < spec->poll_proportion + spec->compact_proportion && watchers->latest > 0) {
        draw_compaction(watchers, source, call);
        return;
    }
    if (rng_chance(&source->kinds, watchers->workload->spec->update_proportion)) {
        draw_update(watchers, source, call);
    } else {
        draw_get(watchers, source, rng_chance(&source->kinds, spec->past_read_proportion), call);
    }
}

void watchers_complete(struct watchers *watchers, uint32_t actor,
                       const struct sq_operation *operation)
{
    const bool has_results = spec_has_results(operation);
    if (actor == WORKLOAD_NO_ACTOR) {
        if (has_results) {
            note_revisions(watchers, operation);
        }
        return;
    }
    struct watcher *watcher = &watchers->items[actor];
    const uint32_t kind = operation->steps[0].kind;
    ASSERT(watcher->is_busy);
    watcher->is_busy = false;
    if (kind == SQ_STEP_CANCEL || operation->status == SQ_E_KEY_NOT_FOUND ||
        (kind == SQ_STEP_WATCH && operation->outcome == SQ_OUTCOME_FAIL)) {
        watcher->id = 0;
    } else if (!has_results || (kind == SQ_STEP_WATCH && operation->attempts > 1)) {
        /* After a restart of the node, a late attempt could open the watch at another revision. */
        watcher->is_broken = true;
    } else if (kind == SQ_STEP_POLL) {
        note_events(watchers, watcher, operation);
    } else if (watcher->next == 0) {
        watcher->next = spec_results(operation, 0)[0] + 1;
    }
}

bool watchers_draw_final(struct watchers *watchers, uint32_t actor, struct workload_source *source,
                         struct workload_call *call)
{
    struct watcher *watcher = &watchers->items[actor];
    if (watcher->is_busy || watcher->is_up_to_date) {
        return false;
    }
    watcher->is_final = true;
    if (watcher->id == 0 || watcher->is_broken) {
        watcher->id = 0;
        watcher->key = SQ_KEY_ALL;
        watcher->next = last_change(watchers, SQ_KEY_ALL);
    }
    follow(watchers, watcher, source, call);
    address(watchers, actor, call);
    return true;
}

bool watchers_are_up_to_date(const struct watchers *watchers)
{
    for (uint32_t i = 0; i < watchers->spec->watcher_count; i++) {
        if (!watchers->items[i].is_up_to_date) {
            return false;
        }
    }
    return true;
}
