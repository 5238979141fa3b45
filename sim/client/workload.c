/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operation generation. Every written value is unique in the run: it combines the load with the
 * ordinal of the operation or step. A delete is a write of 0, which is what a read of a missing key
 * returns.
 *
 * Pairs (update-then-read). A user alternates between updating a key and reading the same key, one
 * think time apart. It consumes the same random numbers as otherwise, and ignores those for the
 * read.
 *
 * A compare-and-set expects the last value generated for the key. One time in four it expects the
 * value before that, to expose a store that does not compare. Poll offsets lie between 0 and the
 * number of records generated for sending. An edit of a text or a set refers to one of the last two
 * values, or to none.
 *
 * A key is retired once it has had its quota of writes, as in Elle, so that lists stay short. */
#include "sim/client/workload.h"

#include "sim/base/base.h"
#include "sim/client/session.h"

#include <stdlib.h>

#define AMOUNT_MAX 5 /* largest transfer, as in Jepsen's bank */

void workload_init(struct workload *workload, const struct spec_load *spec, uint32_t load,
                   struct zipf_cache *cache)
{
    *workload = (struct workload){.spec = spec, .load = load, .key_count = spec->record_count};
    keys_init(&workload->law, spec, cache);
    if (spec->workload == SPEC_WORKLOAD_REGISTER) {
        return;
    }
    workload->keys = calloc(spec->record_count, sizeof(*workload->keys));
    if (workload->keys == NULL) {
        machine_refused("out of memory (%u keys of a load)", spec->record_count);
    }
}

void workload_release(struct workload *workload)
{
    session_free(workload->session);
    values_release(&workload->stored);
    free(workload->keys);
    workload->keys = NULL;
}

static uint64_t value_of(const struct workload *workload, uint64_t ordinal)
{
    ASSERT(ordinal >> WORKLOAD_ORDINAL_BITS == 0);
    return (uint64_t)workload->load << WORKLOAD_ORDINAL_BITS | ordinal;
}

uint64_t workload_new_value(struct workload *workload)
{
    return value_of(workload, ++workload->values);
}

struct workload_call workload_begin_call(struct workload *workload)
{
    return (struct workload_call){.steps = workload->steps, .actor = WORKLOAD_NO_ACTOR};
}

struct sq_step *workload_add_step(struct workload_call *call, uint32_t kind, uint64_t key)
{
    ASSERT(call->step_count < SQ_STEPS_MAX);
    struct sq_step *step = &call->steps[call->step_count++];
    *step = (struct sq_step){.kind = kind, .key = key};
    return step;
}

struct sq_operation workload_end_call(struct workload *workload, const struct workload_call *call)
{
    ASSERT(call->step_count > 0);
    return (struct sq_operation){.load = workload->load,
                                 .kind = SQ_KV_STEPS,
                                 .key = call->steps[0].key,
                                 .argument = workload_new_value(workload),
                                 .steps = call->steps,
                                 .step_count = call->step_count};
}

uint32_t workload_bytes_max(const struct spec_load *spec)
{
    uint32_t bytes = spec->value_bytes;
    for (uint32_t i = 0; i < spec->access_count; i++) {
        const uint32_t size = spec->accesses[i].size;
        bytes = size != SPEC_ACCESS_ANY && size > bytes ? size : bytes;
    }
    for (uint32_t i = 0; i < spec->request_count; i++) {
        bytes = spec->requests[i].bytes > bytes ? spec->requests[i].bytes : bytes;
    }
    return bytes;
}

/* ---------------------------------------------------------------------------- reads and updates */

enum asked {
    ASKED_READ,
    ASKED_UPDATE,
    ASKED_INSERT,
    ASKED_SCAN,
    ASKED_MODIFY,
};

/* A fault confines a load to few keys to provoke conflicts, and only reads reveal those. */
static uint64_t update_proportion(const struct workload *workload)
{
    const uint64_t own = workload->spec->update_proportion;
    const bool is_confined = workload->law.limit < workload->law.count;
    return is_confined && own > RNG_ALWAYS / 2 && own < RNG_ALWAYS ? RNG_ALWAYS / 2 : own;
}

static enum asked draw_kind(const struct workload *workload, struct rng *kinds)
{
    const struct spec_load *spec = workload->spec;
    const uint64_t chances[] = {update_proportion(workload), spec->insert_proportion,
                                spec->scan_proportion, spec->modify_proportion};
    const uint64_t drawn = rng_u64(kinds) >> 32;
    uint64_t below = 0;
    for (uint32_t i = 0; i < ARRAY_COUNT(chances); i++) {
        below += chances[i];
        if (drawn < below) {
            return (enum asked)(ASKED_UPDATE + i);
        }
    }
    return ASKED_READ;
}

/* A load without deletes draws nothing. */
static bool draw_delete(const struct workload *workload, struct workload_source *source)
{
    const uint64_t share = workload->spec->delete_share;
    return share > 0 && rng_chance(&source->amounts, share);
}

/* Overrides the random choices with the fields of the logged request. */
static void follow_log(struct workload *workload, uint32_t index, struct sq_operation *operation)
{
    const struct spec_load *spec = workload->spec;
    const struct spec_access *access = &spec->accesses[index % spec->access_count];
    if (access->kind != 0) {
        operation->kind = access->kind;
        operation->argument =
            access->kind == SQ_KV_UPDATE ? value_of(workload, workload->count) : 0;
    }
    operation->key = access->key != SPEC_ACCESS_ANY ? access->key : operation->key;
    workload->value_bytes = access->size != SPEC_ACCESS_ANY ? access->size : spec->value_bytes;
}

static void draw_request(struct workload *workload, struct workload_source *source,
                         struct sq_operation *operation)
{
    const struct spec_load *spec = workload->spec;
    const uint64_t value = value_of(workload, workload->count);
    uint64_t key = keys_draw(&workload->law, &source->keys);
    enum asked asked = draw_kind(workload, &source->kinds);
    key = spec->is_latest ? workload->key_count - 1 - key : key;
    if (spec->is_paired) {
        asked = source->is_reading ? ASKED_READ : ASKED_UPDATE;
        key = source->is_reading ? source->key : key;
        source->key = key;
        source->is_reading = !source->is_reading;
    }
    operation->kind = SQ_KV_READ;
    operation->key = key;
    switch (asked) {
    case ASKED_INSERT:
    case ASKED_UPDATE:
        operation->kind = SQ_KV_UPDATE;
        operation->key = asked == ASKED_INSERT ? workload->key_count++ : key;
        operation->argument = value;
        if (asked == ASKED_UPDATE && draw_delete(workload, source)) {
            operation->argument = 0;
            workload->value_bytes = 0;
        }
        break;
    case ASKED_SCAN:
        operation->kind = SQ_KV_STEPS;
        operation->step_count = 1;
        workload->steps[0] = (struct sq_step){.kind = SQ_STEP_SCAN, .key = key};
        workload->steps[0].value = 1 + rng_below(&source->amounts, spec->scan_max);
        break;
    case ASKED_MODIFY:
        workload->next_value = value;
        break;
    case ASKED_READ:
        break;
    }
}

/* ------------------------------------------------------------------------------- HTTP requests */

static uint32_t draw_http_index(const struct spec_load *spec, struct workload_source *source)
{
    uint32_t low = 0;
    uint32_t high = spec->request_count - 1;
    const uint64_t total = spec->requests[high].weight_end;
    const uint64_t drawn =
        spec->is_listed ? source->count % total : rng_below(&source->amounts, total);
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (drawn < spec->requests[middle].weight_end) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return low;
}

bool workload_is_amid(const struct spec_load *spec, const struct workload_source *source)
{
    return spec->is_listed &&
           source->count % spec->requests[spec->request_count - 1].weight_end > 0;
}

static uint32_t choose_http_index(const struct spec_load *spec, struct workload_source *source)
{
    const uint32_t logged =
        spec->access_count > 0 ? spec->accesses[source->count % spec->access_count].request : 0;
    return logged > 0 ? logged - 1 : draw_http_index(spec, source);
}

/* Turns the operation, whose key is drawn, into the load's request with this index. */
static void make_http(struct workload *workload, uint32_t index, struct sq_operation *operation)
{
    ASSERT(index < workload->spec->request_count);
    const struct spec_http_session *session = workload->spec->session;
    const uint64_t value = value_of(workload, workload->count);
    const uint64_t copies = spec_copies(&workload->spec->client);
    workload->http = (struct spec_http_wire){.magic = SPEC_HTTP_MAGIC,
                                             .load = workload->load,
                                             .request = index,
                                             .key = operation->key,
                                             .value = value};
    if (session != NULL) {
        session_draw(workload->session, workload->count, &workload->http);
    }
    const struct spec_http_request *request = &workload->spec->requests[workload->http.request];
    workload->value_bytes = request->bytes;
    operation->kind = request->operation == SPEC_HTTP_WRITE ? SQ_KV_UPDATE : SQ_KV_READ;
    operation->argument = request->operation == SPEC_HTTP_WRITE ? workload->http.value : 0;
    operation->key = workload->http.key;
    /* A record may appear late, so only its final read is checked. */
    if (request->operation == SPEC_HTTP_OTHER || (session != NULL && request == session->find)) {
        operation->key += SPEC_HTTP_UNUSED_KEYS / copies * copies; /* it stays in its shard */
    }
}

struct spec_http_wire workload_http_read(const struct run_spec *spec, uint32_t load, uint64_t key)
{
    for (uint32_t i = 0; i < spec->loads[load].request_count; i++) {
        if (spec->loads[load].requests[i].operation == SPEC_HTTP_READ) {
            return (struct spec_http_wire){SPEC_HTTP_MAGIC, load, i, key, 0};
        }
    }
    return (struct spec_http_wire){0};
}

/* --------------------------------------------------------------------------------------- steps */

/* Returns a new value for the key. After its last permitted write, a new key replaces the key. */
static uint64_t write_value(struct workload *workload, struct workload_key *key)
{
    const uint64_t value = workload_new_value(workload);
    key->writes++;
    key->last_but_one = key->last;
    key->last = value;
    if (workload->spec->writes_per_key > 0 && key->writes >= workload->spec->writes_per_key) {
        *key = (struct workload_key){.key = workload->key_count++};
    }
    return value;
}

/* Picks one of the key's last two values, or none. */
static uint64_t pick_value(const struct workload_key *key, struct workload_source *source)
{
    const uint64_t values[] = {0, key->last_but_one, key->last};
    return values[rng_below(&source->amounts, ARRAY_COUNT(values))];
}

static struct sq_step draw_step(struct workload *workload, struct workload_source *source)
{
    const struct spec_load *spec = workload->spec;
    const uint64_t place = keys_draw(&workload->law, &source->keys);
    const struct spec_workload_row *row = spec_workload_row_of(spec->workload, place);
    struct workload_key *key = &workload->keys[place];
    const bool is_update = rng_chance(&source->kinds, update_proportion(workload));
    struct sq_step step = {.kind = is_update ? row->update : row->read,
                           .key = key->key != 0 ? key->key : place};
    if (is_update && row->other != 0 && rng_below(&source->kinds, 2) == 0) {
        step.kind = row->other;
    }
    if (step.kind == SQ_STEP_COMPARE) {
        step.other = rng_below(&source->amounts, 4) == 0 ? key->last_but_one : key->last;
    }
    if (spec->workload == SPEC_WORKLOAD_TEXT && step.kind == SQ_STEP_APPEND) {
        step.other = pick_value(key, source);
    }
    if (step.kind == SQ_STEP_ADD) {
        step.value = 1 + rng_below(&source->amounts, AMOUNT_MAX);
    } else if (step.kind == SQ_STEP_TAKE) {
        step.value = is_update ? pick_value(key, source) : 0;
    } else if (step.kind == SQ_STEP_WRITE && draw_delete(workload, source)) {
        key->last_but_one = key->last;
        key->last = 0;
    } else if (is_update && step.kind != SQ_STEP_ID) {
        step.value = write_value(workload, key);
    } else if (spec->workload == SPEC_WORKLOAD_LOG) {
        step.value = rng_below(&source->amounts, (uint64_t)key->writes + 1);
        step.other = spec->scan_max;
    }
    return step;
}

/* Generates a read of all accounts, or a transfer between two accounts. */
static uint32_t draw_bank(struct workload *workload, struct workload_source *source)
{
    const uint32_t count = workload->spec->record_count;
    struct sq_step *steps = workload->steps;
    const uint64_t from = keys_draw(&workload->law, &source->keys);
    if (!rng_chance(&source->kinds, update_proportion(workload))) {
        for (uint32_t i = 0; i < count; i++) {
            steps[i] = (struct sq_step){.kind = SQ_STEP_READ, .key = i};
        }
        return count;
    }
    const uint64_t distance = 1 + rng_below(&source->amounts, count - 1);
    const uint64_t amount = 1 + rng_below(&source->amounts, AMOUNT_MAX);
    steps[0] =
        (struct sq_step){.kind = SQ_STEP_ADD, .key = from, .value = -amount, .other = from != 0};
    steps[1] =
        (struct sq_step){.kind = SQ_STEP_ADD, .key = (from + distance) % count, .value = amount};
    return 2;
}

static uint32_t draw_steps(struct workload *workload, struct workload_source *source)
{
    const struct spec_load *spec = workload->spec;
    uint32_t count = 1;
    if (spec->workload == SPEC_WORKLOAD_BANK) {
        return draw_bank(workload, source);
    }
    if (spec_workload_is_transaction(spec->workload)) {
        const uint32_t range = spec->steps_max - spec->steps_min + 1;
        count = spec->steps_min + (uint32_t)rng_below(&source->amounts, range);
    }
    for (uint32_t i = 0; i < count; i++) {
        workload->steps[i] = draw_step(workload, source);
    }
    return count;
}

void workload_draw(struct workload *workload, struct workload_source *source,
                   struct sq_operation *operation)
{
    *operation = (struct sq_operation){.load = workload->load, .kind = SQ_KV_STEPS};
    workload->count++;
    workload->next_value = 0;
    workload->value_bytes = workload->spec->value_bytes;
    if (workload->spec->workload == SPEC_WORKLOAD_REGISTER) {
        draw_request(workload, source, operation);
        if (workload->spec->access_count > 0) {
            follow_log(workload, source->count, operation);
        }
        if (workload->spec->request_count > 0) {
            make_http(workload, choose_http_index(workload->spec, source), operation);
        }
    } else {
        operation->step_count = draw_steps(workload, source);
    }
    source->count++;
    if (operation->kind == SQ_KV_STEPS) {
        ASSERT(operation->step_count <= SQ_STEPS_MAX);
        operation->steps = workload->steps;
        operation->key = workload->steps[0].key;
        operation->argument = value_of(workload, workload->count);
    }
}
