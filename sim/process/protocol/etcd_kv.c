/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Registers, counters and lists on etcd. Steps that etcd has an operation for become one request.
 * Others, such as an append, are optimistic transactions: the client reads all keys of the request,
 * applies the steps to its copies, and writes them if no key has changed. Otherwise etcd returns
 * the new values, and the client tries again. */
#include "sim/process/protocol/etcd.h"

#include "sim/host/program/program_values.h"

#define POSTS_MAX 8 /* of one request; it then fails with SQ_E_CONFLICT */
#define WORD      sizeof(uint64_t)

/* The client's copy of a key. A register has no item or one. */
struct copy {
    struct etcd_key key;
    uint64_t revision;
    struct http_buffer items;
    bool is_changed;
};

struct copies {
    uint32_t count;
    struct copy copy[SQ_STEPS_MAX];
};

static struct etcd_key key_of(const struct sq_step *step)
{
    const bool is_list = step->kind >= SQ_STEP_APPEND && step->kind <= SQ_STEP_INCLUDE;
    const enum etcd_space space = is_list ? ETCD_LISTS : ETCD_REGISTERS;
    return (struct etcd_key){step->kind == SQ_STEP_ID ? ETCD_IDS : space, step->key};
}

static bool is_same(struct etcd_key one, struct etcd_key other)
{
    return one.space == other.space && one.number == other.number;
}

static bool is_read(const struct sq_step *step)
{
    return step->kind == SQ_STEP_READ || step->kind == SQ_STEP_LIST || step->kind == SQ_STEP_SCAN;
}

static struct copy *copy_of(struct copies *copies, const struct sq_step *step)
{
    for (uint32_t i = 0; i < copies->count; i++) {
        if (is_same(copies->copy[i].key, key_of(step))) {
            return &copies->copy[i];
        }
    }
    SHM_ASSERT(copies->count < SQ_STEPS_MAX);
    copies->copy[copies->count] = (struct copy){.key = key_of(step)};
    return &copies->copy[copies->count++];
}

/* One empty copy for each distinct key. */
static void copies_init(struct copies *copies, const struct etcd_call *call)
{
    copies->count = 0;
    for (uint32_t i = 0; i < call->step_count; i++) {
        copy_of(copies, &call->steps[i]);
    }
}

static void copies_release(struct copies *copies, struct sq_env *env)
{
    for (uint32_t i = 0; i < copies->count; i++) {
        env->mem->free(env, copies->copy[i].items.data);
    }
}

static uint64_t *items_of(const struct copy *copy)
{
    SHM_ASSERT(copy->items.size % WORD == 0);
    return (uint64_t *)(void *)copy->items.data;
}

/* ------------------------------------------------------------------------ steps on the client */

static bool has_item(const struct copy *copy, uint64_t item)
{
    bool has = false;
    for (size_t i = 0; i < copy->items.size / WORD && !has; i++) {
        has = items_of(copy)[i] == item;
    }
    return has;
}

static void add_item(struct etcd *etcd, struct copy *copy, uint64_t item)
{
    http_buffer_add(etcd->env, &copy->items, &item, WORD);
    copy->is_changed = true;
}

/* Lists grow at the end and shrink at the front, as in the checker of linearizability. */
static void apply_to_list(struct etcd *etcd, struct copy *copy, const struct sq_step *step)
{
    const size_t count = copy->items.size / WORD;
    if (step->kind == SQ_STEP_LIST) {
        const size_t rest = step->value < count ? count - step->value : 0;
        etcd_add_results(etcd, rest > 0 ? items_of(copy) + step->value : NULL,
                         step->other != 0 && step->other < rest ? step->other : rest);
    } else if (step->kind == SQ_STEP_APPEND) {
        const uint64_t at = count;
        add_item(etcd, copy, step->value);
        etcd_add_results(etcd, &at, 1);
    } else if (step->kind == SQ_STEP_INCLUDE) {
        if (!has_item(copy, step->value)) {
            add_item(etcd, copy, step->value);
        }
        etcd_add_results(etcd, NULL, 0);
    } else {
        etcd_add_results(etcd, items_of(copy), count > 0 ? 1 : 0);
        if (count > 0) {
            http_buffer_drop(&copy->items, WORD);
            copy->is_changed = true;
        }
    }
}

/* Adds the step's results to the reply. False: its precondition does not hold. */
static bool apply(struct etcd *etcd, struct copy *copy, const struct sq_step *step)
{
    SHM_ASSERT(is_same(copy->key, key_of(step)));
    if (copy->key.space == ETCD_LISTS) {
        apply_to_list(etcd, copy, step);
        return true;
    }
    SHM_ASSERT(copy->items.size <= WORD);
    const uint64_t old = copy->items.size > 0 ? items_of(copy)[0] : 0;
    if (step->kind == SQ_STEP_READ) {
        etcd_add_results(etcd, &old, copy->items.size > 0 ? 1 : 0);
        return true;
    }
    const uint64_t value = step->kind == SQ_STEP_ADD ? old + step->value : step->value;
    copy->items.size = 0;
    add_item(etcd, copy, value);
    etcd_add_results(etcd, NULL, 0);
    return step->kind == SQ_STEP_COMPARE
               ? old == step->other
               : step->kind != SQ_STEP_ADD || step->other == 0 || (int64_t)value >= 0;
}

static void read_copy(struct etcd *etcd, struct copy *copy, const char *range)
{
    SHM_ASSERT(copy->items.size == 0 && !copy->is_changed);
    const char *pair = etcd_read_pair(etcd, range, copy->key);
    copy->revision = etcd_read_number(etcd, pair, "mod_revision");
    if (copy->key.space == ETCD_LISTS) {
        etcd_read_list(etcd, pair, &copy->items);
    } else if (pair != NULL) {
        const uint64_t value = etcd_read_value(etcd, pair, copy->key.number);
        http_buffer_add(etcd->env, &copy->items, &value, WORD);
    }
}

/* ---------------------------------------------------------------------- optimistic transactions */

static enum sq_status on_copies(struct etcd_call *call, const char *result);

static void write_ranges(struct etcd_call *call)
{
    SHM_ASSERT(call->is_transaction);
    struct copies copies;
    copies_init(&copies, call);
    for (uint32_t i = 0; i < copies.count; i++) {
        etcd_begin(call, ETCD_RANGE, copies.copy[i].key);
        etcd_end(call);
    }
}

/* The results were computed before the write, and wait in call->results. */
static enum sq_status on_written(struct etcd_call *call, const char *result)
{
    SHM_ASSERT(call->put_count > 0);
    if (!json_is_true(json_find(result, "succeeded"))) {
        return on_copies(call, result);
    }
    struct etcd_responses responses = etcd_responses_of(call, result, call->put_count);
    for (uint32_t i = 0; i < call->put_count; i++) {
        etcd_next_response(&responses, ETCD_PUT);
    }
    http_buffer_add(call->etcd->env, &call->etcd->results, call->results.data, call->results.size);
    return SQ_OK;
}

static enum sq_status write_copies(struct etcd_call *call, const struct copies *copies)
{
    SHM_ASSERT(call->posts <= POSTS_MAX);
    struct etcd *etcd = call->etcd;
    if (call->posts == POSTS_MAX || etcd->env->clock->monotonic(etcd->env) > call->http.deadline) {
        return SQ_E_CONFLICT;
    }
    call->results.size = 0;
    http_buffer_add(etcd->env, &call->results, etcd->results.data, etcd->results.size);
    etcd_begin_transaction(call);
    for (uint32_t i = 0; i < copies->count; i++) {
        etcd_write_guard(etcd, copies->copy[i].key, false, copies->copy[i].revision);
    }
    etcd_write(etcd, "],\"success\":[");
    for (uint32_t i = 0; i < copies->count; i++) {
        const struct copy *copy = &copies->copy[i];
        if (copy->is_changed) {
            etcd_begin(call, ETCD_PUT, copy->key);
            etcd_write_value(etcd, items_of(copy), copy->items.size / WORD);
            etcd_end(call);
        }
    }
    etcd_write(etcd, "],\"failure\":[");
    write_ranges(call);
    etcd_write(etcd, "]}");
    return etcd_post(call, on_written);
}

/* The response has the current values of all keys. */
static enum sq_status on_copies(struct etcd_call *call, const char *result)
{
    struct etcd *etcd = call->etcd;
    struct copies copies;
    copies_init(&copies, call);
    struct etcd_responses responses = etcd_responses_of(call, result, copies.count);
    for (uint32_t i = 0; i < copies.count; i++) {
        read_copy(etcd, &copies.copy[i], etcd_next_response(&responses, ETCD_RANGE));
    }
    enum sq_status status = etcd->problem == NULL ? SQ_OK : SQ_E_CRASH;
    for (uint32_t i = 0; i < call->step_count && status == SQ_OK; i++) {
        const struct sq_step *step = &call->steps[i];
        status = apply(etcd, copy_of(&copies, step), step) ? SQ_OK : SQ_E_PRECONDITION;
    }
    call->put_count = 0;
    for (uint32_t i = 0; i < copies.count; i++) {
        call->put_count += copies.copy[i].is_changed ? 1 : 0;
    }
    if (status == SQ_OK && call->put_count > 0) {
        status = write_copies(call, &copies);
    }
    copies_release(&copies, etcd->env);
    return status;
}

/* ------------------------------------------------------------------------------ steps on etcd */

static enum etcd_operation operation_of(const struct etcd *etcd, const struct sq_step *step)
{
    return is_read(step)                              ? ETCD_RANGE
           : program_value_is_delete(etcd->env, step) ? ETCD_DELETE
                                                      : ETCD_PUT;
}

static void read_scan(struct etcd *etcd, const struct sq_step *step, const char *range)
{
    struct http_buffer words = {0};
    uint64_t lowest = step->key;
    for (const char *pair = json_first(json_find(range, "kvs")); pair != NULL;
         pair = json_next(pair)) {
        const uint64_t key = etcd_read_key(etcd, pair, ETCD_REGISTERS);
        const uint64_t both[] = {key, etcd_read_value(etcd, pair, key)};
        etcd_expect(etcd, key >= lowest, "the keys are not in ascending order");
        lowest = key + 1;
        http_buffer_add(etcd->env, &words, both, sizeof(both));
    }
    etcd_expect(etcd, words.size / (2 * WORD) <= step->value, "it has more pairs than `limit`");
    etcd_add_results(etcd, words.data, words.size / WORD);
    etcd->env->mem->free(etcd->env, words.data);
}

static bool has_step(const struct etcd_call *call, uint32_t kind)
{
    bool has = false;
    for (uint32_t i = 0; i < call->step_count; i++) {
        has = has || call->steps[i].kind == kind;
    }
    return has;
}

static enum sq_status on_direct(struct etcd_call *call, const char *result)
{
    struct etcd *etcd = call->etcd;
    if (call->is_transaction && !json_is_true(json_find(result, "succeeded"))) {
        etcd_expect(etcd, has_step(call, SQ_STEP_COMPARE),
                    "a transaction without comparisons cannot fail");
        /* The comparison may also have failed because the value is padded. */
        return on_copies(call, result);
    }
    struct etcd_responses responses = etcd_responses_of(call, result, call->step_count);
    for (uint32_t i = 0; i < call->step_count; i++) {
        const struct sq_step *step = &call->steps[i];
        const char *response = etcd_next_response(&responses, operation_of(etcd, step));
        if (step->kind == SQ_STEP_SCAN) {
            read_scan(etcd, step, response);
        } else if (is_read(step)) {
            struct copy copy = {.key = key_of(step)};
            read_copy(etcd, &copy, response);
            apply(etcd, &copy, step);
            etcd->env->mem->free(etcd->env, copy.items.data);
        } else { /* an ID is the revision of a write */
            const uint64_t revision = etcd_read_revision(etcd, result);
            etcd_add_results(etcd, &revision, step->kind == SQ_STEP_ID ? 1 : 0);
        }
    }
    return SQ_OK;
}

static void write_comparison(struct etcd *etcd, const struct sq_step *step)
{
    SHM_ASSERT(step->kind == SQ_STEP_COMPARE);
    if (step->other == 0) {
        etcd_write_guard(etcd, key_of(step), true, 0);
        return;
    }
    etcd_write(etcd, "{\"target\":\"VALUE\"");
    etcd_write_key(etcd, key_of(step));
    etcd_write_value(etcd, &step->other, 1);
    etcd_write(etcd, "}");
}

static void write_operation(struct etcd_call *call, const struct sq_step *step, bool only_reads)
{
    SHM_ASSERT(is_read(step) || !only_reads);
    struct etcd *etcd = call->etcd;
    etcd_begin(call, operation_of(etcd, step), key_of(step));
    if (operation_of(etcd, step) == ETCD_PUT) {
        etcd_write_padded(etcd, step, call->padding);
    } else if (step->kind == SQ_STEP_SCAN) {
        etcd_write_rest_of_space(etcd, key_of(step));
        etcd_write(etcd, "\"limit\":\"%" PRIu64 "\"", step->value);
    }
    if (only_reads) {
        etcd_write_consistency(call);
    }
    etcd_end(call);
}

static enum sq_status post_direct(struct etcd_call *call)
{
    struct etcd *etcd = call->etcd;
    const bool compares = has_step(call, SQ_STEP_COMPARE);
    const bool only_reads =
        !compares && !has_step(call, SQ_STEP_WRITE) && !has_step(call, SQ_STEP_ID);
    if (call->step_count == 1 && !compares) {
        write_operation(call, &call->steps[0], only_reads);
        return etcd_post(call, on_direct);
    }
    etcd_begin_transaction(call);
    for (uint32_t i = 0; i < call->step_count; i++) {
        if (call->steps[i].kind == SQ_STEP_COMPARE) {
            write_comparison(etcd, &call->steps[i]);
        }
    }
    etcd_write(etcd, "],\"success\":[");
    for (uint32_t i = 0; i < call->step_count; i++) {
        write_operation(call, &call->steps[i], only_reads);
    }
    if (compares) {
        etcd_write(etcd, "],\"failure\":[");
        write_ranges(call);
    }
    etcd_write(etcd, "]}");
    return etcd_post(call, on_direct);
}

/* True if each step is an operation of etcd. A transaction may write each key only once. */
static bool is_direct(const struct etcd_call *call)
{
    for (uint32_t i = 0; i < call->step_count; i++) {
        const struct sq_step *step = &call->steps[i];
        if (is_read(step)) {
            continue;
        }
        if (step->kind == SQ_STEP_ADD || key_of(step).space == ETCD_LISTS) {
            return false;
        }
        for (uint32_t earlier = 0; earlier < i; earlier++) {
            if (!is_read(&call->steps[earlier]) &&
                is_same(key_of(&call->steps[earlier]), key_of(step))) {
                return false;
            }
        }
    }
    return true;
}

enum sq_status etcd_kv_start(struct etcd_call *call)
{
    /* The client cannot apply these two to its copies. */
    if (call->step_count > 1 && (has_step(call, SQ_STEP_SCAN) || has_step(call, SQ_STEP_ID))) {
        return SQ_E_NOT_SUPPORTED;
    }
    if (is_direct(call)) {
        return post_direct(call);
    }
    etcd_begin_transaction(call);
    etcd_write(call->etcd, "],\"success\":[");
    write_ranges(call);
    etcd_write(call->etcd, "]}");
    return etcd_post(call, on_copies);
}
