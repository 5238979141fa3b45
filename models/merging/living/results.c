/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Publishes query results. A result covers all changes in the views of its keys, so the number of
 * those changes tracks how far the consumer has got. Its value is updated incrementally, by the
 * difference that each change makes. */
#include "results.h"

#include "../../plant.h"

/* A view's contribution to the result of its group. */
struct part {
    struct part *next; /* next part of the same result */
    const struct view *view;
    struct result *result;
    uint64_t value;   /* the key's last value */
    uint32_t changes; /* behind that */
};

/* The result of a group of keys. */
struct result {
    struct result *next;        /* next result to send */
    struct result *next_missed; /* next missed result */
    struct results *results;
    struct part *parts;
    uint64_t key; /* the number of the group */
    uint64_t value;
    uint64_t changes;   /* behind it */
    uint64_t audited;   /* `changes` when the value was last compared with the views */
    uint64_t taken;     /* changes that the consumer has */
    uint64_t told;      /* changes in the result in flight; 0: none is in flight */
    sq_time changed_at; /* time of the first unsent change; 0: none */
    sq_time told_of;    /* time of the first change in the result in flight */
    uint32_t missed_at; /* tick of a missed result without a reminder yet */
    bool is_waiting;    /* in the list of results to send */
    bool is_missed;
    bool is_listed; /* in the list of missed results, some of which are settled */
    bool was_reminded;
};

static void count(const struct results *results, const char *name, uint64_t more)
{
    if (more > 0) {
        results->env->trace->see(results->env, SQ_SEE_COUNTER, more, 0, 0, name);
    }
}

static void enqueue(struct results *results, struct result *result)
{
    if (result->is_waiting || result->told > 0) {
        return;
    }
    result->is_waiting = true;
    result->is_missed = false;
    result->next = NULL;
    *(results->first == NULL ? &results->first : &results->last->next) = result;
    results->last = result;
    results->env->fiber->unpark(results->env, results->publisher);
}

/* -------------------------------------------------------------------------------------- queries */

/* Returns the index of a group's result, or the index at which to insert it. */
static uint32_t place_of(const struct results *results, uint64_t key)
{
    uint32_t low = 0;
    uint32_t high = results->count;
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (results->items[middle]->key < key) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static struct result *find_or_add(struct results *results, uint64_t key)
{
    struct sq_env *env = results->env;
    const uint32_t place = place_of(results, key);
    if (place < results->count && results->items[place]->key == key) {
        return results->items[place];
    }
    if (results->count == results->room) {
        results->room = 2 * results->room + 8;
        results->items =
            env->mem->realloc(env, results->items, results->room * sizeof(struct result *));
    }
    memmove(&results->items[place + 1], &results->items[place],
            (results->count - place) * sizeof(struct result *));
    struct result *result = env->mem->alloc(env, sizeof(*result));
    *result = (struct result){.key = key, .results = results};
    results->items[place] = result;
    results->count++;
    return result;
}

static struct part *part_of(struct results *results, struct view *view)
{
    struct sq_env *env = results->env;
    if (view->note == NULL) {
        struct result *result = find_or_add(results, view->key / results->group_by);
        struct part *part = env->mem->alloc(env, sizeof(*part));
        *part = (struct part){.next = result->parts, .view = view, .result = result};
        result->parts = part;
        view->note = part;
    }
    return view->note;
}

/* Returns the key's value, or 0 if it has none. */
static uint64_t read_view(const struct results *results, const struct view *view)
{
    const struct merge_update update = {.step = {.kind = SQ_STEP_READ, .key = view->key}};
    struct merge_buffer state = {.env = results->env};
    struct merge_buffer answer = {.env = results->env};
    uint64_t value = 0;
    (void)results->views->type->apply(&state, &answer, merge_buffer_bytes(&view->state), &update);
    if (answer.size >= sizeof(value)) {
        memcpy(&value, answer.data, sizeof(value));
    }
    merge_buffer_release(&answer);
    merge_buffer_release(&state);
    return value;
}

void results_on_update(struct results *results, struct view *view)
{
    struct sq_env *env = results->env;
    if (results->publisher == 0) {
        return;
    }
    struct part *part = part_of(results, view);
    struct result *result = part->result;
    const uint64_t value = read_view(results, view);
    result->value += value - (PLANTED(env, OLD_PART_STAYS) ? 0 : part->value);
    result->changes += view->folded - part->changes;
    part->value = value;
    part->changes = view->folded;
    result->changed_at = result->changed_at == 0 ? env->clock->monotonic(env) : result->changed_at;
    enqueue(results, result);
}

/* Recomputes the sum of the views whenever the number of changes has grown by half. */
static void audit(const struct results *results, struct result *result)
{
    uint64_t sum = 0;
    if (result->changes < result->audited + result->audited / 2 + 1) {
        return;
    }
    for (const struct part *part = result->parts; part != NULL; part = part->next) {
        sum += read_view(results, part->view);
    }
    results->env->trace->always(results->env, sum == result->value, "living.result-is-sum",
                                "a result is not what the keys of its group read as together");
    result->audited = result->changes;
}

/* ------------------------------------------------------------------------------------- failures */

static void miss(struct results *results, struct result *result)
{
    struct sq_env *env = results->env;
    count(results, "living.results-missed", 1);
    result->changed_at = result->told_of;
    result->is_missed = true;
    result->missed_at = results->ticks;
    if (!result->is_listed) {
        result->is_listed = true;
        result->next_missed = results->missed;
        results->missed = result;
    }
    if (!result->was_reminded || !PLANTED(env, REMINDED_ONCE)) {
        env->clock->start(env, results->remind_after, results->timer_tag + result->key);
    }
}

void results_remind(struct results *results, uint64_t key)
{
    struct result *result = results->items[place_of(results, key)];
    if (result->is_missed) { /* no later change has led to a result meanwhile */
        count(results, "living.reminders", 1);
        result->was_reminded = true;
        enqueue(results, result);
    }
}

void results_tick(struct results *results)
{
    struct sq_env *env = results->env;
    struct result **link = &results->missed;
    uint64_t lacking = results->under_way;
    if (results->publisher == 0) {
        return;
    }
    results->ticks++;
    while (*link != NULL) {
        struct result *result = *link;
        if (result->is_missed) {
            env->trace->always(env, results->ticks - result->missed_at <= results->patience,
                               "living.failure-reminded",
                               "a consumer did not take a result, and was not reminded of it");
            link = &result->next_missed;
            lacking++;
        } else {
            result->is_listed = false;
            *link = result->next_missed;
        }
    }
    for (const struct result *result = results->first; result != NULL; result = result->next) {
        lacking++;
    }
    env->trace->see(env, SQ_SEE_GAUGE, lacking, 0, 0, "living.results-waiting");
}

/* -------------------------------------------------------------------------------------- telling */

static void on_reply(struct sq_env *env, void *argument, enum sq_status status, const void *,
                     size_t)
{
    struct result *result = argument;
    struct results *results = result->results;
    const uint64_t told = result->told;
    result->told = 0;
    results->under_way--;
    if (status != SQ_OK) {
        miss(results, result);
        return;
    }
    env->trace->always(env, told > result->taken, "living.published-once",
                       "a consumer was told again of changes that it had taken");
    count(results, "living.results", 1);
    count(results, "living.results-shared", told - result->taken - 1);
    env->trace->see(env, SQ_SEE_GAUGE,
                    (uint64_t)(env->clock->monotonic(env) - result->told_of) / 1000, 0, 0,
                    "living.result-age-us");
    result->taken = told;
    result->was_reminded = false;
    if (result->changes > told || PLANTED(env, TOLD_AGAIN)) {
        enqueue(results, result);
    }
}

static void tell(struct results *results, struct result *result)
{
    struct sq_env *env = results->env;
    const struct sq_kv_request request = {
        .kind = SQ_KV_UPDATE, .key = result->key, .value = result->value};
    const struct sq_call_options call = {.group = results->consumer,
                                         .data = &request,
                                         .size = sizeof(request),
                                         .on_reply = on_reply,
                                         .argument = result,
                                         .has_index = true,
                                         .index = env->self - env->group_first};
    audit(results, result);
    results->under_way++;
    result->told = result->changes;
    result->told_of = result->changed_at;
    result->changed_at = 0;
    env->call->call_with(env, &call);
}

static void tell_all(struct sq_env *env, void *argument)
{
    struct results *results = argument;
    for (;;) {
        while (results->first == NULL || results->is_ignored) {
            env->fiber->park(env);
        }
        struct result *result = results->first;
        results->first = result->next;
        result->is_waiting = false;
        tell(results, result);
        if (results->pause > 0) {
            env->clock->sleep(env, results->pause);
        }
    }
}

bool results_ignore(struct results *results, bool is_ignored)
{
    results->is_ignored = is_ignored;
    if (results->publisher != 0) {
        results->env->fiber->unpark(results->env, results->publisher);
    }
    return results->publisher != 0;
}

void results_start(struct results *results)
{
    struct sq_env *env = results->env;
    if (env->self - env->group_first < env->call->group_size(env, results->consumer)) {
        results->publisher = env->fiber->spawn(env, tell_all, results);
    }
}
