/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The store favors simplicity: it searches its arrays linearly, and a compaction hides old changes
 * without freeing them. */
#include "store.h"

#include "../plant.h"

#define MS           INT64_C(1000000)
#define TTL_MS_MAX   (INT64_C(1) << 40)
#define WATCH_IDLE   (60000 * MS) /* idle time after which a watch is dropped */
#define ACCESS_STEPS (1U << SQ_STEP_PUT | 1U << SQ_STEP_DELETE | 1U << SQ_STEP_GET)

/* Each item begins with a 64-bit word, which array_find compares. */
struct array {
    void *items;
    size_t item_size;
    size_t count;
    size_t capacity;
};

struct change {
    uint64_t key;
    uint64_t revision;
    uint64_t value; /* 0: a delete */
};

struct watch {
    uint64_t id;
    uint64_t key;
    uint64_t next; /* the first revision that it has not examined */
    uint64_t polls;
    sq_time polled;
    bool wants_progress;
};

struct lease {
    uint64_t id;
    sq_time ttl;
    sq_time expiry;
};

struct lock {
    uint64_t key;
    uint64_t holder; /* a lease, which may have ended */
    uint64_t token;
    uint64_t resource;
};

struct mvcc_store {
    struct sq_env *env;
    struct array changes; /* by revision */
    struct array watches;
    struct array leases;
    struct array locks;
    uint64_t revision;
    uint64_t compacted;
};

static void *array_at(const struct array *array, size_t index)
{
    return (char *)array->items + index * array->item_size;
}

static void *array_add(struct sq_env *env, struct array *array)
{
    if (array->count == array->capacity) {
        array->capacity = array->capacity == 0 ? 16 : 2 * array->capacity;
        array->items = env->mem->realloc(env, array->items, array->capacity * array->item_size);
    }
    return array_at(array, array->count++);
}

static void *array_find(const struct array *array, uint64_t id)
{
    for (size_t i = 0; i < array->count; i++) {
        if (*(const uint64_t *)array_at(array, i) == id) {
            return array_at(array, i);
        }
    }
    return NULL;
}

/* NULL is fine. The last item takes the place of the removed one. */
static void array_remove(struct array *array, void *item)
{
    if (item != NULL) {
        memmove(item, array_at(array, --array->count), array->item_size);
    }
}

static void add_word(struct mvcc_response *response, uint64_t word)
{
    response->words[response->count++] = word;
}

static sq_time now_of(const struct mvcc_store *store)
{
    return store->env->clock->monotonic(store->env);
}

/* ----------------------------------------------------------------------------------------- keys */

/* The index of the first change at or after the revision. */
static size_t seek(const struct mvcc_store *store, uint64_t revision)
{
    size_t low = 0;
    for (size_t high = store->changes.count; low < high;) {
        const size_t middle = low + (high - low) / 2;
        if (((const struct change *)array_at(&store->changes, middle))->revision < revision) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* The put that a read at the revision sees, or zeros. */
static struct change lookup(const struct mvcc_store *store, uint64_t key, uint64_t revision)
{
    for (size_t i = seek(store, revision + 1); i > 0; i--) {
        const struct change *change = array_at(&store->changes, i - 1);
        if (change->key == key) {
            return change->value != 0 ? *change : (struct change){0};
        }
    }
    return (struct change){0};
}

static enum sq_status run_transaction(struct mvcc_store *store, const struct sq_step *steps,
                                      uint32_t count, struct mvcc_response *response)
{
    const uint64_t before = store->revision;
    bool has_change = false;
    for (uint32_t i = 0; i < count; i++) {
        const struct sq_step *step = &steps[i];
        if (step->kind == SQ_STEP_GET && step->value > before) {
            return SQ_E_ABORT;
        }
        if (step->kind == SQ_STEP_GET && step->value != 0 && step->value < store->compacted) {
            return SQ_E_PRECONDITION;
        }
        has_change = has_change || step->kind == SQ_STEP_PUT ||
                     (step->kind == SQ_STEP_DELETE && lookup(store, step->key, before).value != 0);
    }
    store->revision += has_change;
    for (uint32_t i = 0; i < count; i++) {
        const struct sq_step *step = &steps[i];
        const bool is_get = step->kind == SQ_STEP_GET;
        const bool is_put = step->kind == SQ_STEP_PUT;
        const bool is_past = is_get && step->value != 0 && !PLANTED(store->env, PAST_READS_LATEST);
        const struct change found =
            is_put ? (struct change){0} : lookup(store, step->key, is_past ? step->value : before);
        add_word(response, is_get ? 3 : is_put ? 1 : 2);
        add_word(response, store->revision);
        if (is_get) {
            add_word(response, found.value);
            add_word(response, found.revision);
        } else if (!is_put) {
            add_word(response, found.value != 0);
        }
        if (is_put || (!is_get && found.value != 0)) {
            *(struct change *)array_add(store->env, &store->changes) =
                (struct change){step->key, store->revision, is_put ? step->value : 0};
        }
    }
    return SQ_OK;
}

static enum sq_status compact(struct mvcc_store *store, uint64_t revision)
{
    if (revision <= store->compacted || revision > store->revision) {
        return revision <= store->compacted ? SQ_E_PRECONDITION : SQ_E_ABORT;
    }
    store->compacted = revision;
    return SQ_OK;
}

/* -------------------------------------------------------------------------------------- watches */

static enum sq_status open_watch(struct mvcc_store *store, const struct sq_step *step,
                                 struct mvcc_response *response)
{
    for (size_t i = store->watches.count; i > 0; i--) {
        struct watch *watch = array_at(&store->watches, i - 1);
        array_remove(&store->watches, now_of(store) - watch->polled > WATCH_IDLE ? watch : NULL);
    }
    if (array_find(&store->watches, step->other) != NULL) {
        return SQ_E_KEY_EXISTS;
    }
    *(struct watch *)array_add(store->env, &store->watches) =
        (struct watch){.id = step->other,
                       .key = step->key,
                       .next = step->value != 0 ? step->value : store->revision + 1,
                       .polled = now_of(store)};
    add_word(response, store->revision);
    return SQ_OK;
}

static void add_event(struct mvcc_response *response, struct sq_watch_event event)
{
    memcpy(&response->words[response->count], &event, sizeof(event));
    response->count += SQ_WATCH_EVENT_WORDS;
}

/* A response ends with a whole revision. */
static void add_changes(const struct mvcc_store *store, struct watch *watch,
                        struct mvcc_response *response)
{
    uint32_t count = 0;
    for (size_t i = seek(store, watch->next); i < store->changes.count; i++) {
        const struct change *change = array_at(&store->changes, i);
        const bool is_delete = change->value == 0;
        if (count >= MVCC_POLL_EVENTS_MAX && change->revision >= watch->next) {
            return;
        }
        watch->next = change->revision + 1;
        if (PLANTED(store->env, TOMBSTONE_COMPACTED) && is_delete &&
            change->revision == store->compacted) {
            continue;
        }
        if (watch->key == SQ_KEY_ALL || watch->key == change->key) {
            add_event(response,
                      (struct sq_watch_event){is_delete ? SQ_EVENT_DELETE : SQ_EVENT_PUT,
                                              change->revision, change->key, change->value});
            count++;
        }
    }
}

static enum sq_status poll_watch(struct mvcc_store *store, const struct sq_step *step,
                                 struct mvcc_response *response)
{
    struct watch *watch = array_find(&store->watches, step->other);
    const struct sq_watch_event progress = {.kind = SQ_EVENT_PROGRESS, .revision = store->revision};
    if (watch == NULL || step->value != watch->polls + 1) {
        return SQ_E_KEY_NOT_FOUND;
    }
    watch->polls++;
    watch->polled = now_of(store);
    if (watch->next < store->compacted) {
        add_event(response, (struct sq_watch_event){.kind = SQ_EVENT_COMPACTED,
                                                    .revision = store->compacted});
        array_remove(&store->watches, watch);
        return SQ_OK;
    }
    if (PLANTED(store->env, PROGRESS_OVERTAKES) && watch->wants_progress &&
        watch->next <= store->revision) {
        add_event(response, progress);
    }
    add_changes(store, watch, response);
    if (watch->wants_progress && watch->next == store->revision + 1) {
        watch->wants_progress = false;
        add_event(response, progress);
    }
    return SQ_OK;
}

/* ----------------------------------------------------------------------------- leases and locks */

static struct lock *lock_of(struct mvcc_store *store, uint64_t key)
{
    struct lock *lock = array_find(&store->locks, key);
    if (lock == NULL) {
        lock = array_add(store->env, &store->locks);
        *lock = (struct lock){.key = key};
    }
    return lock;
}

static enum sq_status run_lease_step(struct mvcc_store *store, const struct sq_step *step,
                                     struct mvcc_response *response)
{
    struct lease *lease = array_find(&store->leases, step->value);
    struct lock *lock = lock_of(store, step->key);
    const bool is_held = array_find(&store->leases, lock->holder) != NULL;
    const sq_time ttl = (step->other < TTL_MS_MAX ? (sq_time)step->other : TTL_MS_MAX) * MS;
    switch (step->kind) {
    case SQ_STEP_GRANT:
        if (lease != NULL) {
            return SQ_E_KEY_EXISTS;
        }
        *(struct lease *)array_add(store->env, &store->leases) =
            (struct lease){step->value, ttl, now_of(store) + ttl};
        add_word(response, (uint64_t)(ttl / MS));
        return SQ_OK;
    case SQ_STEP_RENEW:
        if (lease != NULL && !PLANTED(store->env, RENEWAL_FORGOTTEN)) {
            lease->expiry = now_of(store) + lease->ttl;
        }
        return lease != NULL ? SQ_OK : SQ_E_PRECONDITION;
    case SQ_STEP_REVOKE:
        array_remove(&store->leases, lease);
        return SQ_OK;
    case SQ_STEP_LOCK:
        if (lease == NULL || (is_held && lock->holder != lease->id)) {
            return SQ_E_PRECONDITION;
        }
        lock->token += !is_held;
        lock->holder = lease->id;
        add_word(response, lock->token);
        return SQ_OK;
    default:
        if (step->other != 0 && step->other != lock->token && !PLANTED(store->env, TOKEN_IGNORED)) {
            return SQ_E_PRECONDITION;
        }
        add_word(response, lock->resource);
        lock->resource = step->value;
        return SQ_OK;
    }
}

uint64_t mvcc_find_expired(const struct mvcc_store *store)
{
    for (size_t i = 0; i < store->leases.count; i++) {
        const struct lease *lease = array_at(&store->leases, i);
        if (lease->expiry <= now_of(store)) {
            return lease->id;
        }
    }
    return 0;
}

/* ------------------------------------------------------------------------------------- requests */

static enum sq_status run_step(struct mvcc_store *store, const struct sq_step *step,
                               struct mvcc_response *response)
{
    struct watch *watch = array_find(&store->watches, step->other);
    switch (step->kind) {
    case SQ_STEP_COMPACT:
        return compact(store, step->value);
    case SQ_STEP_WATCH:
        return open_watch(store, step, response);
    case SQ_STEP_POLL:
        return poll_watch(store, step, response);
    case SQ_STEP_PROGRESS:
        if (watch != NULL) {
            watch->wants_progress = true;
        }
        return SQ_OK;
    case SQ_STEP_CANCEL:
        array_remove(&store->watches, watch);
        return SQ_OK;
    default:
        return run_lease_step(store, step, response);
    }
}

enum sq_status mvcc_run(struct mvcc_store *store, const struct sq_step *steps, uint32_t count,
                        struct mvcc_response *response)
{
    enum sq_status status = SQ_OK;
    response->count = 0;
    if ((ACCESS_STEPS >> steps[0].kind & 1) != 0) {
        return run_transaction(store, steps, count, response);
    }
    for (uint32_t i = 0; i < count && status == SQ_OK; i++) {
        const uint64_t place = response->count++;
        status = run_step(store, &steps[i], response);
        response->words[place] = response->count - place - 1;
    }
    return status;
}

bool mvcc_is_valid(const struct sq_step *steps, uint32_t count)
{
    uint32_t kinds = 0;
    for (uint32_t i = 0; i < count; i++) {
        kinds |= steps[i].kind < 32 ? 1U << steps[i].kind : 1;
    }
    if (count == 0 || (kinds & ~(SQ_REVISION_STEPS | SQ_LEASE_STEPS)) != 0) {
        return false;
    }
    return count == 1 || (kinds & ~ACCESS_STEPS) == 0 ||
           (count == 2 && steps[1].kind == SQ_STEP_PROGRESS &&
            (steps[0].kind == SQ_STEP_WATCH || steps[0].kind == SQ_STEP_POLL));
}

bool mvcc_is_durable(const struct sq_step *steps, uint32_t count)
{
    const uint32_t durable = 1U << SQ_STEP_PUT | 1U << SQ_STEP_DELETE | 1U << SQ_STEP_COMPACT |
                             (SQ_LEASE_STEPS & ~(1U << SQ_STEP_RENEW));
    for (uint32_t i = 0; i < count; i++) {
        if ((durable >> steps[i].kind & 1) != 0) {
            return true;
        }
    }
    return false;
}

void mvcc_resume(struct mvcc_store *store)
{
    for (size_t i = 0; i < store->leases.count; i++) {
        struct lease *lease = array_at(&store->leases, i);
        lease->expiry = now_of(store) + lease->ttl;
    }
    while (PLANTED(store->env, REVISION_FROM_LAST_PUT) && store->changes.count > 0) {
        const struct change *last = array_at(&store->changes, store->changes.count - 1);
        store->revision = last->revision;
        if (last->value != 0) {
            break;
        }
        store->changes.count--;
    }
}

struct mvcc_store *mvcc_store_new(struct sq_env *env)
{
    struct mvcc_store *store = env->mem->alloc(env, sizeof(*store));
    *store = (struct mvcc_store){.env = env,
                                 .changes = {.item_size = sizeof(struct change)},
                                 .watches = {.item_size = sizeof(struct watch)},
                                 .leases = {.item_size = sizeof(struct lease)},
                                 .locks = {.item_size = sizeof(struct lock)},
                                 .revision = 1};
    return store;
}
