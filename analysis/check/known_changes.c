/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each put has a unique value, which identifies its operation. Deletes have none, so they are
 * counted per key: an operation explains one unacknowledged delete for each attempt that may have
 * taken effect unnoticed. */
#include "analysis/check/known_changes.h"

#include "sim/base/order.h"

#include <inttypes.h>
#include <stdio.h>

struct builder {
    struct known_changes *changes;
    struct check *check;
    uint32_t blamed;
    struct map writers;   /* value -> index of the operation that puts it */
    struct map revisions; /* operation ID -> the revision of its first known effect */
    struct map owners;    /* revision -> index of the operation that it was acknowledged to */
};

struct coordination_text known_change_name(const struct known_change *change)
{
    struct coordination_text name;
    if (change->value == 0) {
        (void)snprintf(name.text, sizeof(name.text),
                       "the delete of key %" PRIu64 " at revision %" PRIu64, change->key,
                       change->revision);
    } else {
        (void)snprintf(name.text, sizeof(name.text),
                       "the put of %" PRIu64 " to key %" PRIu64 " at revision %" PRIu64,
                       change->value, change->key, change->revision);
    }
    return name;
}

static int compare_changes(const void *left, const void *right)
{
    const struct known_change *a = left;
    const struct known_change *b = right;
    return a->key != b->key ? compare_u64(&a->key, &b->key)
                            : compare_u64(&a->revision, &b->revision);
}

uint32_t known_changes_seek(const struct known_changes *changes, uint64_t key, uint64_t revision)
{
    const struct known_change wanted = {.key = key, .revision = revision};
    return lower_bound(&wanted, changes->items.items, changes->items.count, sizeof(wanted),
                       compare_changes);
}

struct known_change *known_changes_latest(const struct known_changes *changes, uint64_t key,
                                          uint64_t revision)
{
    const uint32_t after = revision < UINT64_MAX ? known_changes_seek(changes, key, revision + 1)
                                                 : known_changes_seek(changes, key + 1, 0);
    struct known_change *change = after > 0 ? known_changes_at(changes, after - 1) : NULL;
    return change != NULL && change->key == key ? change : NULL;
}

bool known_changes_take_delete(struct known_changes *changes, uint64_t key)
{
    uint64_t *count = map_find(&changes->deletes, key);
    if (count == NULL || *count == 0) {
        return false;
    }
    (*count)--;
    return true;
}

/* ------------------------------------------------------------------------------------- requests */

static void add_update(struct builder *builder, uint32_t index)
{
    const struct sq_operation *operation = coordination_at(builder->check, index);
    const bool has_results = spec_has_results(operation);
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        if (step->kind == SQ_STEP_PUT) {
            map_put(&builder->writers, step->value, index);
        } else if (step->kind == SQ_STEP_DELETE) {
            const uint64_t *count = map_find(&builder->changes->deletes, step->key);
            map_put(&builder->changes->deletes, step->key,
                    (count != NULL ? *count : 0) +
                        coordination_hidden_effects(builder->check, operation));
        }
        if (!has_results || !spec_has_changed(operation, i)) {
            continue;
        }
        const struct known_change change = {.key = step->key,
                                            .revision = spec_results(operation, i)[0],
                                            .value = step->kind == SQ_STEP_PUT ? step->value : 0,
                                            .source = operation,
                                            .is_acknowledged = true};
        vec_append(&builder->changes->items, &change);
        map_put(&builder->revisions, operation->id, change.revision);
        map_put(&builder->owners, change.revision, index);
    }
}

/* --------------------------------------------------------------------------------- observations */

/* `other` is the operation that contradicts the change, and `reason` says how. */
static void reject(const struct builder *builder, const struct known_change *change,
                   const char *anomaly, const struct sq_operation *other, const char *reason)
{
    const uint32_t kind =
        change->source->steps[0].kind == SQ_STEP_POLL ? SQ_STEP_POLL : SQ_STEP_GET;
    if (kind == builder->blamed) {
        coordination_violate(builder->check, anomaly, change->source, other,
                             "%s %s showed %s, but %s%s%s", kind == SQ_STEP_POLL ? "poll" : "read",
                             coordination_name(builder->check, change->source).text,
                             known_change_name(change).text,
                             other != NULL ? coordination_name(builder->check, other).text : "",
                             other != NULL ? " " : "", reason);
    }
}

static bool has_put(const struct sq_operation *operation, const struct known_change *change)
{
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        if (step->kind == SQ_STEP_PUT && step->key == change->key && step->value == change->value) {
            return true;
        }
    }
    return false;
}

static void add_observed_put(struct builder *builder, const struct known_change *change)
{
    const uint64_t *index = map_find(&builder->writers, change->value);
    const struct sq_operation *writer =
        index != NULL ? coordination_at(builder->check, (uint32_t)*index) : NULL;
    if (writer == NULL || !has_put(writer, change)) {
        reject(builder, change, "unwritten-value", NULL, "no client put that value to that key");
        return;
    }
    const uint64_t effects =
        (uint64_t)coordination_hidden_effects(builder->check, writer) + spec_has_results(writer);
    const uint64_t *revision = map_find(&builder->revisions, writer->id);
    if (effects == 0) {
        reject(builder, change, "aborted-write", writer, "had that put and failed");
    } else if (effects == 1 && revision != NULL && *revision != change->revision) {
        char reason[80];
        (void)snprintf(reason, sizeof(reason), "was sent once and took effect at revision %" PRIu64,
                       *revision);
        reject(builder, change, "wrong-revision", writer, reason);
    } else {
        map_put(&builder->revisions, writer->id, change->revision);
        vec_append(&builder->changes->items, change);
    }
}

static void add_observations(struct builder *builder, const struct sq_operation *operation)
{
    const bool is_poll = operation->steps[0].kind == SQ_STEP_POLL;
    for (uint64_t i = 0; is_poll && i < spec_event_count(operation); i++) {
        const struct sq_watch_event event = spec_event_at(spec_results(operation, 0), i);
        struct known_change change = {event.key, event.revision, event.value, .source = operation};
        if (event.kind == SQ_EVENT_PUT) {
            add_observed_put(builder, &change);
        } else if (event.kind == SQ_EVENT_DELETE) {
            change.value = 0;
            vec_append(&builder->changes->items, &change);
        }
    }
    for (uint32_t i = 0; i < operation->step_count; i++) {
        const struct sq_step *step = &operation->steps[i];
        const uint64_t *results = spec_results(operation, i);
        if (step->kind == SQ_STEP_GET && results[1] != 0) {
            add_observed_put(builder, &(struct known_change){step->key, results[2], results[1],
                                                             .source = operation});
        }
    }
}

/* `previous` is the last change that was kept. Acknowledged changes come before observed ones. */
static bool is_kept(struct builder *builder, const struct known_change *change,
                    const struct known_change *previous)
{
    if (previous != NULL && compare_changes(previous, change) == 0) {
        if (previous->value != change->value && !change->is_acknowledged) {
            reject(builder, change, "conflicting-change", previous->source,
                   "showed another change of that key at that revision");
        }
        return false;
    }
    if (change->is_acknowledged) {
        return true;
    }
    const uint64_t *owner = map_find(&builder->owners, change->revision);
    if (owner != NULL) {
        reject(builder, change, "conflicting-change",
               coordination_at(builder->check, (uint32_t)*owner),
               "created that revision and did not change that key");
        return false;
    }
    if (change->value == 0 && !known_changes_take_delete(builder->changes, change->key)) {
        reject(builder, change, "unwritten-delete", NULL, "no client's delete can have caused it");
        return false;
    }
    return true;
}

void known_changes_init(struct known_changes *changes, struct check *check, uint32_t blamed)
{
    struct builder builder = {.changes = changes, .check = check, .blamed = blamed};
    vec_init(&changes->items, sizeof(struct known_change), UINT32_MAX);
    map_init(&changes->deletes);
    map_init(&builder.writers);
    map_init(&builder.revisions);
    map_init(&builder.owners);
    for (uint32_t i = 0; i < coordination_count(check); i++) {
        add_update(&builder, i);
    }
    for (uint32_t i = 0; i < coordination_count(check); i++) {
        if (spec_has_results(coordination_at(check, i))) {
            add_observations(&builder, coordination_at(check, i));
        }
    }
    vec_sort(&changes->items, compare_changes);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < changes->items.count; i++) {
        const struct known_change change = *known_changes_at(changes, i);
        if (is_kept(&builder, &change, kept > 0 ? known_changes_at(changes, kept - 1) : NULL)) {
            *known_changes_at(changes, kept++) = change;
        }
    }
    changes->items.count = kept;
    map_release(&builder.writers);
    map_release(&builder.revisions);
    map_release(&builder.owners);
}

void known_changes_release(struct known_changes *changes)
{
    vec_release(&changes->items);
    map_release(&changes->deletes);
}
